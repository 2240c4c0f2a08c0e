import {
  type BalancerUsage,
  type DrainObstacle,
  drainCovers,
  kindOf,
  kindOfService,
  type ManifestService,
  messageOf,
  type NodeView,
  parseAddress,
  type ReportValues,
} from '@shoal/common';
import type { DrainRequests } from '../../fleet/nodes/drain-requests.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import {
  type Figures,
  final,
  heldAddresses,
  judgeDrain,
  pending,
  publishedAddresses,
} from './drain-verdict.js';
import { askOpenRequests, balancerUsage, isServing, type PoolNodes, silentAgent } from './pool-membership.js';
import type { Topology } from './topology.js';

const reportTimeoutMs = 10_000;

export interface DrainChecksDeps {
  readonly nodes: PoolNodes & Pick<Nodes, 'view' | 'definitions' | 'ask'>;
  readonly drains: Pick<DrainRequests, 'all'>;
  readonly stats: { latest(node: string): readonly Figures[] };
  readonly topologies: () => Promise<readonly Topology[]>;
}

/** What a caller may see. */
export interface Visibility {
  has(service: string): boolean;
  mask(usage: BalancerUsage): BalancerUsage;
}

const everything: Visibility = { has: () => true, mask: (usage) => usage };

/** When a check first found a service drained. */
interface Beginning {
  /** Identifies the operator's request. */
  readonly requestedAt: number | null | undefined;
  /** By `performance.now`. */
  readonly at: number;
  /** Of the node's newest metrics then, which don't show the drain yet. */
  readonly figuresAt: number;
}

/** Finds out whether requests have left a drained node. */
export class DrainChecks {
  readonly #deps: DrainChecksDeps;
  /** By node and service. */
  readonly #beginnings = new Map<string, Beginning>();

  constructor(deps: DrainChecksDeps) {
    this.#deps = deps;
  }

  /** `only`: default: the services that the node is asked to drain. */
  async check(name: string, only?: string, visible: Visibility = everything): Promise<DrainObstacle[]> {
    const node = this.#deps.nodes.view(name);
    if (only === undefined ? node.drainAsked.length === 0 : !drainCovers(node.drainAsked, only))
      return [final('node', 'no drain is requested')];
    const services = node.services
      .map(({ service }) => service)
      .filter(
        (one) => visible.has(one) && (only === undefined ? drainCovers(node.drainAsked, one) : one === only),
      );
    const open = services.filter((service) => !drainCovers(node.draining, service));
    for (const service of open) this.#beginnings.delete(`${node.name} ${service}`);
    if (!node.connected) return [pending('node', 'it is offline')];
    if (open.length > 0) return [pending('node', `it still accepts requests for ${open.join(', ')}`)];
    return this.#checkDrained(node, services, visible);
  }

  async #checkDrained(node: NodeView, services: string[], visible: Visibility): Promise<DrainObstacle[]> {
    const { nodes } = this.#deps;
    const topologies = await this.#deps.topologies();
    const [all, addresses, records] = await Promise.all([
      balancerUsage(nodes, topologies, node.name),
      this.#floatingAddresses(node, services),
      this.#dnsRecords(node, services, topologies),
    ]);
    const own = all.filter(({ service }) => services.includes(service));
    const usages = (await this.#withoutUnreachable(node.name, own)).map(visible.mask);
    const obstacles = node.services
      .filter(({ service }) => services.includes(service))
      .flatMap((status) =>
        judgeDrain({
          status,
          ...this.#factsOf(node.name, status.service),
          usages: usages.filter(({ service }) => service === status.service),
          hasBalancers: own.some(({ service }) => service === status.service),
        }),
      );
    obstacles.unshift(
      ...addresses.map((text) => pending('address', text)),
      ...records.map((text) => pending('dns', text)),
    );
    // The agent tells requests from streams by their data since its first look.
    if (obstacles.length === 0) return this.#openRequests(node, services);
    return [...new Map(obstacles.map((one) => [one.text, one])).values()];
  }

  #factsOf(node: string, service: string) {
    const { nodes, drains, stats } = this.#deps;
    const [figures] = stats.latest(node);
    const requestedAt = drains.all().find((one) => one.node === node)?.at;
    const known = this.#beginnings.get(`${node} ${service}`);
    const now = { requestedAt, at: performance.now(), figuresAt: figures?.at ?? 0 };
    const begun = known !== undefined && known.requestedAt === requestedAt ? known : now;
    this.#beginnings.set(`${node} ${service}`, begun);
    return {
      definition: nodes.definitions(node).find(({ name }) => name === service),
      others: nodes
        .places()
        .flatMap(({ name }) => (name === node ? [] : (nodes.measured(name)?.services ?? [])))
        .filter((one) => one.service === service),
      drainedMs: now.at - begun.at,
      figures,
      isFresh: now.figuresAt > begun.figuresAt,
    };
  }

  /** A host that the node can't reach sends it no requests either. */
  async #withoutUnreachable(node: string, usages: readonly BalancerUsage[]): Promise<BalancerUsage[]> {
    const { nodes } = this.#deps;
    const addresses = [...new Set(usages.flatMap((usage) => silentAgent(nodes, usage) ?? []))];
    const ask = async () => nodes.ask(node).request('reach', { addresses });
    const answer = addresses.length === 0 ? undefined : await ask().catch(() => undefined);
    return usages.filter((usage) => !answer?.unreachable.includes(silentAgent(nodes, usage) ?? ''));
  }

  async #floatingAddresses({ name: node }: NodeView, services: readonly string[]): Promise<string[]> {
    const moving = this.#deps.nodes
      .definitions(node)
      .filter((one) => kindOfService(one) === 'floating-address')
      .filter(({ name, params }) => services.includes(name) || services.includes(String(params['service'])));
    const found = moving.map((one) => this.#fromReport([node], one, 'its floating address', heldAddresses));
    return (await Promise.all(found)).flat();
  }

  /** A DNS failover can run on other nodes than its load balancer. */
  async #dnsRecords(
    node: NodeView,
    services: readonly string[],
    topologies: readonly Topology[],
  ): Promise<string[]> {
    const { nodes } = this.#deps;
    const host = parseAddress(nodes.reportedAddress(node.name) ?? '', 0).host;
    const [topology] = topologies;
    const { spec, blueprints } = topology?.content ?? {};
    const found = Object.entries(spec?.services ?? {}).map(async ([name, { blueprint }]) => {
      if (kindOf(blueprints?.get(blueprint)) !== 'dns-updater') return [];
      const reporters = topology?.nodesOf(name, nodes.places()).map((place) => place.name) ?? [];
      const definition = reporters.flatMap((one) => nodes.definitions(one)).find((one) => one.name === name);
      const balancer = String(definition?.params['service']);
      if (definition === undefined || !services.includes(balancer)) return [];
      const isSiteDrained = !nodes
        .places()
        .some((one) => one.site === node.site && isServing(nodes, one.name, balancer));
      return this.#fromReport(reporters, definition, 'its DNS record', (rows) =>
        publishedAddresses(rows, { host, site: node.site, isSiteDrained }),
      );
    });
    return (await Promise.all(found)).flat();
  }

  /** Judges the service's first report, from the first of these nodes on which it runs. */
  async #fromReport(
    reporters: readonly string[],
    { name, reports = [] }: ManifestService,
    subject: string,
    judge: (rows: readonly ReportValues[]) => string[],
  ): Promise<string[]> {
    const { nodes } = this.#deps;
    const running = reporters.filter((node) =>
      nodes.measured(node)?.services.some(({ service, stopped }) => service === name && !stopped),
    );
    const reporter = running.find((node) => nodes.connection(node) !== null) ?? running[0];
    if (reporter === undefined) return [];
    try {
      return judge(await nodes.ask(reporter).serviceReport(name, reports[0]?.name ?? '', reportTimeoutMs));
    } catch (thrown) {
      return [`${subject} can't be checked: ${messageOf(thrown)}`];
    }
  }

  async #openRequests(
    { name, services: statuses }: NodeView,
    services: readonly string[],
  ): Promise<DrainObstacle[]> {
    const found = services.map(async (service) => {
      try {
        const { open = '', problem } = await askOpenRequests(this.#deps.nodes, name, service);
        if (open !== '') return pending('open-requests', `${service} has ${open}`);
        // A service that is down doesn't listen either.
        const isUp = statuses.some((one) => one.service === service && one.health === 'healthy');
        return problem && isUp
          ? final('open-requests', `the open requests of ${service} can't be seen, because ${problem}`)
          : [];
      } catch (thrown) {
        return pending('open-requests', messageOf(thrown));
      }
    });
    return (await Promise.all(found)).flat();
  }
}
