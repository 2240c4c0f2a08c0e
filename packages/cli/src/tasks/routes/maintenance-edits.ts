import {
  coversPath,
  listed,
  type MaintenancePage,
  maintenanceCommand,
  meantOrKnown,
  type OperationInput,
  paramLayers,
  type Rules,
  readBalancerParams,
  type ServiceSpec,
  ShoalError,
  type SiteRoute,
  siteFor,
  type VirtualHost,
} from '@shoal/common';

type SpecEdit = OperationInput<'spec.edit'>['edits'][number];

/** The page that a person wants. Without `message` or `except`, those in the spec stay. */
export interface PageRequest extends MaintenancePage {
  /** In lower case. */
  readonly host: string;
  /** `/`: the whole virtual host. */
  readonly path: string;
  /** Default: all that serve the name. */
  readonly service?: string | undefined;
}

/** A virtual host, and where it is in the spec. */
interface Place {
  readonly service: string;
  readonly site: VirtualHost;
  readonly at: readonly string[];
}

/**
 * The edits that turn a maintenance page on or off, in `params` and in all overrides. The warnings name what stays as it is.
 * @throws ShoalError `route-not-in-spec`
 */
export function maintenanceEdits(
  services: Readonly<Record<string, ServiceSpec>>,
  request: PageRequest,
): { readonly edits: SpecEdit[]; readonly warnings: string[] } {
  const places = placesOf(services, request);
  const edits = places.flatMap((place) => {
    const { site, at } = place;
    if (request.path === '/') return pageEdits(at, site, false, request);
    const isInherited = site.maintenance?.enabled === true;
    return routesAt(place, request).flatMap((route) =>
      pageEdits([...at, 'routes', String(site.routes?.indexOf(route))], route, isInherited, request),
    );
  });
  return { edits, warnings: [...new Set(places.flatMap((place) => warningsOf(place, request)))] };
}

function placesOf(
  services: Readonly<Record<string, ServiceSpec>>,
  { host, service: only }: PageRequest,
): Place[] {
  const lists = Object.entries(services).flatMap(([service, spec]) =>
    paramLayers(spec).flatMap(({ path, params }) => {
      const { sites } = readBalancerParams(params) ?? {};
      const at = ['services', service, ...path.map(String), 'sites'];
      return sites ? [{ service, sites, at }] : [];
    }),
  );
  const chosen = lists.filter(({ service }) => (only ?? service) === service);
  if (only !== undefined && chosen.length === 0) {
    const known = meantOrKnown(only, [...new Set(lists.map(({ service }) => service))]);
    throw new ShoalError(
      'route-not-in-spec',
      `There is no load balancer "${only}" with virtual hosts${known}`,
    );
  }
  const places = chosen.flatMap(({ service, sites, at }) => {
    const found = siteFor(sites, host);
    if (found === undefined) return [];
    if (found.host.toLowerCase() !== host)
      throw new ShoalError(
        'route-not-in-spec',
        `On ${service}, ${host} is a part of the virtual host ${found.host}`,
        {
          hint: `For all its names, use '${found.host}'. Otherwise give ${host} its own virtual host, or choose another load balancer with --service.`,
        },
      );
    return [{ service, site: found.site, at: [...at, String(sites.indexOf(found.site))] }];
  });
  if (places.length > 0) return places;
  const names = new Set(chosen.flatMap(({ sites }) => sites.flatMap(({ hosts }) => hosts)));
  throw new ShoalError(
    'route-not-in-spec',
    `There is no virtual host "${host}"${meantOrKnown(host, [...names])}`,
    {
      hint: 'A maintenance page needs an entry in the parameter sites of a load balancer.',
    },
  );
}

/** The routes for a path and below it. */
function routesAt({ service, site: { routes = [] } }: Place, { host, path }: PageRequest): SiteRoute[] {
  if (routes.some((route) => route.path?.replace(/\/$/, '') === path))
    return routes.filter((route) => coversPath({ path }, route.path ?? '/'));
  const known = [...new Set(routes.flatMap((route) => route.path ?? []))];
  throw new ShoalError('route-not-in-spec', `${host} has no route ${path} on ${service}`, {
    hint: `${known.length === 0 ? '' : `Its routes are ${listed(known, 10)}. `}Add the route to the spec, or leave out the path for the whole virtual host.`,
  });
}

/** `isInherited`: without its own setting, it shows the page of its virtual host. */
function pageEdits(
  at: readonly string[],
  { maintenance }: Rules,
  isInherited: boolean,
  request: PageRequest,
): SpecEdit[] {
  const { enabled, message, except } = request;
  const path = [...at, 'maintenance'];
  // A route that kept `enabled: false` would be left out of its virtual host's next page.
  const isBare = maintenance?.message === undefined && maintenance?.except === undefined;
  if (!enabled && !isInherited && isBare) return maintenance?.enabled ? [{ op: 'remove', path }] : [];
  return Object.entries({ enabled, message, except }).flatMap(([key, value]) =>
    value === undefined ? [] : [{ op: 'set', path: [...path, key], value }],
  );
}

function warningsOf({ site: { hosts, routes = [] } }: Place, { host, path, enabled }: PageRequest): string[] {
  const others = hosts.filter((name) => name.toLowerCase() !== host);
  const shared =
    others.length === 0 ? [] : [`This also applies to ${listed(others, 5)}: it is the same virtual host`];
  if (path !== '/') {
    const first = routes.findIndex((route) => route.path === path);
    const earlier = routes
      .slice(0, Math.max(0, first))
      .filter((route) => route.path !== path && coversPath(route, path));
    const headers = earlier.flatMap((route) => Object.keys(route.headers ?? {}));
    const bypass = `Requests with ${listed(headers, 5)} can take an earlier route, which stays as it is`;
    return headers.length === 0 ? shared : [...shared, bypass];
  }
  const own = routes
    .filter(({ maintenance }) => maintenance?.enabled === !enabled)
    .map(({ path = '/' }) => {
      const how =
        path === '/'
          ? 'Change it in the spec'
          : `To change that: ${maintenanceCommand(enabled, host + path)}`;
      return `The route ${host}${path} has its own setting, so its page stays ${enabled ? 'off' : 'on'}. ${how}`;
    });
  return [...shared, ...own];
}
