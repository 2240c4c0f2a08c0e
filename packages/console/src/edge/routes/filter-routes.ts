import type { ListedRoute } from '@shoal/common';
import { cleanHost } from '@shoal/common/words';

function textOf({
  hosts,
  match,
  protocol,
  port,
  certificate,
  backends,
  redirect,
  rules,
}: ListedRoute): string {
  return [
    ...['', ...hosts].map((host) => `${protocol}://${host}${match?.path ?? '/'}`),
    ...[port, certificate, redirect],
    ...backends.flatMap(({ name, servers }) => [name, servers]),
    ...rules.flatMap(({ rule, text }) => [rule, text]),
  ]
    .join(' ')
    .toLowerCase();
}

/** The rows that contain every word of the search. A route keeps its virtual host above it. */
export function filterRoutes(routes: readonly ListedRoute[], search: string): readonly ListedRoute[] {
  const words = cleanHost(search).toLowerCase().match(/\S+/g);
  if (words === null) return routes;
  const shown = new Set<ListedRoute>();
  let site: ListedRoute | undefined;
  for (const route of routes) {
    if (route.match === undefined) site = route;
    const text = textOf(route);
    if (words.every((word) => text.includes(word))) shown.add(site ?? route).add(route);
  }
  return [...shown];
}
