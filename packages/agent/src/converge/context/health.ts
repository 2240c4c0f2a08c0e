import { get as getHttp, type IncomingMessage, type RequestOptions } from 'node:http';
import { get as getHttps } from 'node:https';
import { connect, type NetConnectOpts } from 'node:net';
import { LongTimer } from '@shoal/common';
import type { RenderedHealth } from '../model/rendered.js';

/** Result of one health check. */
export interface HealthResult {
  readonly healthy: boolean;
  /** For people. Doesn't change while the state is the same, so that only changes are reported. */
  readonly detail: string;
  /** What needs attention although the service works. Absent: nothing. */
  readonly warning?: string;
}

/** Runs a health check. */
export type Probe = (health: Pick<RenderedHealth, 'url' | 'command' | 'timeoutMs'>) => Promise<HealthResult>;

const longestText = 500;
const encrypted = { agent: false, rejectUnauthorized: false } as const;
/** `agent: false` would build a pool of connections for each check. */
const plain: RequestOptions = {
  defaultPort: 80,
  createConnection: ({ host, port }) => connect({ host, port } as NetConnectOpts),
};

/**
 * GET on a new connection, because an old worker may still answer on an existing one. 2xx and 3xx are
 * healthy. Certificates aren't verified: the service is contacted by address, and only has to answer.
 * The headers Shoal-Reason and Shoal-Warning explain the answer. `tcp://HOST:PORT` only has to accept a
 * connection.
 */
export const probeHealth: Probe = ({ url, timeoutMs }) =>
  new Promise((resolve) => {
    const answer = (healthy: boolean, what: string) => resolve({ healthy, detail: `GET ${url}: ${what}` });
    let parsed: URL;
    try {
      parsed = new URL(url);
    } catch {
      return answer(false, 'invalid URL');
    }
    if (parsed.protocol === 'tcp:') return resolve(probePort(parsed, timeoutMs));
    const [get, options] = parsed.protocol === 'https:' ? [getHttps, encrypted] : [getHttp, plain];
    const request = get(parsed, options, (response) => {
      const status = response.statusCode ?? 0;
      const warning = textOf(response, 'shoal-warning');
      resolve({
        healthy: status >= 200 && status < 400,
        detail: textOf(response, 'shoal-reason') ?? `GET ${url}: answered ${status}`,
        ...(warning === undefined ? {} : { warning }),
      });
      response.destroy();
    });
    const timer = new LongTimer(
      () => request.destroy(new Error(`no answer within ${timeoutMs} ms`)),
      timeoutMs,
    );
    request.on('close', () => timer.clear());
    request.on('error', (error: NodeJS.ErrnoException) => {
      answer(false, error.code ?? error.message);
    });
  });

/** Node.js reads headers as Latin-1, but services write UTF-8. */
function textOf({ headers }: IncomingMessage, name: string): string | undefined {
  const text = Buffer.from(String(headers[name] ?? ''), 'latin1').toString();
  return text === '' ? undefined : text.slice(0, longestText);
}

function probePort({ hostname, port, host }: URL, timeoutMs: number): Promise<HealthResult> {
  return new Promise((resolve) => {
    const socket = connect({
      host: hostname.replace(/^\[|\]$/g, ''),
      port: Number(port),
      timeout: timeoutMs,
    });
    const answer = (healthy: boolean, what: string) => {
      socket.destroy();
      resolve({ healthy, detail: `${host}: ${what}` });
    };
    socket.on('connect', () => answer(true, 'accepts connections'));
    socket.on('timeout', () => answer(false, `no connection within ${timeoutMs} ms`));
    socket.on('error', (error: NodeJS.ErrnoException) => answer(false, error.code ?? error.message));
  });
}
