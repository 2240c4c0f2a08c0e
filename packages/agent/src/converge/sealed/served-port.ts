import type { RenderedHealth } from '../model/rendered.js';
import type { RehearsalRequest } from '../rehearsal/send.js';

/** The port of a URL such as `http://10.0.0.5`. */
export function portOf(origin: string): number {
  const { port, protocol } = new URL(origin);
  return Number(port || (protocol === 'https:' ? 443 : 80));
}

/** A service's health check as a request, if it is one on the port of `origin`. */
export function healthRequest(health: RenderedHealth | null, origin: string): RehearsalRequest[] {
  if (!health?.url.startsWith('http') || portOf(health.url) !== portOf(origin)) return [];
  const { pathname, search } = new URL(health.url);
  return [{ origin, host: health.host ?? health.forwarded?.[0]?.['host'] ?? '', path: pathname + search }];
}
