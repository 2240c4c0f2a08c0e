import { isDeepStrictEqual } from 'node:util';
import type { Manifest } from '@shoal/common';
import type { HostAccess } from '../context/host-access.js';
import { differsIn } from '../model/part.js';
import type { RenderedService, RenderedStep } from '../model/rendered.js';
import type { ConvergeState } from '../model/state.js';
import type { Rendering } from '../render/host-rendering.js';
import type { RenderedInForce } from '../render/rendered-in-force.js';
import type { RenderingCache } from '../render/rendering-cache.js';

interface Deps {
  readonly host: Pick<HostAccess, 'state'>;
  readonly renderings: RenderingCache;
  readonly inForce: Pick<RenderedInForce, 'find'>;
}

/** The desired state of an attempt: as rendered at its start, and updated when members change. */
export class AttemptRendering {
  /** The services whose ports, paths and units no other attempt may take. */
  claimed: readonly RenderedService[] = [];
  readonly #deps: Deps;
  #manifest: Manifest | undefined;
  #rendering: Rendering | undefined;
  /** The state when it was first rendered, and when it last followed the members. */
  #first: ConvergeState;
  #last: ConvergeState;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#first = this.#last = deps.host.state.current;
  }

  /** Renders the manifest, unless that is `given`. Throws StepFailed. */
  async load(manifest: Manifest, given?: Rendering): Promise<Rendering> {
    const { host, renderings } = this.#deps;
    if (given === undefined) renderings.clear();
    this.#first = this.#last = host.state.current;
    this.#rendering = given ?? (await renderings.get(manifest));
    this.#manifest = manifest;
    return this.#rendering;
  }

  /** Undefined before `load`, and so in a rollback that an earlier agent has begun. */
  get current(): Rendering | undefined {
    return this.#rendering;
  }

  /** Whether another part of an offer was put in force since `load`. */
  isOvertaken(state: ConvergeState): boolean {
    return state.manifest !== this.#first.manifest;
  }

  /** The services in force, including what other parts have changed since `load`. */
  inForce(): RenderedService[] {
    const { host, inForce } = this.#deps;
    return host.state.current.services.flatMap(
      ({ name }) => inForce.find(name) ?? this.#rendering?.services.find((one) => one.name === name) ?? [],
    );
  }

  /** The pools to record. Workers may have put newer ones in force. */
  poolsIn(state: ConvergeState): ConvergeState['pools'] {
    const { pools = {} } = this.#rendering ?? {};
    if (state.pools === this.#last.pools) return pools;
    const newer = Object.entries(state.pools).filter(([name]) => Object.hasOwn(pools, name));
    return { ...pools, ...Object.fromEntries(newer) };
  }

  /** The service as the attempt has it now. */
  latest(service: RenderedService): RenderedService {
    return this.#rendering?.services.find(({ name }) => name === service.name) ?? service;
  }

  /** The service with the current members. Undefined if that is the same, or can't be rendered. */
  async newer(name: string): Promise<{ all: Rendering; service: RenderedService } | undefined> {
    const all = this.#manifest && (await this.#deps.renderings.get(this.#manifest).catch(() => undefined));
    const service = all?.services.find((one) => one.name === name);
    return all && service && service.digest !== this.latest(service).digest ? { all, service } : undefined;
  }

  /** Call it before a service's first step. Otherwise the attempt would bring former members back. */
  async refresh(service: RenderedService): Promise<RenderedService> {
    const { host, inForce } = this.#deps;
    const { name } = service;
    if (differsIn(name, this.#first.manifest, this.#manifest ?? null)) {
      const newer = await this.newer(name);
      if (newer) this.follow(newer.all, newer.service);
    } else {
      // Only what its worker has applied. Newer members may need a restart, for which the nodes take turns.
      const applied = inForce.find(name);
      const [then, now] = [this.#first, host.state.current].map(({ services }) =>
        services.find((one) => one.name === name),
      );
      if (applied && then !== now) this.#replace(applied);
    }
    return this.latest(service);
  }

  /** The service has followed the members of this rendering. */
  follow({ pools, ports, proxies }: Rendering, service: RenderedService): void {
    this.#rendering &&= { ...this.#rendering, pools, ports, proxies };
    this.#last = this.#deps.host.state.current;
    this.#replace(service);
  }

  /** Only these steps have followed. The result is no whole rendering, so it has no digest. */
  followSteps(service: RenderedService, followed: readonly RenderedStep[]): void {
    const known = this.latest(service);
    const steps = known.steps.map((step) => followed.find(({ id }) => id === step.id) ?? step);
    if (!isDeepStrictEqual(steps, known.steps)) this.#replace({ ...known, steps, digest: '' });
  }

  #replace(service: RenderedService): void {
    const services = this.#rendering?.services.map((known) =>
      known.name === service.name ? service : known,
    );
    this.#rendering &&= { ...this.#rendering, services: services ?? [] };
  }
}
