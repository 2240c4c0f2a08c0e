import type { MetricValues } from './host-sampler.js';

/** Most servers that are reported. */
export const maxServers: number = 50;

/** With these backends, the blueprint asks the agent. */
const agentBackends = ['shoal_ready', 'shoal.releases'];
/** A server with this address stands for any other. */
const anyAddress = '0.0.0.0:0';

/** In the blueprint's backends with this prefix, servers that fail their check are standbys. */
const primaryOnly = 'primary.';

interface Server {
  connections: number;
  /** Undefined: it isn't checked. */
  up?: boolean;
  draining?: boolean;
  /** The HTTP status that failed its check. */
  checkStatus?: number;
}

/**
 * The servers in HAProxy's statistics (CSV, with `stats show-legends`) by address, and whether their checks
 * succeed. A server can be in several backends; one failed check counts. Those in maintenance are left out.
 * Undefined if it isn't that page.
 */
export function parseHaproxyServers(text: string): MetricValues | undefined {
  const [head = '', ...lines] = text.split('\n');
  if (!head.startsWith('# pxname,')) return undefined;
  const columns = fieldsOf(head.slice(2));
  const [status, address, current, type, code] = ['status', 'addr', 'scur', 'type', 'check_code'].map(
    (name) => columns.indexOf(name),
  );
  const servers = new Map<string, Server>();
  for (const line of lines) {
    const fields = fieldsOf(line);
    const field = (column = -1): string => fields[column] ?? '';
    // 2: a server, not a frontend or backend.
    if (field(type) !== '2' || field(address) === '' || field(status).startsWith('MAINT')) continue;
    if (agentBackends.includes(field(0)) || field(address) === anyAddress) continue;
    if (field(0).startsWith(primaryOnly) && field(status).startsWith('DOWN')) continue;
    const server = servers.get(field(address)) ?? { connections: 0 };
    servers.set(field(address), server);
    server.connections += Number(field(current)) || 0;
    take(server, field(status));
    if (field(status).startsWith('DOWN') && Number(field(code)) > 0) server.checkStatus = Number(field(code));
  }
  const values: MetricValues = {};
  for (const name of [...servers.keys()].sort().slice(0, maxServers)) {
    const { connections, up, draining, checkStatus } = servers.get(name) ?? { connections: 0 };
    values[`server.${name}.connections`] = connections;
    if (up !== undefined) values[`server.${name}.up`] = up ? 1 : 0;
    if (checkStatus !== undefined) values[`server.${name}.check_status`] = checkStatus;
    if (draining === true) values[`server.${name}.draining`] = 1;
  }
  return values;
}

/** These columns of each row on the same page. */
export function parseStatistics(text: string, names: readonly string[]): Record<string, string>[] {
  const [head = [], ...rows] = text.replace(/^# /, '').trim().split('\n').map(fieldsOf);
  const columns = names.map((name) => [name, head.indexOf(name)] as const);
  return rows.map((fields) => Object.fromEntries(columns.map(([name, at]) => [name, fields[at] ?? ''])));
}

/** The idle connections to these servers (host:port) on the same page. Undefined if it doesn't show them. */
export function parseIdleConnections(text: string, servers: readonly string[]): number | undefined {
  const [head = '', ...lines] = text.split('\n');
  const [address = -1, idle = -1] = ['addr', 'srv_icur'].map((name) => fieldsOf(head).indexOf(name));
  if (idle < 0) return undefined;
  const rowsOf = (addresses: readonly string[]): string[][] =>
    lines
      .filter((line) => addresses.some((one) => line.includes(one)))
      .map(fieldsOf)
      .filter((fields) => addresses.includes(fields[address] ?? ''));
  const rows = rowsOf(servers);
  // Blueprints before 1.7.0 keep such connections, which may lead to any server of their backend.
  const isUnclear = rowsOf([anyAddress]).some(
    (any) => Number(any[idle]) > 0 && rows.some(([backend]) => backend === any[0]),
  );
  return isUnclear ? undefined : rows.reduce((sum, fields) => sum + (Number(fields[idle]) || 0), 0);
}

/** `UP`, `UP 1/3` (a check failed), `DOWN`, `DOWN 1/2`, `NOLB`, `DRAIN`, `no check`. */
function take(server: Server, status: string): void {
  if (status.startsWith('DOWN')) server.up = false;
  else if (status.startsWith('UP')) server.up ??= true;
  else if (status.startsWith('DRAIN') || status.startsWith('NOLB')) server.draining = true;
}

/** Fields with a comma are in quotes. */
function fieldsOf(line: string): string[] {
  return [...line.matchAll(/(?:^|,)(?:"((?:[^"]|"")*)"|([^,]*))/g)].map(
    ([, quoted, plain = '']) => quoted?.replaceAll('""', '"') ?? plain,
  );
}
