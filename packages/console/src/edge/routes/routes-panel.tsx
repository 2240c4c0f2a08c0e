import type { CertificateView, ListedRoute, RouteList, RouteTable } from '@shoal/common';
import { listed } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { count } from '../../data/lib/format.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { cluster } from '../../data/state/cluster.js';
import { may } from '../../data/state/roles.js';
import { useRights } from '../../data/state/session.js';
import { useStore } from '../../data/state/store.js';
import { GuideLink } from '../../ui/guide-link.js';
import { Link } from '../../ui/link.js';
import { ErrorNotice } from '../../ui/notice.js';
import { RowButton } from '../../ui/row-button.js';
import { type Column, Table } from '../../ui/table.js';
import { filterRoutes } from './filter-routes.js';
import { BackendCell, CertificateCell, NameCell, RulesCell, TrafficCell } from './route-cells.js';
import { RouteDialog, type RouteTask, rowActions } from './route-dialog.js';
import { routeName } from './route-names.js';

const everyMs = 5_000;
/** More rows would push the rest of the page out of reach. */
const firstRows = 25;
const moreRows = 100;

/** The virtual hosts and routes of a load balancer, with the dialogs that change them. Nothing for other services. */
export function RoutesPanel({ service }: { service: string }): JSX.Element | null {
  const revisionEvents = useStore(cluster, (state) => state.revisionEvents);
  // The first answer doesn't wait for nodes.
  const [traffic, setTraffic] = useState(false);
  const { data, error } = usePoll(
    (signal) => call('route.list', { service, traffic }, signal),
    traffic ? everyMs : 6 * everyMs,
    [service, revisionEvents],
  );
  const isBalancer = data !== undefined && data.tables.length > 0;
  useEffect(() => setTraffic(isBalancer), [isBalancer]);
  return (
    <>
      {error !== undefined && <ErrorNotice error={error} />}
      {isBalancer && <Routes service={service} list={data} />}
    </>
  );
}

function Routes({ service, list }: { service: string; list: RouteList }): JSX.Element {
  const { tables, supportsRules, supportsHosts } = list;
  const mayChange = may(useRights().role, 'operator');
  const [task, setTask] = useState<RouteTask>();
  const [search, setSearch] = useState('');
  const stored = usePoll((signal) => call('certificate.list', {}, signal), everyMs, [task]).data
    ?.certificates;
  const columns = useMemo(
    () => [...columnsFor(stored ?? []), ...(mayChange ? [actionColumn(supportsRules, setTask)] : [])],
    [stored, mayChange, supportsRules],
  );
  return (
    <section class="routes" aria-labelledby="routes">
      <div class="routes-head">
        <h2 id="routes">Virtual hosts and routes</h2>
        <GuideLink to="guides/routes.md">Help</GuideLink>
        {(search !== '' || tables.some(({ routes }) => routes.length > 5)) && (
          <input
            type="search"
            aria-label="Filter routes"
            placeholder="host name, path, backend or rule"
            spellcheck={false}
            autocomplete="off"
            value={search}
            onInput={(event) => setSearch(event.currentTarget.value)}
          />
        )}
        {mayChange && supportsHosts && (
          <button type="button" class="button" onClick={() => setTask('host')}>
            Add virtual host…
          </button>
        )}
      </div>
      {mayChange && tables.length > 1 && (
        <p class="hint">
          Its nodes have different routes. A change applies to all nodes that have the virtual host.
        </p>
      )}
      {tables.map((table) => (
        <Rows key={table.nodes[0]} {...{ table, columns, search }} namesNodes={tables.length > 1} />
      ))}
      {mayChange && !supportsRules && (
        <p class="hint">
          This version of the blueprint has no {supportsHosts ? '' : 'virtual hosts, '}passwords or logins. To
          get them, <Link to="/apply">apply the spec</Link> without a version after the blueprint’s name.
        </p>
      )}
      {task !== undefined && (
        <RouteDialog
          {...{ service, list, task }}
          certificates={stored ?? []}
          onClose={() => setTask(undefined)}
        />
      )}
    </section>
  );
}

interface RowsProps {
  readonly table: RouteTable;
  readonly columns: readonly Column<ListedRoute>[];
  readonly search: string;
  readonly namesNodes: boolean;
}

function Rows({ table, columns, search, namesNodes }: RowsProps): JSX.Element {
  const { nodes, routes, unassigned, measuredNodes = nodes.length } = table;
  const [most, setMost] = useState(firstRows);
  const rows = useMemo(() => filterRoutes(routes, search), [routes, search]);
  return (
    <>
      {namesNodes && <h3>On {listed(nodes, 5)}</h3>}
      {rows.length === 0 ? (
        <p class="empty">Nothing matches this filter.</p>
      ) : (
        <Table
          caption="Virtual hosts and routes"
          columns={columns}
          rows={rows.slice(0, most)}
          rowKey={(route) => `${route.port} ${routeName(route)}`}
        />
      )}
      {rows.length > most && (
        <p>
          <button type="button" class="button small" onClick={() => setMost(most + moreRows)}>
            Show more
          </button>{' '}
          <span class="hint">
            {most} of {rows.length} rows
          </span>
        </p>
      )}
      {measuredNodes < nodes.length && (
        <p class="hint">
          Requests are known for {measuredNodes} of {count(nodes.length, 'node')}.
        </p>
      )}
      {unassigned !== undefined && unassigned.perSecond > 0 && (
        <p class="hint">
          Requests in no row, such as those for paths that never succeeded:{' '}
          <TrafficCell traffic={unassigned} />
        </p>
      )}
    </>
  );
}

function columnsFor(certificates: readonly CertificateView[]): Column<ListedRoute>[] {
  return [
    { heading: 'Host and path', kind: 'name', cell: (route) => <NameCell route={route} /> },
    {
      heading: 'Certificate',
      class: ({ match }) => (match ? 'cell-none' : ''),
      cell: (route) => <CertificateCell route={route} certificates={certificates} />,
    },
    { heading: 'Backend', cell: (route) => <BackendCell route={route} /> },
    { heading: 'Rules', cell: (route) => <RulesCell route={route} /> },
    {
      heading: 'Requests',
      title: 'Requests per second in the last minute. A virtual host includes its routes',
      kind: 'number',
      cell: ({ traffic }) => <TrafficCell traffic={traffic} />,
    },
  ];
}

function actionColumn(supportsRules: boolean, open: (task: RouteTask) => void): Column<ListedRoute> {
  const cell = (route: ListedRoute) => {
    if (route.isImplied) return <span class="muted">from adminNetworks</span>;
    const actions = [
      ...(route.match ? [] : (['Add route'] as const)),
      ...(supportsRules ? (['Password', 'Login'] as const) : []),
      'Remove',
    ] as const;
    return actions.map((action) => (
      <RowButton
        key={action}
        quiet
        label={action}
        subject={rowActions[action].preposition + routeName(route)}
        onClick={() => open({ action, route })}
      />
    ));
  };
  return { heading: 'Actions', kind: 'actions', cell: (route) => route.protocol !== 'tcp' && cell(route) };
}
