import { get as getHttp, type IncomingMessage, type RequestOptions } from 'node:http';
import { get as getHttps } from 'node:https';
import { connect, type NetConnectOpts } from 'node:net';
import { LongTimer, plainAddress, type RequestHeaders } from '@shoal/common';
import type { RenderedHealth } from '../model/rendered.js';
import { checkGrpcHealth, grpcHealthPath, isHttp2Greeting } from './grpc-health.js';

/** Result of one health check. */
export interface HealthResult {
  readonly healthy: boolean;
  /** For people. Doesn't change while the state is the same, so that only changes are reported. */
  readonly detail: string;
  /** A line that a failed command has written. It may differ with every check. Absent: none. */
  readonly output?: string;
  /** What needs attention although the service works. Absent: nothing. */
  readonly warning?: string;
  /** The header Shoal-Generation. Absent: 0. */
  readonly generation?: number;
}

/** Runs a health check. */
export type Probe = (
  health: Pick<RenderedHealth, 'url' | 'command' | 'unit' | 'timeoutMs' | 'host' | 'forwarded'>,
) => Promise<HealthResult>;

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
 * connection, unless it is a gRPC server. The path of gRPC's health check must answer SERVING.
 *
 * It asks with each set of `forwarded` headers, and at last without any, until an answer is healthy. So no change of a
 * load balancer's names makes a service unhealthy that answers at its address.
 */
export const probeHealth: Probe = async (health) => {
  const { url, timeoutMs, host, forwarded = [] } = health;
  const parsed = URL.parse(url);
  if (parsed === null) return { healthy: false, detail: `GET ${url}: invalid URL` };
  if (parsed.protocol === 'tcp:') return probePort(parsed, health);
  if (parsed.pathname === grpcHealthPath) {
    const { text } = await checkGrpcHealth({ origin: parsed.origin, host, timeoutMs });
    return { healthy: text === 'SERVING', detail: `${parsed.host}: gRPC health check: ${text}` };
  }
  const client = plainAddress(parsed.hostname);
  let first: Answer | undefined;
  let lastHost = host;
  for (const headers of host === undefined ? forwarded : withHost(forwarded, host)) {
    const answer = await ask(url, { ...headers, 'x-forwarded-for': client, 'x-real-ip': client }, timeoutMs);
    first ??= answer;
    if (answer.result.healthy) return withWarning(first, answer);
    // Some programs close the connection for a name that they don't know.
    if (answer.status !== 0 || answer.errorCode === 'ECONNRESET') continue;
    // It hasn't refused this name, and may be starting. Django would report a request for its address as an error.
    lastHost = headers['host'];
    break;
  }
  const direct = await ask(url, lastHost === undefined ? {} : { host: lastHost }, timeoutMs);
  first ??= direct;
  // A program that forces HTTPS redirects this request, however broken it is.
  const isBroken = !direct.result.healthy || (first.status >= 500 && direct.status >= 300);
  return isBroken ? first.result : withWarning(first, direct);
};

interface Answer {
  /** 0: there was none. */
  readonly status: number;
  readonly errorCode?: string | undefined;
  readonly result: HealthResult;
}

function withHost(forwarded: readonly RequestHeaders[], host: string): RequestHeaders[] {
  const headers = forwarded.find((one) => one['host'] === host) ?? forwarded[0];
  return headers === undefined ? [] : [{ ...headers, host, 'x-forwarded-host': host }];
}

function withWarning(first: Answer, last: Answer): HealthResult {
  // With 401, 403 or 404, it may just hide this path from clients.
  const hurtsClients = first.status === 400 || first.status === 421 || first.status >= 500;
  return hurtsClients ? { warning: first.result.detail, ...last.result } : last.result;
}

function ask(url: string, headers: RequestHeaders, timeoutMs: number): Promise<Answer> {
  return new Promise((resolve) => {
    const name = `GET ${url}${headers['host'] === undefined ? '' : ` with Host ${headers['host']}`}`;
    const [get, options] = /^https:/i.test(url.trim()) ? [getHttps, encrypted] : [getHttp, plain];
    const request = get(url, { ...options, headers }, (response) => {
      const status = response.statusCode ?? 0;
      const warning = textOf(response, 'shoal-warning');
      const generation = Number(/^\d{1,15}$/.exec(textOf(response, 'shoal-generation') ?? '')?.[0] ?? 0);
      const result = {
        healthy: status >= 200 && status < 400,
        detail: textOf(response, 'shoal-reason') ?? `${name}: answered ${status}`,
        ...(warning === undefined ? {} : { warning }),
        ...(generation > 0 && { generation }),
      };
      resolve({ status, result });
      response.destroy();
    });
    const timer = new LongTimer(
      () => request.destroy(new Error(`no answer within ${timeoutMs} ms`)),
      timeoutMs,
    );
    request.on('close', () => timer.clear());
    request.on('error', (error: NodeJS.ErrnoException) => {
      const result = { healthy: false, detail: `${name}: ${error.code ?? error.message}` };
      resolve({ status: 0, errorCode: error.code, result });
    });
  });
}

/** Node.js reads headers as Latin-1, but services write UTF-8. */
function textOf({ headers }: IncomingMessage, name: string): string | undefined {
  const text = Buffer.from(String(headers[name] ?? ''), 'latin1').toString();
  return text === '' ? undefined : text.slice(0, longestText);
}

/** How long a port may take to greet or to close, milliseconds. */
const greetingMs = 200;
/** The checks whose port has greeted with HTTP/2. A server that hangs doesn't greet, and must not pass for that. */
const grpcChecks = new WeakSet<object>();

/**
 * Nobody has asked for a gRPC check here, and a server may refuse it in any way. So only NOT_SERVING and silence are
 * unhealthy.
 */
async function probePort(url: URL, health: Parameters<Probe>[0]): Promise<HealthResult> {
  const { host, timeoutMs } = health;
  if (!grpcChecks.has(health)) {
    const { isHttp2, ...result } = await openPort(url, timeoutMs);
    if (!isHttp2) return result;
    grpcChecks.add(health);
  }
  const { status, text, isSilent } = await checkGrpcHealth({ origin: `http://${url.host}`, host, timeoutMs });
  if (status === 0 && !isSilent) return { healthy: true, detail: `${url.host}: accepts connections` };
  return { healthy: !isSilent && text !== 'NOT_SERVING', detail: `${url.host}: gRPC health check: ${text}` };
}

/**
 * Connects, and sends nothing but the end of its data, so no program gets a request that it can't parse, or waits for
 * one. A gRPC server greets before it reads.
 */
function openPort(
  { hostname, port, host }: URL,
  timeoutMs: number,
): Promise<HealthResult & { readonly isHttp2: boolean }> {
  return new Promise((resolve) => {
    const socket = connect({ host: plainAddress(hostname), port: Number(port), timeout: timeoutMs });
    let isConnected = false;
    const answer = (problem: string, isHttp2 = false) => {
      socket.destroy();
      resolve({
        healthy: isConnected,
        detail: `${host}: ${isConnected ? 'accepts connections' : problem}`,
        isHttp2,
      });
    };
    socket.on('connect', () => {
      isConnected = true;
      socket.setTimeout(greetingMs).end();
    });
    socket.on('data', (bytes: Buffer) => answer('', isHttp2Greeting(bytes)));
    socket.on('close', () => answer('closed'));
    socket.on('timeout', () => answer(`no connection within ${timeoutMs} ms`));
    socket.on('error', (error: NodeJS.ErrnoException) => answer(error.code ?? error.message));
  });
}
