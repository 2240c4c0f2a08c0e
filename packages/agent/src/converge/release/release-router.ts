import { isDeepStrictEqual } from 'node:util';
import {
  type Address,
  formatAddress,
  type Manifest,
  type PoolTarget,
  portIn,
  servingMembers,
} from '@shoal/common';
import { systemClock as clock } from '../../host/clock.js';
import type { PoolMember } from '../../membership/pool.js';
import { isHolding, phaseOf } from '../../membership/release-tags.js';
import { probeHealth } from '../context/health.js';
import {
  type AskLevels,
  askLevels,
  assetSources,
  awaitedInstance,
  type Instance,
  type VersionGroup,
} from '../model/release-routing.js';
import type { ConvergeState } from '../model/state.js';
import { templateMember } from '../template/context.js';
import { AssetFinder, type AssetRequest } from './asset-finder.js';

/** A request that a load balancer asks about. `path` is empty unless it is for an asset. */
export interface RouteRequest extends AssetRequest {
  /** How long a restart may hold requests. */
  readonly holdMs: number;
  /** How many requests may wait. */
  readonly mostHeld: number;
}

/** Where a request goes. `unavailable`: it gets a 503. Undefined: the load balancer chooses. */
export type Route = Address | 'unavailable' | undefined;

export interface ReleaseRouterDeps {
  readonly members: () => readonly PoolMember[];
  readonly inForce: () => Pick<ConvergeState, 'services'> &
    Partial<Pick<ConvergeState, 'ports' | 'manifest'>>;
  /** A load balancer already runs with it before it is in force. Default: none. */
  readonly offered?: () => Manifest | undefined;
  /** For each local proxy, which holds calls by itself. Default: none. */
  readonly proxyAsks?: () => readonly AskLevels[];
}

interface Hold {
  instance: Instance;
  /** By `Clock.elapsed`. */
  readonly since: number;
  /** Aborting one lets its request continue. */
  readonly waiting: Set<AbortController>;
}

/** Time between two requests that are released, in milliseconds. All at once could overflow the instance's backlog. */
const releaseGapMs = 2;

/** Decides for this node's load balancers where requests go during a release, and holds them during a restart. */
export class ReleaseRouter {
  readonly #deps: ReleaseRouterDeps;
  readonly #finder = new AssetFinder();
  readonly #holds = new Map<string, Hold>();
  readonly #sources = new Map<string, readonly VersionGroup[]>();
  #members: readonly Instance[] = [];
  #held = 0;
  /** See `holdTag`. Undefined: no load balancer on this node asks. */
  holdAnswers: ReadonlyMap<string, boolean> | undefined;

  constructor(deps: ReleaseRouterDeps) {
    this.#deps = deps;
  }

  /** Call it when the members or the services in force have changed. Returns whether `holdAnswers` has. */
  update(): boolean {
    const balancers = this.#deps.inForce().services.flatMap(({ asks }) => (asks ? [asks] : []));
    balancers.push(...(this.#deps.proxyAsks?.() ?? []));
    this.#members = balancers.length === 0 ? [] : this.#deps.members().map(templateMember);
    this.#sources.clear();
    const restarting = this.#members.flatMap(({ services, tags }) =>
      Object.keys(services).filter((service) => isHolding(phaseOf(tags, service))),
    );
    for (const service of new Set([...restarting, ...this.#holds.keys()])) this.#updateHold(service);
    const answers = new Map<string, boolean>();
    for (const service of restarting) {
      const used = balancers.filter((asks) => Object.hasOwn(asks, service));
      if (used.length === 0 || !this.#holds.has(service)) answers.set(service, false);
      else if (used.every((asks) => asks[service] === askLevels.all)) answers.set(service, true);
    }
    const before = this.holdAnswers;
    this.holdAnswers = balancers.length === 0 ? undefined : answers;
    return !isDeepStrictEqual(before, this.holdAnswers);
  }

  #updateHold(service: string): void {
    const instance = awaitedInstance(this.#members, service);
    const hold = this.#holds.get(service);
    if (instance === undefined) {
      this.#holds.delete(service);
      for (const [place, wait] of [...(hold?.waiting ?? [])].entries())
        setTimeout(() => wait.abort(), place * releaseGapMs);
    } else if (hold) hold.instance = instance;
    else this.#holds.set(service, { instance, since: clock.elapsed(), waiting: new Set() });
  }

  /** Resolves when the request can continue. Abort `wait` when its client is gone. */
  async route(request: RouteRequest, wait: AbortController): Promise<Route> {
    const { service, port, path, holdMs } = request;
    const target = this.#targetOf(request);
    if (target === undefined) return undefined;
    const hold = this.#holds.get(service);
    if (hold && (path === '' || phaseOf(hold.instance.tags, service) === 'restarting'))
      return this.#hold(request, target, hold, wait);
    // The hold has ended, but the load balancer hasn't followed yet. So it may still have the instance's former port.
    const [only, ...others] = !hold && holdMs > 0 ? servingMembers(this.#members, service) : [];
    if (only && others.length === 0 && target.isMainPort)
      return { host: only.host, port: portIn(target, only) };
    if (path === '') return undefined;
    const pool = `${service} ${port}`;
    const sources = this.#sources.get(pool) ?? assetSources(this.#members, target);
    this.#sources.set(pool, sources);
    return this.#finder.find(request, sources);
  }

  /** Undefined: no load balancer on this node has such a pool. */
  #targetOf({ service, port }: RouteRequest): PoolTarget | undefined {
    const { ports = {}, manifest } = this.#deps.inForce();
    const isMainPort = [manifest, this.#deps.offered?.()].some((one) =>
      one?.services.some(({ mainPorts }) => mainPorts?.[service] === port),
    );
    const isUsed = isMainPort || (Object.hasOwn(ports, service) && ports[service]?.includes(port));
    return isUsed ? { service, port, isMainPort } : undefined;
  }

  async #hold(request: RouteRequest, target: PoolTarget, hold: Hold, wait: AbortController): Promise<Route> {
    const { service, holdMs, mostHeld } = request;
    const leftMs = hold.since + holdMs - clock.elapsed();
    if (leftMs > 0 && this.#held < mostHeld) {
      this.#held += 1;
      hold.waiting.add(wait);
      await clock.sleep(leftMs, wait.signal);
      hold.waiting.delete(wait);
      this.#held -= 1;
    }
    // The load balancer's own checks may still count the instance as down, so it is named.
    const instance = servingMembers(this.#members, service)[0] ?? hold.instance;
    const [host, port] = [instance.host, portIn(target, instance)];
    if (wait.signal.aborted) return { host, port };
    // An announcement that never ends must not cut off an instance that works.
    const { healthy } = await probeHealth({ url: `tcp://${formatAddress({ host, port })}`, timeoutMs: 1000 });
    return healthy ? { host, port } : 'unavailable';
  }
}
