import {
  adminAccessWarnings,
  type Balancer,
  balancersOf,
  createNotice,
  listed,
  listRoutes,
  maintenanceCommand,
  meantOrKnown,
  type Notice,
  noRoutes,
  type OperationInput,
  type OperationOutput,
  type RouteList,
  ruleBypasses,
  ShoalError,
  testRoute,
  withImplied,
  withNodeAddresses,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { Manifests } from '../../records/manifests/manifests.js';
import type { Scopes } from '../scopes/scopes.js';
import type { SpecChecker } from '../spec-checker.js';
import { type CountedPaths, withTraffic } from './route-traffic.js';

/** How many nodes of a table are asked for their traffic. */
const mostAsked = 20;

export interface RoutesDeps {
  readonly nodes: Pick<Nodes, 'places' | 'addressedPlaces' | 'view' | 'connection'>;
  readonly rollouts: Pick<Rollouts, 'versions'>;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly scopes: Pick<Scopes, 'reach' | 'hiddenNames'>;
  readonly checker: Pick<SpecChecker, 'check'>;
}

/** Reads the routes of the load balancers from the spec. */
export class Routes {
  readonly #deps: RoutesDeps;

  constructor(deps: RoutesDeps) {
    this.#deps = deps;
  }

  /**
   * Only nodes in the caller's scope are considered.
   * @throws ShoalError `permission_denied`
   */
  async list({ service, traffic }: OperationInput<'route.list'>, actor: Actor): Promise<RouteList> {
    const { nodes, rollouts, scopes, manifests } = this.#deps;
    const reach = scopes.reach(actor);
    reach.check({ service });
    const revision = rollouts.versions.wanted;
    if (revision === 0) return noRoutes;
    const places = nodes.places().filter(({ name }) => reach.has(name, service));
    const list = listRoutes(await manifests.content(revision), service, places);
    if (!traffic) return list;
    const tables = list.tables.map(async (table) =>
      withTraffic(table, await this.#lastMinute(service, table.nodes)),
    );
    return { ...list, tables: await Promise.all(tables) };
  }

  /** Agents count by host name and path for the gates of rollouts. Those that don't answer are left out. */
  async #lastMinute(service: string, names: readonly string[]): Promise<CountedPaths[]> {
    const periods = [{ backend: '', sinceMsAgo: 60_000, untilMsAgo: 0 }];
    const asked = names
      .flatMap((name) => this.#deps.nodes.connection(name) ?? [])
      .slice(0, mostAsked)
      .map((session) => session.ask.request('answers', { service, periods }).catch(() => undefined));
    return (await Promise.all(asked)).flatMap((result) => result?.windows ?? []);
  }

  /**
   * Only load balancers in the caller's scope are considered.
   * @throws ShoalError like `testRoute` and `SpecChecker.check`, `permission_denied`, `not_found`
   */
  async test(input: OperationInput<'route.test'>, actor: Actor): Promise<OperationOutput<'route.test'>> {
    const { nodes, rollouts, scopes, checker } = this.#deps;
    const { service, node, spec, file = 'cluster.yaml' } = input;
    const reach = scopes.reach(actor);
    reach.check({ service, node });
    // Throws for an unknown node.
    if (node !== undefined) nodes.view(node);
    const revision = spec === undefined ? rollouts.versions.wanted : 0;
    const checked =
      spec === undefined ? undefined : await checker.check({ spec, file }, await scopes.hiddenNames(actor));
    const all = checked
      ? balancersOf({ ...checked, spec: withImplied(checked.spec, checked.blueprints) }, nodes.places())
      : await this.#balancers(revision);
    const addresses = nodes.addressedPlaces().flatMap(({ address }) => address ?? []);
    const visible = all
      .map((one) => ({
        ...one,
        params: withNodeAddresses(one.params, addresses),
        nodes: one.nodes.filter((name) => (node ?? name) === name && reach.has(name, one.service)),
      }))
      .filter((one) => one.nodes.length > 0);
    const chosen = visible.filter((one) => (service ?? one.service) === one.service);
    if (chosen.length === 0 && (service ?? node) !== undefined) {
      const known =
        service === undefined ? '' : meantOrKnown(service, [...new Set(visible.map((one) => one.service))]);
      const what = `${service === undefined ? '' : ` "${service}"`}${node === undefined ? '' : ` on ${node}`}`;
      throw new ShoalError('route-balancer-missing', `There is no load balancer${what}${known}`);
    }
    return { revision, balancers: testRoute(chosen, input) };
  }

  /** Maintenance pages that are on, and ways around access rules. `isShown`: by node and service. */
  async notices(isShown: (node: string, service: string) => boolean = () => true): Promise<Notice[]> {
    const { rollouts, manifests, nodes } = this.#deps;
    const { wanted } = rollouts.versions;
    const all = await this.#balancers(wanted);
    const shown = all.filter(({ service, nodes }) => nodes.some((node) => isShown(node, service)));
    const bypasses = ruleBypasses(shown).map(({ service: name, text }) =>
      createNotice({ code: 'access-rule-bypassed', subject: { kind: 'service', name }, text }),
    );
    const unenforced = (wanted === 0 ? [] : adminAccessWarnings(await manifests.content(wanted)))
      .filter(({ service }) => nodes.places().some(({ name }) => isShown(name, service)))
      .map(({ service: name, text }) =>
        createNotice({ code: 'admin-networks-ineffective', subject: { kind: 'service', name }, text }),
      );
    return [...bypasses, ...unenforced, ...maintenanceNotices(shown)];
  }

  async #balancers(revision: number): Promise<Balancer[]> {
    const { manifests, nodes } = this.#deps;
    return revision === 0 ? [] : balancersOf(await manifests.content(revision), nodes.places());
  }
}

/** One for each virtual host or route whose maintenance page is on. */
function maintenanceNotices(balancers: readonly Balancer[]): Notice[] {
  const pages = new Map<string, Set<string>>();
  for (const { service, params } of balancers) {
    for (const site of params.sites ?? []) {
      const paths = (site.routes ?? [])
        .filter(({ maintenance }) => maintenance?.enabled)
        .map(({ path = '' }) => path);
      for (const path of [...(site.maintenance?.enabled ? [''] : []), ...paths]) {
        const place = site.hosts[0] + path;
        pages.set(place, (pages.get(place) ?? new Set<string>()).add(service));
      }
    }
  }
  return [...pages].map(([place, services]) => {
    const [name = ''] = services;
    const command = maintenanceCommand(false, place);
    return createNotice({
      code: 'maintenance-page-on',
      subject: { kind: 'service', name },
      text: `${place} shows a maintenance page on ${listed([...services], 3)}`,
      actions: [{ code: 'end-maintenance-page', text: 'Turn it off', command, link: null }],
    });
  });
}
