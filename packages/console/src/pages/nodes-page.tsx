import type { NodeView } from '@shoal/common';
import { cleanHost, nodeVerdict } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { count } from '../data/lib/format.js';
import { uniqueNames } from '../data/lib/names.js';
import { filterNodes, firstRows, groupNodes, nodeUrgency } from '../data/lib/node-list.js';
import { useScrolledRows } from '../data/lib/use-scrolled-rows.js';
import { cluster } from '../data/state/cluster.js';
import { useParameter } from '../data/state/parameter.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { AddHostsLink } from '../nodes/additions/add-hosts-link.js';
import { JoinHelp } from '../nodes/join-help.js';
import { NodeTable } from '../nodes/node-table.js';
import { BackupLine } from '../ui/backup-line.js';
import { GossipKeyLine } from '../ui/gossip-key-line.js';
import { Loading, Page } from '../ui/page.js';
import { SelectFilter } from '../ui/select-filter.js';
import { NodeBadge, nodeLook } from '../ui/status.js';

/** All nodes, live. */
export function NodesPage(_: PageProps): JSX.Element {
  const nodes = useStore(cluster, (state) => state.nodes);
  const loaded = useStore(cluster, (state) => state.loaded);
  const all = useMemo(() => [...nodes.values()], [nodes]);
  return (
    <Page title="Nodes" actions={all.length > 0 && <AddHostsLink />}>
      {!loaded && all.length === 0 && <Loading what="the nodes" />}
      {loaded && all.length === 0 && <JoinHelp />}
      {all.length > 0 && (
        <>
          <NodeList nodes={all} />
          <GossipKeyLine />
        </>
      )}
      <BackupLine />
    </Page>
  );
}

function NodeList({ nodes }: { nodes: readonly NodeView[] }): JSX.Element {
  const [search, setSearch] = useState('');
  const [site, setSite] = useParameter('site');
  const [service, setService] = useParameter('service');
  const [status, setStatus] = useParameter('status');
  const sites = useMemo(() => uniqueNames(nodes.map((node) => node.site)), [nodes]);
  const services = useMemo(
    () => uniqueNames(nodes.flatMap((node) => node.services.map((one) => one.service))),
    [nodes],
  );
  const listed = useMemo(
    () => filterNodes(nodes, { search: cleanHost(search), site, service, status: '' }),
    [nodes, search, site, service],
  );
  const groups = useMemo(
    () => groupNodes(status === '' ? listed : listed.filter((node) => nodeVerdict(node) === status)),
    [listed, status],
  );
  const length = groups.reduce((sum, { rows }) => sum + rows.length, 0);
  const { shown, rest } = useScrolledRows(length, [search, site, service, status].join('\n'));
  const ok = nodes.filter((node) => nodeVerdict(node) === 'ok').length;
  return (
    <>
      <p role="status" class="muted">
        {ok} of {count(nodes.length, 'node')} healthy, {count(sites.length, 'location')}
      </p>
      <search class="filters">
        <input
          type="search"
          class="grow"
          aria-label="Search nodes"
          placeholder="name, address, location or service"
          spellcheck={false}
          autocomplete="off"
          value={search}
          onInput={(event) => setSearch(event.currentTarget.value)}
        />
        {(sites.length > 1 || site !== '') && (
          <SelectFilter label="Location" all="all locations" value={site} values={sites} onChange={setSite} />
        )}
        {(services.length > 1 || service !== '') && (
          <SelectFilter
            label="Service"
            all="all services"
            value={service}
            values={services}
            onChange={setService}
          />
        )}
        <StatusFilter nodes={listed} only={status} onChange={setStatus} />
      </search>
      {length === 0 ? <p class="empty">No such nodes.</p> : <NodeTable groups={firstRows(groups, shown)} />}
      {shown < length && <div ref={rest} class="rows-below" style={{ '--rows': length - shown }} />}
    </>
  );
}

interface StatusFilterProps {
  readonly nodes: readonly NodeView[];
  /** Empty: all. */
  readonly only: string;
  readonly onChange: (only: string) => void;
}

/** Filters by status, if the nodes have different ones. */
function StatusFilter({ nodes, only, onChange }: StatusFilterProps): JSX.Element | null {
  const numbers = new Map<string, number>();
  for (const status of nodes.map(nodeVerdict)) numbers.set(status, (numbers.get(status) ?? 0) + 1);
  const states = nodeUrgency.filter((status) => numbers.has(status) || status === only);
  if (states.length < 2 && only === '') return null;
  return (
    <fieldset class="filter">
      <legend class="visually-hidden">Show nodes by status</legend>
      <button type="button" class="chip" aria-pressed={only === ''} onClick={() => onChange('')}>
        all <span class="chip-count">{nodes.length}</span>
      </button>
      {states.map((status) => (
        <button
          key={status}
          type="button"
          class="chip"
          aria-pressed={only === status}
          title={nodeLook(status).meaning}
          onClick={() => onChange(only === status ? '' : status)}
        >
          <NodeBadge status={status} /> <span class="chip-count">{numbers.get(status) ?? 0}</span>
        </button>
      ))}
    </fieldset>
  );
}
