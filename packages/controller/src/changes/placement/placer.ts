import { isDeepStrictEqual } from 'node:util';
import {
  type BlueprintSet,
  canonicalJson,
  type DormantServices,
  getOrAdd,
  type ListeningPort,
  type NodeWithAddress,
  type Placement,
  type PlanPlacement,
  parseDuration,
  parseSize,
  type Renames,
  renamedSince,
  renamesBetween,
  runsOn,
  type ServiceSpec,
  type Spec,
  SpecPorts,
} from '@shoal/common';
import type { DrainRequests } from '../../fleet/nodes/drain-requests.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import { asWritten, type Manifests } from '../../records/manifests/manifests.js';
import { namedAsIn, withRenames } from '../../records/manifests/renamed-content.js';
import type { AbsenceTracker } from './absence-tracker.js';
import { dataPin } from './data-pins.js';
import type { Demand, Host } from './model.js';
import { place } from './place.js';
import { placementView, shortageText } from './reasons.js';

export interface PlacerDeps {
  readonly nodes: Pick<
    Nodes,
    'places' | 'addressedPlaces' | 'facts' | 'connection' | 'measured' | 'desiredServices'
  >;
  readonly drains: Pick<DrainRequests, 'get'>;
  readonly absences: Pick<AbsenceTracker, 'of'>;
  readonly rollouts: Pick<Rollouts, 'versions' | 'running'>;
  readonly manifests: Pick<Manifests, 'content'>;
}

/** A service that has fewer instances than its count. */
export interface Shortage {
  readonly service: string;
  /** Starts with a small letter, and has no full stop. */
  readonly text: string;
  /** The spec makes it worse than it is now. */
  readonly isNew: boolean;
}

/** Where the services of a spec would run. */
export interface SpecPlacement {
  readonly placement: Placement;
  readonly views: readonly PlanPlacement[];
  readonly shortages: readonly Shortage[];
}

export interface PlacerOptions {
  /** Services whose instances must not change. Default: none. */
  readonly frozen?: ReadonlySet<string>;
  /** By service, the nodes on which it has just failed to start. Default: none. */
  readonly failed?: ReadonlyMap<string, ReadonlySet<string>>;
}

/** How long a node must be missing before the service's instance is replaced, in ms. */
export function moveAfterMs({ placement: { moveAfter = '2m' } = {} }: ServiceSpec): number {
  return moveAfter === 'never' ? Number.POSITIVE_INFINITY : parseDuration(moveAfter);
}

/** Asks `place` about a spec and the cluster as it is now. */
export class Placer {
  readonly #deps: PlacerDeps;

  constructor(deps: PlacerDeps) {
    this.#deps = deps;
  }

  /** All nodes, sorted by name. */
  hosts(): Host[] {
    const { nodes, drains, absences } = this.#deps;
    return nodes.places().map(({ name, site, labels }) => {
      const { isMissing, forMs } = absences.of(name);
      const stateOf = (): Host['state'] => {
        if (isMissing) return 'missing';
        if (nodes.connection(name) === null || nodes.measured(name) === null) return 'offline';
        if (drains.get(name).includes('*')) return 'drained';
        return nodes.connection(name)?.needsUpgrade ? 'outdated' : 'ready';
      };
      return {
        name,
        site,
        labels,
        memoryBytes: Number(nodes.facts(name)['memoryBytes']) || 0,
        state: stateOf(),
        forMs,
      };
    });
  }

  /** `spec`: as it was written. */
  async place(spec: Spec, blueprints: BlueprintSet, options: PlacerOptions = {}): Promise<SpecPlacement> {
    const { before, coming, versionOf, dormant = {}, renames } = await this.#newest(spec);
    const advice = new Map<string, string>();
    const nodes = this.#deps.nodes.addressedPlaces();
    const desired = this.#desired(renames);
    const placement: Record<string, readonly string[]> = {};
    const all: { readonly demand: Demand; readonly isChanged: boolean; readonly lacks: number }[] = [];
    for (const [name, service] of Object.entries(spec.services)) {
      const old = before.get(name);
      const isEdited = old === undefined || settingsOf(old) !== settingsOf(service);
      const isChanged =
        old === undefined ||
        versionOf(old) !== blueprints.get(service.blueprint)?.version ||
        !isDeepStrictEqual({ ...old, count: 0 }, { ...service, count: 0 });
      const ports = await portsOn(nodes, name, service, blueprints);
      const pin = this.#pin(name, spec, blueprints, desired.get(name) ?? dormant[name] ?? []);
      advice.set(name, pin?.advice ?? '');
      const wanted = {
        ...demandOf(name, service, isEdited),
        ...pin?.demand,
        ...this.#instances(name, desired.get(name) ?? [], coming.get(name)),
        failed: options.failed?.get(name) ?? new Set<string>(),
        ports: (node: string) => ports.get(node) ?? [],
      };
      const { count, ...fixed } = wanted;
      const isFrozen = count !== undefined && options.frozen?.has(name) === true;
      const kept = coming.get(name) ?? [...wanted.current].sort();
      if (isFrozen) placement[name] = kept;
      const lacks = Math.max(0, (old?.count ?? 0) - wanted.current.size);
      all.push({ demand: isFrozen ? { ...fixed, nodes: kept } : wanted, isChanged, lacks });
    }
    // If two services no longer fit on a node, the one that has changed moves.
    all.sort((a, b) => Number(a.isChanged) - Number(b.isChanged));
    const results = place(
      this.hosts(),
      all.map(({ demand }) => demand),
    );
    const views: PlanPlacement[] = [];
    const shortages: Shortage[] = [];
    for (const { demand, lacks } of all) {
      const placed = results.find(({ service }) => service === demand.service);
      if (placed === undefined) continue;
      const { service, count, nodes: chosen } = placed;
      placement[service] = chosen;
      views.push(placementView(placed, demand));
      const text = shortageText(placed, demand);
      const isNew = count - chosen.length > lacks || chosen.length < Math.min(count, demand.current.size);
      if (text !== undefined) shortages.push({ service, text: text + advice.get(service), isNew });
    }
    return { placement, views, shortages };
  }

  /** `last`: the nodes that run the service, or that ran it last. */
  #pin(
    name: string,
    spec: Spec,
    blueprints: BlueprintSet,
    last: readonly string[],
  ): ReturnType<typeof dataPin> {
    const { nodes, rollouts } = this.#deps;
    const service = spec.services[name];
    const { goodContent } = rollouts.versions;
    if (service?.count === undefined || !goodContent) return undefined;
    const holders = nodes.places().filter((node) => last.includes(node.name) && runsOn(service, node));
    const good = asWritten(namedAsIn(goodContent, spec)).spec.services[name];
    const history = { good, last, holders: holders.map((node) => node.name) };
    return dataPin(spec, service, blueprints.get(service.blueprint), history);
  }

  /** The services as written in the revision that runs or is being rolled out, and the nodes that a rollout adds. */
  async #newest(next: Spec): Promise<{
    renames: Renames;
    before: Map<string, ServiceSpec>;
    coming: Map<string, readonly string[]>;
    versionOf: (service: ServiceSpec) => string | undefined;
    dormant?: DormantServices | undefined;
  }> {
    const { rollouts, manifests, nodes } = this.#deps;
    const revision = rollouts.versions.wanted;
    if (revision === 0)
      return { renames: new Map(), before: new Map(), coming: new Map(), versionOf: () => undefined };
    const content = await manifests.content(revision);
    const renames = renamesBetween(content.spec, next);
    const { spec, written = spec, placement = {}, blueprints, dormant } = withRenames(content, renames);
    const renamed = renamedSince(nodes.places(), revision);
    const changing = new Set(rollouts.running.flatMap(({ services }) => services));
    const coming = Object.entries(placement)
      .filter(([service]) => changing.has(service))
      .map(([service, chosen]) => [service, chosen.map((node) => renamed.get(node) ?? node)] as const);
    return {
      renames,
      before: new Map(Object.entries(written.services)),
      coming: new Map(coming),
      dormant,
      versionOf: ({ blueprint }) => blueprints.get(blueprint)?.version,
    };
  }

  /** The nodes that should run each service now. After a failed rollout, that can differ from every revision. */
  #desired(renames: Renames = new Map()): Map<string, string[]> {
    const { nodes } = this.#deps;
    const desired = new Map<string, string[]>();
    for (const { name } of nodes.places()) {
      for (const service of nodes.desiredServices(name)) {
        getOrAdd(desired, renames.get(service) ?? service, () => []).push(name);
      }
    }
    return desired;
  }

  #instances(
    service: string,
    desired: readonly string[],
    coming: readonly string[] = desired,
  ): Pick<Demand, 'current' | 'spare'> {
    const { nodes, drains } = this.#deps;
    const staying = new Set(coming);
    const isSpare = (node: string): boolean =>
      !staying.has(node) ||
      drains.get(node).includes(service) ||
      nodes.measured(node)?.services.some((one) => one.service === service && one.health === 'unhealthy') ===
        true;
    return { current: new Set([...desired, ...coming]), spare: new Set(desired.filter(isSpare)) };
  }
}

function settingsOf({ count = -1, nodes, placement = {} }: ServiceSpec): string {
  return canonicalJson({ count, nodes, placement });
}

function demandOf(
  name: string,
  service: ServiceSpec,
  isEdited: boolean,
): Omit<Demand, 'current' | 'spare' | 'failed' | 'ports'> {
  const { nodes, count, placement = {} } = service;
  return {
    service: name,
    nodes,
    ...(count === undefined ? {} : { count }),
    memoryBytes: parseSize(placement.memory ?? 0),
    spreadsOverSites: placement.spread === 'site',
    moveAfterMs: moveAfterMs(service),
    settleMs: isEdited ? 0 : moveAfterMs(service),
  };
}

/** The service's ports on each node that it may run on. */
async function portsOn(
  nodes: readonly NodeWithAddress[],
  name: string,
  service: ServiceSpec,
  blueprints: BlueprintSet,
): Promise<Map<string, readonly ListeningPort[]>> {
  const found = new Map<string, readonly ListeningPort[]>();
  const blueprint = blueprints.get(service.blueprint);
  if (blueprint?.ports === undefined) return found;
  const ports = new SpecPorts(name, service, blueprint);
  for (const node of nodes) if (runsOn(service, node)) found.set(node.name, await ports.on(node, 'systemd'));
  return found;
}
