import { get as getHttp } from 'node:http';
import { get as getHttps } from 'node:https';
import { isIP } from 'node:net';
import { rehearsalAddress } from '@shoal/common';

/** A request of a rehearsal. */
export interface Question {
  /** `http://10.0.0.5:8080` */
  readonly origin: string;
  /** Empty: the origin's. */
  readonly host: string;
  readonly path: string;
}

/** What came back. */
export interface Reply {
  /** 0: there was no answer. */
  readonly status: number;
  /** Until the answer began. */
  readonly ms: number;
  /** Why there was none. */
  readonly error?: string;
  /** It is a load balancer's maintenance page. */
  readonly isMaintenance?: true;
}

const answerMs = 5000;
/** A connection on this host takes no time, unless a container's network or a firewall drops the address. */
const connectMs = 300;
/** How long the rest of an answer is read, milliseconds. Programs log an error if nobody reads it. */
const readMs = 1000;

/**
 * GET on a new connection, without credentials, and without following redirects. It comes from `rehearsalAddress`
 * where that address can connect.
 */
export async function send(question: Question): Promise<Reply> {
  const marked = await get(question, rehearsalAddress);
  return (marked.isConnected ? marked : await get(question, undefined)).reply;
}

function get(
  { origin, host, path }: Question,
  localAddress: string | undefined,
): Promise<{ readonly reply: Reply; readonly isConnected: boolean }> {
  return new Promise((resolve) => {
    const begun = performance.now();
    let isConnected = false;
    const end = (reply: Omit<Reply, 'ms'>): void =>
      resolve({ reply: { ...reply, ms: Math.round(performance.now() - begun) }, isConnected });
    const name = host.replace(/:\d+$/, '');
    const request = (origin.startsWith('https:') ? getHttps : getHttp)(origin, {
      path,
      localAddress,
      agent: false,
      // As for health checks: the service is contacted by its address.
      rejectUnauthorized: false,
      servername: isIP(name) !== 0 || name.startsWith('[') ? '' : name,
      headers: { 'user-agent': 'Shoal-Rehearsal', accept: '*/*', ...(host && { host }) },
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
      const isMaintenance = response.statusCode === 503 && response.headers['shoal-maintenance'] === 'on';
      end({ status: response.statusCode ?? 0, ...(isMaintenance && { isMaintenance }) });
      limit(readMs);
      response.on('error', () => {}).resume();
    });
    request.on('error', (error: NodeJS.ErrnoException) =>
      end({ status: 0, error: error.code ?? error.message }),
    );
    request.on('close', () => clearTimeout(timer));
  });
}
