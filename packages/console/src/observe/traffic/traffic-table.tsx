import type { TrafficFigures, TrafficGroup, TrafficGrouping, TrafficView } from '@shoal/common';
import { type StatusClass, statusShare } from '@shoal/common/words';
import type { JSX } from 'preact';
import { formatLatency, formatPercent, formatRate } from '../../data/lib/format.js';
import { visibleText } from '../../data/lib/names.js';
import { nodePath, servicePath } from '../../data/state/router.js';
import { Link } from '../../ui/link.js';
import { type Column, Table } from '../../ui/table.js';
import { failingNow, isFailing } from './failing.js';
import { type LineColors, otherGroup } from './line-colors.js';

interface ColumnOptions<Row> {
  /** Only one latency, and no 3xx. */
  readonly isShort?: boolean;
  /** Connections have no status and no latency. */
  readonly isTcp?: boolean;
  /** See `ErrorRate`. */
  readonly now?: (row: Row) => number | undefined;
  /** Names the column of requests per second, unless they are those of the last minute. */
  readonly rate?: { readonly heading?: string; readonly title: string };
}

/** The columns of every table with traffic. */
export function trafficColumns<Row>(
  figures: (row: Row) => TrafficFigures | null,
  { isShort = false, isTcp = false, now, rate }: ColumnOptions<Row> = {},
): readonly Column<Row>[] {
  const latency = (key: 'p50' | 'p95' | 'p99', title: string): Column<Row> => ({
    heading: key,
    title,
    kind: 'number',
    class: key === 'p95' ? '' : 'cell-extra',
    cell: (row) => {
      const value = figures(row)?.[key] ?? null;
      return value === null ? none : formatLatency(value);
    },
  });
  const status = (name: StatusClass, title: string): Column<Row> => ({
    heading: name,
    title,
    kind: 'number',
    class: name === '4xx' ? '' : 'cell-extra',
    cell: (row) => {
      const found = figures(row);
      const share = found === null ? null : statusShare(found, name);
      if (share === undefined) return <span class="muted">unknown</span>;
      return share === null ? none : formatPercent(share);
    },
  });
  const perSecond: Column<Row> = {
    heading: 'Requests',
    title: 'Requests per second in the last minute',
    ...rate,
    kind: 'number',
    cell: (row) => {
      const found = figures(row);
      return found === null ? none : formatRate(found.perSecond);
    },
  };
  const errors: Column<Row> = {
    heading: 'Errors',
    title: isTcp
      ? 'Share of connections that reached no instance'
      : 'Share of requests that were answered with 5xx, or not at all',
    kind: 'number',
    cell: (row) => <ErrorRate figures={figures(row)} now={now?.(row)} />,
  };
  if (isTcp) return [perSecond, errors];
  return [
    perSecond,
    ...(isShort ? [] : [status('3xx', 'Share of requests that were answered with 3xx, such as redirects')]),
    status('4xx', 'Share of requests that were answered with 4xx, such as 401 or 404'),
    errors,
    ...(isShort ? [] : [latency('p50', 'Half of the requests were faster')]),
    latency('p95', '95% of the requests were faster'),
    ...(isShort ? [] : [latency('p99', '99% of the requests were faster')]),
  ];
}

const none = <span class="muted">–</span>;

interface ErrorRateProps {
  readonly figures: TrafficFigures | null;
  /** The share in the last minute, if that is high. */
  readonly now?: number | undefined;
}

/** The share of errors, highlighted if it is high. */
export function ErrorRate({ figures, now }: ErrorRateProps): JSX.Element {
  if (figures === null || figures.errorRate === null) return none;
  const text = formatPercent(figures.errorRate);
  if (now !== undefined) {
    return (
      <span>
        {text}, <strong class="failing">now {formatPercent(now)}</strong>
      </span>
    );
  }
  return isFailing(figures) ? <strong class="failing">{text}</strong> : <span>{text}</span>;
}

interface TrafficTableProps {
  readonly by: Exclude<TrafficGrouping, 'all'>;
  readonly view: TrafficView;
  /** The colors of the lines in the charts. undefined: only one group is shown. */
  readonly colors?: LineColors | undefined;
  /** The group that the charts show alone. */
  readonly only?: string | undefined;
  /** Shows one group alone, or all. Without it, there are no buttons for that. */
  readonly onOnly?: (name: string | undefined) => void;
}

const headings: Readonly<Record<TrafficTableProps['by'], string>> = {
  backend: 'Backend',
  call: 'Link',
  client: 'Clients',
  consumer: 'Consumer',
  connection: 'Link',
  node: 'Node',
  route: 'Route',
  service: 'Service',
};

const refusals: Column<TrafficGroup> = {
  heading: 'Refused',
  title: 'Requests over a limit, or for a route that doesn’t admit it',
  kind: 'number',
  cell: ({ total }) => total.refused.toLocaleString('en-US'),
};

/** The traffic of each group, which is also the legend of the charts. */
export function TrafficTable({ by, view, colors, only, onOnly }: TrafficTableProps): JSX.Element {
  const { groups } = view;
  const isShort = onOnly === undefined;
  const now = (group: TrafficGroup): number | undefined => (isShort ? undefined : failingNow(group, view));
  const failing = groups.filter((group) => now(group) !== undefined);
  const total = groups.reduce((sum, group) => sum + group.total.requests, 0);
  const counted = by === 'call' || by === 'connection' ? `${by}s` : 'requests';
  const share: Column<TrafficGroup> = {
    heading: 'Share',
    title: `Share of all ${counted}`,
    kind: 'number',
    cell: (group) => formatPercent(total === 0 ? 0 : group.total.requests / total),
  };
  const columns: readonly Column<TrafficGroup>[] = [
    {
      heading: headings[by],
      kind: 'name',
      cell: ({ name, caller, service, node }) => (
        <span class="traffic-name">
          {onOnly !== undefined && (
            <button
              type="button"
              class={`swatch line-${colors?.get(name) ?? 'none'}`}
              aria-pressed={only === name}
              aria-label={`Show only ${visibleText(name)} in the charts`}
              title={only === name ? 'Show all' : 'Show only this in the charts'}
              onClick={() => onOnly(only === name ? undefined : name)}
            />
          )}
          {caller !== undefined && service !== undefined ? (
            <span>
              <Link to={servicePath(caller)}>{caller}</Link> →{' '}
              <Link to={servicePath(service)}>{service}</Link>
            </span>
          ) : service === undefined || node === undefined ? (
            <GroupName by={by} name={name} />
          ) : (
            <span>
              <Link to={servicePath(service)}>{service}</Link> on <Link to={nodePath(node)}>{node}</Link>{' '}
              <span class="hint">{visibleText(name)}</span>
            </span>
          )}
        </span>
      ),
    },
    ...(isShort ? [] : [share]),
    ...(by === 'consumer' ? [refusals] : []),
    {
      heading: 'Now',
      title: `Current ${counted} per second`,
      kind: 'number',
      cell: ({ currentPerSecond }) => (currentPerSecond === undefined ? none : formatRate(currentPerSecond)),
    },
    ...trafficColumns<TrafficGroup>((group) => group.total, {
      rate: { heading: 'Average', title: `Average ${counted} per second over the whole period` },
      isShort,
      isTcp: by === 'connection',
      now,
    }),
  ];
  return (
    <Table
      caption={`Traffic by ${by}`}
      columns={columns}
      rows={[...failing, ...groups.filter((group) => !failing.includes(group))]}
      rowKey={({ name }) => name}
    />
  );
}

function GroupName({ by, name }: { by: TrafficGrouping; name: string }): JSX.Element {
  if (name === otherGroup) return <span class="muted">all others</span>;
  if (name === '') return <span class="muted">none</span>;
  if (by === 'service') return <Link to={servicePath(name)}>{name}</Link>;
  if (by === 'node') return <Link to={nodePath(name)}>{name}</Link>;
  const text = visibleText(name);
  return (
    <bdi class="user-text" title={text}>
      {text}
    </bdi>
  );
}
