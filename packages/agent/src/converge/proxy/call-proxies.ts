import { readFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import {
  backendId,
  jsonObject,
  type Logger,
  messageOf,
  parseAddress,
  SerialQueue,
  writeFileAtomic,
} from '@shoal/common';
import { untilNextRound } from '../../host/next-round.js';
import type { BackendPorts } from '../../membership/offline-backends.js';
import type { HostAccess } from '../context/host-access.js';
import { type AskLevels, askLevels } from '../model/release-routing.js';
import type { CallLink } from '../model/rendered.js';
import { mergeLinks } from './call-links.js';
import { type CallPools, callPools, instanceOf, poolKey } from './call-pools.js';
import { CallProxy, type CallProxyDeps, notReady } from './call-proxy.js';

export interface CallProxiesDeps extends CallProxyDeps {
  readonly host: Pick<HostAccess, 'run' | 'clock' | 'state'>;
  /** Keeps the links and pools for the next agent. */
  readonly file: string;
  readonly stopping: AbortSignal;
  /** Default: no service was renamed. */
  readonly originalNameOf?: (service: string) => string;
  readonly logger: Logger;
  /** `asks` or a `problemOf` may differ. */
  readonly changed: () => void;
}

interface Saved {
  /** By original name. */
  readonly callers: Readonly<Record<string, Pick<CallProxy, 'links' | 'places'>>>;
  readonly pools: CallPools;
}

/** What the proxies of some callers send to a service. */
export interface CallUsage {
  /** As `backendId` names them. */
  readonly backends: ReadonlySet<string>;
  /** Undefined: unknown. */
  readonly idleConnections: number | undefined;
}

/** How often to check the proxies, in milliseconds, and how many checks in a row must fail. */
const [checkIntervalMs, mostMisses] = [5000, 3];
const startTimeoutMs = 30_000;

/**
 * Keeps the proxies of this node's callers up to date with the members. That is no change of a caller, so it needs
 * neither its worker nor a journal, and no rollback brings back a former pool.
 */
export class CallProxies {
  readonly #deps: CallProxiesDeps;
  readonly #proxies = new Map<string, CallProxy>();
  readonly #problems = new Map<string, { readonly text: string; readonly misses: number }>();
  readonly #saving = new SerialQueue();
  #saved: Saved = { callers: {}, pools: {} };
  #pools: CallPools = {};
  /** The pools that each proxy has confirmed. */
  readonly #followed = new WeakMap<CallProxy, CallPools>();
  #checking: Promise<void> | undefined;
  #starting: Promise<unknown> | undefined;
  #isStarted = false;

  constructor(deps: CallProxiesDeps) {
    this.#deps = deps;
  }

  /** Call it after the state is loaded. The file also has the links of a change that was interrupted. */
  async load(): Promise<void> {
    const { file, host } = this.#deps;
    this.#saved = { ...this.#saved, ...jsonObject(await readFile(file, 'utf8').catch(() => '')) };
    this.#pools = this.#saved.pools;
    for (const [original, saved] of Object.entries(this.#saved.callers)) {
      const caller = host.state.current.services.find(({ process }) => process.service === original);
      Object.assign(this.#proxyOf(caller?.name ?? original), saved);
    }
    for (const { name, calls } of host.state.current.services)
      if (calls && !this.#proxies.has(name)) this.#proxyOf(name).links = calls;
  }

  /** Follows the members from now on. */
  start(): void {
    this.#isStarted = true;
    this.factsChanged();
    // Another version of the agent may have left other files, and the proxy reads its members from those until a reload.
    this.#starting = Promise.all([...this.#proxies].map((entry) => this.#check(...entry)));
    this.#keepChecking();
  }

  async ended(): Promise<void> {
    await Promise.all([this.#starting, this.#checking]);
    await this.#saving.idle();
  }

  factsChanged(): void {
    if (!this.#isStarted || this.#proxies.size === 0 || this.#deps.stopping.aborted) return;
    if (!this.#updatePools()) return;
    for (const [caller, proxy] of this.#proxies) {
      const hasGrown = proxy.grow(this.#pools);
      this.#follow(proxy)
        .then(() => (hasGrown ? proxy.configure() : undefined))
        .catch((err: unknown) => this.#deps.logger.warn({ err, caller }, 'its local proxy was not updated'));
    }
    void this.#save();
  }

  /**
   * A change gives the caller these links. The former ones stay until `settle`, because the old version still uses them.
   * `local`: services that the change starts on this node, which the gossip may not show yet. Throws StepError.
   */
  async add(caller: string, links: readonly CallLink[], local: readonly string[]): Promise<void> {
    const { members, node } = this.#deps.facts();
    const own = members.filter(({ name }) => name === node.name);
    for (const link of links) {
      if (!local.includes(link.service) || this.#pools[poolKey(link)]?.instances.length) continue;
      const instances = own.map((one) => instanceOf(one, link.service));
      this.#pools = { ...this.#pools, [poolKey(link)]: { instances, heldUntil: 0 } };
    }
    await this.#use(caller, mergeLinks(this.#proxies.get(caller)?.links ?? [], links));
  }

  /** The caller has another name from now on. Its proxy keeps running. */
  rename(caller: string, name: string): void {
    const proxy = this.#proxies.get(caller);
    for (const map of [this.#proxies, this.#problems]) map.delete(caller);
    if (proxy) this.#proxies.set(name, proxy);
  }

  /** Waits until the caller's proxy, whose unit has started, has all links. Throws StepError. */
  async ready(caller: string): Promise<void> {
    const { clock } = this.#deps.host;
    const proxy = this.#proxyOf(caller);
    const end = clock.elapsed() + startTimeoutMs;
    while ((await proxy.configure()) === undefined && !this.#deps.stopping.aborted) {
      if (clock.elapsed() > end) throw notReady(silence(proxy));
      await clock.sleep(200);
    }
  }

  /** A rollback begins: the links in force get their options back. Never rejects. */
  async restore(callers: readonly string[]): Promise<void> {
    await this.#revert(callers, (inForce, present) => mergeLinks(present, inForce));
  }

  /** A change has ended: only the links in force stay. Never rejects. */
  async settle(callers: readonly string[]): Promise<void> {
    if (!this.#deps.host.state.current.isLost) await this.#revert(callers, (inForce) => inForce);
  }

  async #revert(
    callers: readonly string[],
    choose: (inForce: readonly CallLink[], present: readonly CallLink[]) => readonly CallLink[],
  ): Promise<void> {
    const { host, logger } = this.#deps;
    for (const [caller, { links }] of [...this.#proxies].filter(([name]) => callers.includes(name))) {
      const { calls = [] } = host.state.current.services.find(({ name }) => name === caller) ?? {};
      const chosen = choose(calls, links);
      if (isDeepStrictEqual(chosen, links)) continue;
      await this.#use(caller, chosen).catch((err: unknown) =>
        logger.warn({ err, caller }, 'its local proxy was not updated'),
      );
    }
  }

  async #use(caller: string, links: readonly CallLink[]): Promise<void> {
    const proxy = this.#proxyOf(caller);
    proxy.links = links;
    if (links.length === 0) for (const map of [this.#proxies, this.#problems]) map.delete(caller);
    this.#updatePools();
    // The other proxies share the pools.
    for (const one of this.#proxies.values()) one.grow(this.#pools);
    await this.#save();
    await Promise.all([...this.#proxies.values()].map((one) => this.#follow(one)));
    this.#deps.changed();
    await (links.length === 0 ? proxy.remove() : proxy.configure());
    this.#keepChecking();
  }

  /** The ports that calls go to. */
  ports(): BackendPorts {
    const links = this.#links();
    const portsOf = (name: string) => links.flatMap(({ service, port }) => (service === name ? port : []));
    return Object.fromEntries(links.map(({ service }) => [service, [...new Set(portsOf(service))]]));
  }

  /** For each proxy, which services' calls it holds, in the terms of a load balancer. */
  asks(): AskLevels[] {
    return [...this.#proxies.values()].map((proxy) => {
      const isHeld = (link: CallLink) => this.#followed.get(proxy)?.[poolKey(link)]?.heldUntil;
      return Object.fromEntries(
        proxy.links.map((link) => [link.service, isHeld(link) ? askLevels.all : askLevels.none]),
      );
    });
  }

  /** Undefined unless all of these services call this one. `servers`: whose idle connections count, as host:port. */
  async usage(
    service: string,
    callers: readonly string[],
    servers: readonly string[],
  ): Promise<CallUsage | undefined> {
    const linksOf = ({ links }: CallProxy) => links.filter((link) => link.service === service);
    const proxies = callers.flatMap((name) => this.#proxies.get(name) ?? []);
    if (callers.length === 0 || proxies.filter((one) => linksOf(one).length > 0).length < callers.length)
      return undefined;
    // A proxy that hasn't confirmed its pools may use the new ones, or the former ones.
    const instances = proxies.flatMap((proxy) =>
      linksOf(proxy).flatMap((link) =>
        [this.#pools, this.#followed.get(proxy)].flatMap((pools) => pools?.[poolKey(link)]?.instances ?? []),
      ),
    );
    const counts = await Promise.all(
      proxies.map(async (one) =>
        servers.length > 0 ? (await one.status())?.idleConnections(servers) : undefined,
      ),
    );
    const idOf = ({ address, port = 0 }: (typeof instances)[number]) =>
      backendId({ host: parseAddress(address, 0).host, port });
    return {
      backends: new Set(instances.map(idOf)),
      idleConnections: counts.includes(undefined) ? undefined : counts.reduce((a = 0, b = 0) => a + b),
    };
  }

  /** What has been wrong with a caller's proxy for a while. */
  problemOf(caller: string): string | undefined {
    const { text, misses = 0 } = this.#problems.get(caller) ?? {};
    return misses >= mostMisses ? text : undefined;
  }

  #keepChecking(): void {
    const { host, stopping } = this.#deps;
    const check = async (): Promise<void> => {
      do {
        await host.clock.sleep(untilNextRound(checkIntervalMs, host.clock.elapsed()), stopping);
        if (!stopping.aborted) await Promise.all([...this.#proxies].map((entry) => this.#check(...entry)));
      } while (this.#proxies.size > 0 && !stopping.aborted);
      this.#checking = undefined;
    };
    if (this.#isStarted && this.#proxies.size > 0) this.#checking ??= check();
  }

  /** Also repeats what has failed, restores edited files, and follows the files of CAs. */
  async #check(caller: string, proxy: CallProxy): Promise<void> {
    const before = this.problemOf(caller);
    const text = await this.#follow(proxy)
      .then(() => proxy.configure())
      .then((status) => {
        if (status === undefined) return silence(proxy);
        const open = proxy.links.filter((link) => !this.#pools[poolKey(link)]?.heldUntil);
        return open.map((link) => status.problemOf(link)).find(Boolean);
      }, messageOf);
    if (text === undefined || !this.#proxies.has(caller)) this.#problems.delete(caller);
    else this.#problems.set(caller, { text, misses: (this.#problems.get(caller)?.misses ?? 0) + 1 });
    if (this.problemOf(caller) !== before) this.#deps.changed();
  }

  async #follow(proxy: CallProxy): Promise<void> {
    const pools = this.#pools;
    await proxy.follow(pools);
    if (this.#followed.get(proxy) === pools) return;
    this.#followed.set(proxy, pools);
    this.#deps.changed();
  }

  /** Returns whether they have changed. */
  #updatePools(): boolean {
    const { facts, host } = this.#deps;
    const pools = callPools(this.#links(), facts(), this.#pools, host.clock.now());
    if (isDeepStrictEqual(pools, this.#pools)) return false;
    this.#pools = pools;
    return true;
  }

  #links(): CallLink[] {
    return [...this.#proxies.values()].flatMap(({ links }) => links);
  }

  #proxyOf(caller: string): CallProxy {
    const proxy =
      this.#proxies.get(caller) ?? new CallProxy(this.#deps.originalNameOf?.(caller) ?? caller, this.#deps);
    this.#proxies.set(caller, proxy);
    return proxy;
  }

  #save(): Promise<void> {
    const save = async (): Promise<void> => {
      const callers = [...this.#proxies.values()].map(({ caller, links, places }) => [
        caller,
        { links, places },
      ]);
      const saved: Saved = { callers: Object.fromEntries(callers), pools: this.#pools };
      if (!isDeepStrictEqual(saved, this.#saved))
        await writeFileAtomic(this.#deps.file, JSON.stringify(saved));
      this.#saved = saved;
    };
    return this.#saving
      .run(save)
      .catch((err: unknown) => this.#deps.logger.warn({ err }, 'the links of local proxies were not saved'));
  }
}

function silence({ unit }: CallProxy): string {
  return `its local proxy doesn't answer, so its calls fail. Restart it on the node: systemctl restart ${unit}`;
}
