import { get as getHttp } from 'node:http';
import { get as getHttps } from 'node:https';
import { isIP } from 'node:net';
import { type ProxiedRoute, type RequestHeaders, rehearsalAddress } from '@shoal/common';
import { checkGrpcHealth } from '../context/grpc-health.js';
import { type Body, readBody } from './read-body.js';

/** A request of a rehearsal. */
export interface RehearsalRequest {
  /** `http://10.0.0.5:8080` */
  readonly origin: string;
  /** Empty: the origin's. */
  readonly host: string;
  readonly path: string;
  /** For these three, see `RehearsedPath`. */
  readonly headers?: RequestHeaders;
  readonly publicPath?: string;
  readonly routes?: readonly Partial<ProxiedRoute>[];
  /** The old version only believed `headers` from 127.0.0.1. */
  readonly mayUseLocalhost?: true;
  /** How long the answer may take to begin, if that is longer than usual. */
  readonly timeoutMs?: number;
  /** A Unix socket to connect to in place of the origin. */
  readonly socket?: string;
}

/** A script or stylesheet of a page. */
export interface Asset {
  readonly kind: string;
  readonly path: string;
  readonly isEmpty: boolean;
  /** It didn't arrive in time, or not at all. */
  readonly isLate: boolean;
  /** Why a browser can't use it: `was answered with 404`. */
  readonly fault?: string;
}

/** What came back. */
export interface Reply {
  /** 0: there was no answer. */
  readonly status: number;
  /** Until the answer began. */
  readonly ms: number;
  /** Why there was none. */
  readonly error?: string;
  /** It is the answer to gRPC's health check, such as `SERVING`. `status` is what that counts as. */
  readonly grpc?: string;
  /** It is a load balancer's maintenance page. */
  readonly isMaintenance?: true;
  /** It redirects to the same path with HTTPS. */
  readonly wantsHttps?: true;
  /** Only with 2xx. */
  readonly body?: Body;
  /** Only for a page: what it needs from the service, and the paths of all files that it or its stylesheets name there. */
  readonly assets?: readonly Asset[];
  readonly names?: readonly string[];
}

/** A reply, with the parts that must not be stored. */
export interface Answer extends Reply {
  readonly text?: string;
  /** Only for a redirect. */
  readonly location?: string;
}

const usualAnswerMs = 5000;
/** A connection on this host takes no time, unless a container's network or a firewall drops the address. */
const connectMs = 300;
/** How long a body is read, milliseconds. One that the old version ended has more time, so that chance decides nothing. */
const readMs = { usual: 2000, expected: 5000 } as const;

/**
 * GET on a new connection, without credentials, and without following redirects. It comes from `rehearsalAddress`
 * where that address can connect, and where the service believes its headers. `before`: the old version's reply.
 *
 * A service that only speaks gRPC gets its health check instead, whatever the path.
 */
export async function send(question: RehearsalRequest, before?: Reply): Promise<Answer> {
  const bodyMs = readMs[before?.body?.end === 'complete' ? 'expected' : 'usual'];
  // An answer that was just in time before must not fail for a little more.
  const answerMs = Math.max(usualAnswerMs, question.timeoutMs ?? 0, before?.status ? 2 * before.ms : 0);
  if (question.socket !== undefined) return (await get(question, undefined, answerMs, bodyMs)).reply;
  const isSecure = question.headers?.['x-forwarded-proto'] === 'https';
  let result = await get(question, rehearsalAddress, answerMs, bodyMs);
  // Without a local address, it comes from the node's own, like the requests of a load balancer on this node.
  for (const address of question.mayUseLocalhost ? [undefined, '127.0.0.1'] : [undefined]) {
    if (result.isConnected && !(isSecure && result.reply.wantsHttps)) break;
    const next = await get(question, address, answerMs, bodyMs);
    if (next.isConnected || !result.isConnected) result = next;
  }
  const { reply, isConnected, localAddress } = result;
  if (!isConnected || !mayBeGrpc(reply, before)) return reply;
  const answer = await askGrpc(question, localAddress, answerMs);
  return answer.status > 0 || (reply.status === 0 && before?.grpc !== undefined) ? answer : reply;
}

/** A gRPC server breaks off a GET at once, and its load balancer then answers 502. */
function mayBeGrpc({ status, ms }: Reply, before: Reply | undefined): boolean {
  // Clients don't change their protocol with a release.
  if (before?.grpc !== undefined) return true;
  if (before !== undefined && before.status > 0 && before.status < 500) return false;
  return status === 502 || (status === 0 && ms < usualAnswerMs);
}

async function askGrpc(
  { origin, host, headers: { host: _, ...headers } = {} }: RehearsalRequest,
  localAddress: string | undefined,
  timeoutMs: number,
): Promise<Answer> {
  const begun = performance.now();
  const { status, text } = await checkGrpcHealth({
    ...{ origin, host, localAddress, timeoutMs },
    headers: { 'user-agent': 'Shoal-Rehearsal', ...headers },
  });
  return {
    status,
    ms: Math.round(performance.now() - begun),
    grpc: text,
    ...(status === 0 && { error: text }),
  };
}

interface Result {
  readonly reply: Answer;
  readonly isConnected: boolean;
  readonly localAddress: string | undefined;
}

function get(
  { origin, host, path, publicPath = path, headers = {}, socket: socketPath }: RehearsalRequest,
  localAddress: string | undefined,
  answerMs: number,
  bodyMs: number,
): Promise<Result> {
  return new Promise((resolve) => {
    const begun = performance.now();
    let isConnected = false;
    let answeredAt: number | undefined;
    const end = (reply: Omit<Answer, 'ms'>): void =>
      resolve({
        reply: { ...reply, ms: Math.round((answeredAt ?? performance.now()) - begun) },
        isConnected,
        localAddress,
      });
    const client = 'x-forwarded-proto' in headers && {
      'x-forwarded-for': rehearsalAddress,
      'x-real-ip': rehearsalAddress,
    };
    const name = host.replace(/:\d+$/, '');
    const request = (origin.startsWith('https:') ? getHttps : getHttp)(origin, {
      path,
      localAddress,
      socketPath,
      agent: false,
      // As for health checks: the service is contacted by its address.
      rejectUnauthorized: false,
      servername: isIP(name) !== 0 || name.startsWith('[') ? '' : name,
      headers: {
        'user-agent': 'Shoal-Rehearsal',
        accept: '*/*',
        ...headers,
        ...client,
        ...(host && { host }),
      },
      maxHeaderSize: 65_536,
    });
    let timer: NodeJS.Timeout | undefined;
    const limit = (ms: number): void => {
      clearTimeout(timer);
      timer = setTimeout(() => request.destroy(new Error(`no answer within ${ms / 1000} s`)), ms);
    };
    limit(localAddress === undefined ? answerMs : connectMs);
    request.on('socket', (socket) =>
      socket.once('connect', () => {
        isConnected = true;
        limit(answerMs);
      }),
    );
    request.on('response', (response) => {
      answeredAt = performance.now();
      clearTimeout(timer);
      const { statusCode: status = 0 } = response;
      // Also for other statuses: programs log an error if nobody reads it.
      const reading = readBody(response, bodyMs);
      if (status < 300) return void reading.then(({ text, ...body }) => end({ status, body, text }));
      const isMaintenance = status === 503 && response.headers['shoal-maintenance'] === 'on';
      const location = status < 400 ? response.headers.location : undefined;
      const url = URL.parse(location ?? '');
      const wantsHttps = url?.protocol === 'https:' && [path, publicPath].includes(url.pathname + url.search);
      end({
        status,
        ...(isMaintenance && { isMaintenance }),
        ...(location && { location }),
        ...(wantsHttps && { wantsHttps }),
      });
    });
    request.on('error', (error: NodeJS.ErrnoException) => {
      if (answeredAt === undefined) end({ status: 0, error: error.code ?? error.message });
    });
    request.on('close', () => clearTimeout(timer));
  });
}
