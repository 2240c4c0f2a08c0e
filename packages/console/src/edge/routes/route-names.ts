import type { RouteAddress } from './balancer-editor.js';

/** What a route requires besides its path, such as `exact` or `X-Canary: 1`. */
export function conditionsOf({ match }: RouteAddress): string {
  const headers = Object.entries(match?.headers ?? {}).map((header) => header.join(': '));
  return [...(match?.exact ? ['exact'] : []), ...headers].join(', ');
}

/** `shop.example/admin`. No two HTTP routes of a load balancer have the same. */
export function routeName(route: RouteAddress): string {
  const conditions = conditionsOf(route);
  const name = `${route.hosts[0] ?? ''}${route.match?.path ?? ''}` || 'any host name';
  return conditions ? `${name} (${conditions})` : name;
}
