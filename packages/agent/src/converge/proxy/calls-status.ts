import { parseIdleConnections, parseStatistics } from '../../observe/host/haproxy-servers.js';
import type { CallLink } from '../model/rendered.js';
import { poolOf } from './calls-config.js';

/** What the statistics of a caller's proxy show. */
export class CallsStatus {
  readonly #page: string;
  readonly #rows: ReturnType<typeof parseStatistics>;

  constructor(page: string) {
    this.#page = page;
    this.#rows = parseStatistics(page, ['pxname', 'svname', 'status', 'addr', 'scur', 'check_status']);
  }

  hasFrontends(names: readonly string[]): boolean {
    return names.every((name) => this.#rows.some(({ pxname }) => pxname === name));
  }

  /** To these servers (host:port). Undefined while one has a TCP session, which may carry more requests. */
  idleConnections(servers: readonly string[]): number | undefined {
    const hasSession = this.#rows.some(
      ({ pxname = '', addr = '', scur }) => pxname.endsWith('.tcp') && servers.includes(addr) && scur !== '0',
    );
    return hasSession ? undefined : parseIdleConnections(this.#page, servers);
  }

  /** Why calls of the link fail; undefined if an instance passes its checks. */
  problemOf(link: CallLink): string | undefined {
    const { service, port, tls } = link;
    const servers = this.#rows.filter(
      ({ pxname = '', check_status }) => pxname.startsWith(`${poolOf(link)}.`) && check_status,
    );
    if (servers.some(({ status }) => status?.startsWith('UP'))) return undefined;
    if (servers.length === 0) return `its calls to ${service} fail, because no node runs that service`;
    return tls && servers.some(({ check_status }) => check_status?.includes('L6'))
      ? `its calls to ${service} fail in the TLS handshake. Check that port ${port} has a certificate for ${tls.serverName} from the CA "${tls.ca ?? 'system'}"`
      : `its calls to ${service} fail, because no instance accepts connections. Check that service, and that this node can reach port ${port} of its nodes`;
  }
}
