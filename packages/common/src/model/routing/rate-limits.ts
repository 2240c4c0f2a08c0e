import type { CompiledRoute } from './routes.js';
import type { RateLimit, VirtualHost } from './sites.js';

/** A limit with the requests that it counts. */
export interface CountedLimit extends RateLimit {
  /** Names it on all nodes, also while they run different revisions: `api.example`, or `api.example/orders`. */
  readonly key: string;
  readonly isOfRoute: boolean;
}

/** The limits that a route's requests count against: its own, and that of its virtual host. */
export function limitsOf(site: VirtualHost, route: CompiledRoute): CountedLimit[] {
  const host = site.hosts[0]?.toLowerCase() ?? '';
  const key = `${host}${route.path}${route.exact ? '=' : ''}${route.headers ? `?${route.position}` : ''}`;
  return [
    ...(route.rateLimit ? [{ ...route.rateLimit, key, isOfRoute: true }] : []),
    ...(site.rateLimit && route.origin !== 'login'
      ? [{ ...site.rateLimit, key: host, isOfRoute: false }]
      : []),
  ];
}

/** Requests a second. Undefined: it has no limit of its own. */
export function rateFor({ perConsumer, consumers = {} }: RateLimit, consumer: string): number | undefined {
  return Object.hasOwn(consumers, consumer) ? consumers[consumer] : perConsumer;
}
