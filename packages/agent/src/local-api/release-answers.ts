import type { IncomingMessage, ServerResponse } from 'node:http';
import { formatAddress } from '@shoal/common';
import type { ReleaseRouter } from '../converge/release/release-router.js';

/** /release/SERVICE/PORT/HOLD-TIMEOUT/MOST-HELD/TLS-SERVER-NAME */
const releasePath = /^\/release\/([\w-]+)\/(\d+)\/(\d{1,3})s\/(\d+)\/([\w.-]*)$/;
/** Each takes one of the port's connections. */
const mostHeld = 3000;
/** Shorter waits aren't reported, in milliseconds. */
const noticedMs = 20;

/** Whether a load balancer on this host asks where a request should go. */
export function asksForRoute(request: IncomingMessage): boolean {
  return releasePath.test(request.url ?? '') && isFromThisHost(request);
}

/** The health port also answers other hosts. */
export function isFromThisHost({ socket: { remoteAddress = '', localAddress } }: IncomingMessage): boolean {
  return remoteAddress === localAddress || /^(::ffff:)?127\./.test(remoteAddress);
}

/**
 * Answers 204 when the request can continue. `Shoal-Instance` is host:port or `unavailable`; without it, the load balancer
 * chooses. `Shoal-Held` has the seconds that the request waited.
 */
export async function answerRoute(
  router: Pick<ReleaseRouter, 'route'>,
  { url = '', headers }: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const [, service = '', port, seconds, most, serverName = ''] = releasePath.exec(url) ?? [];
  const header = (name: string): string => String(headers[name] ?? '');
  const question = {
    service,
    port: Number(port),
    holdMs: 1000 * Number(seconds),
    mostHeld: Math.min(Number(most), mostHeld),
    serverName,
    host: header('shoal-host'),
    scheme: header('shoal-scheme'),
    path: header('shoal-asset').replace(/\?.*/, ''),
  };
  const wait = new AbortController();
  response.on('close', () => response.writableEnded || wait.abort());
  const begun = performance.now();
  const route = await router.route(question, wait);
  const ms = performance.now() - begun;
  response.writeHead(204, {
    ...(route && { 'Shoal-Instance': route === 'unavailable' ? route : formatAddress(route) }),
    ...(ms >= noticedMs && { 'Shoal-Held': (ms / 1000).toFixed(3) }),
  });
  response.end();
}
