import {
  backendPath,
  forwardedHeaders,
  hostName,
  type ProxiedSite,
  publicPath,
  type Rehearsal__Output,
  sampleName,
  siteFor,
} from '@shoal/common';

/** A path at a host name. An empty name stands for any. */
export interface Page {
  readonly host: string;
  readonly path: string;
}

/** A request as the service gets it. */
export type Request = Omit<Rehearsal__Output['paths'][number], 'pending'>;

const mostRoutes = 20;

/** Turns pages into the requests that a service's load balancers would send for them. */
export class ProxiedRequests {
  readonly #sites: readonly ProxiedSite[];
  readonly #usualHost: string;

  /** `usualHost`: the name to ask for where the load balancers define none; may be empty. */
  constructor(sites: readonly ProxiedSite[], usualHost: string) {
    this.#sites = sites;
    this.#usualHost = usualHost;
  }

  /** One for each route that leads to the service. */
  routes(): Request[] {
    return this.#sites
      .flatMap((site) => site.routes.filter(({ own }) => own).map(({ path }) => ({ site, path })))
      .slice(0, mostRoutes)
      .flatMap(({ site, path }) => {
        const sent = backendPath(site.routes, path);
        return sent === undefined ? [] : this.#through(site, { host: '', path: sent });
      });
  }

  /** For a page as clients ask the load balancer for it. */
  ofClient({ host, path }: Page): Request {
    const [site] = this.#sitesFor(host);
    return this.ofService({ host, path: backendPath(site?.routes ?? [], path) ?? path });
  }

  /** For a page as the service sees it. */
  ofService(page: Page): Request {
    const sites = this.#sitesFor(page.host);
    const site = sites.find(({ routes }) => publicPath(routes, page.path) !== undefined) ?? sites[0];
    if (site !== undefined) return this.#through(site, page);
    return { host: page.host || this.#usualHost, path: page.path, headers: {}, publicPath: '', routes: [] };
  }

  #sitesFor(host: string): readonly ProxiedSite[] {
    if (host === '') return this.#sites;
    const named = siteFor(this.#sites, hostName(host));
    if (named !== undefined) return [named.site];
    return this.#sites.filter(
      ({ hosts, routes }) => hosts.length === 0 || routes.some(({ hostHeader }) => hostHeader === host),
    );
  }

  #through(site: ProxiedSite, page: Page): Request {
    const [first] = site.hosts;
    const isUsual = first === undefined || siteFor([site], hostName(this.#usualHost)) !== undefined;
    const name = page.host || (isUsual ? this.#usualHost : sampleName(first));
    const asked = publicPath(site.routes, page.path) ?? page.path;
    const { host = '', ...headers } = forwardedHeaders(site, name, asked);
    return { host, path: page.path, headers, publicPath: asked, routes: [...site.routes] };
  }
}
