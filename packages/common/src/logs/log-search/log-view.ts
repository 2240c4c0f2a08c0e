import type { LogSearch } from './pages.js';

/** What the console's log page shows, as the parameters of its address. An empty text is the default. */
export interface LogView {
  readonly search: string;
  readonly grep: string;
  readonly node: string;
  readonly service: string;
  readonly source: string;
  /** A duration before the end (`15m`), a time in ISO 8601, or `all`. Default: `defaultSince`. */
  readonly since: string;
  /** A time in ISO 8601. Default: no end, so new lines are added. */
  readonly until: string;
  /** `1`: access logs aren't shortened. */
  readonly raw: string;
  /** The `logPosition` of a line that is shown with its context. */
  readonly line: string;
}

/** Which lines to search, count or follow. */
export type LogFilter = Omit<LogSearch, 'before' | 'after' | 'oldest'>;

/** The time range of a view without `since`. */
export const defaultSince = '1h';

const filterNames = ['search', 'grep', 'node', 'service', 'source'] as const;
const viewNames = [...filterNames, 'since', 'until', 'raw', 'line'] as const;
const unitMs: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** The view that an address describes. */
export function parseLogView(query: URLSearchParams): LogView {
  const entries = viewNames.map((name) => [name, query.get(name) ?? '']);
  return Object.fromEntries(entries) as Record<keyof LogView, string>;
}

/** The address of a view, without the console's origin. */
export function logViewPath(view: Partial<LogView>): string {
  const query = new URLSearchParams();
  for (const name of viewNames) if (view[name]) query.set(name, view[name]);
  return query.size === 0 ? '/logs' : `/logs?${query}`;
}

/** The lines of a view at the time `now`, in ms since the epoch. Times that can't be read are left at their default. */
export function filterOfView(view: LogView, now: number): LogFilter {
  const until = timeOf(view.until);
  const start = (text: string): number | undefined => {
    const [, amount, unit = ''] = /^(\d+)([smhd])$/.exec(text) ?? [];
    if (amount === undefined) return timeOf(text);
    return Math.max(0, (until ?? now) - Number(amount) * (unitMs[unit] ?? 0));
  };
  const since = view.since === 'all' ? undefined : (start(view.since) ?? start(defaultSince));
  return {
    ...Object.fromEntries(filterNames.filter((name) => view[name] !== '').map((name) => [name, view[name]])),
    ...(since === undefined ? {} : { since }),
    ...(until === undefined ? {} : { until }),
  };
}

/** The view with exactly the lines of a filter, whenever it is opened. */
export function viewOfFilter({ since, until, ...names }: LogFilter): Partial<LogView> {
  return {
    ...names,
    since: since === undefined ? 'all' : new Date(since).toISOString(),
    until: until === undefined ? '' : new Date(until).toISOString(),
  };
}

function timeOf(text: string): number | undefined {
  const at = /^\d{4}-/.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(at) ? undefined : Math.max(0, at);
}
