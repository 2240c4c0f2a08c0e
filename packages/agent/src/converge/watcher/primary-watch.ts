import type { ServiceStatus } from '@shoal/common';
import { untilNextRound } from '../../host/next-round.js';
import type { HostAccess } from '../context/host-access.js';
import { type CutOffState, nextCutOffState, otherInstances } from '../drain/cut-off.js';
import type { TemplateFacts } from '../model/facts.js';
import { isStopped, type ServiceInForce } from '../model/state.js';
import { noPrimary, proxyProblem } from '../proxy/local-proxy.js';
import { answersThrough, redisTunnels } from './redis-tunnel.js';

/** How often to check while all is well, and otherwise. All times are milliseconds. */
const [usualIntervalMs, closeIntervalMs] = [5000, 1000];
const timeoutMs = 2000;
/** A failover takes less. */
const warnAfterMs = 25_000;

export interface PrimaryWatchDeps {
  readonly host: Pick<HostAccess, 'probe' | 'clock' | 'state'>;
  readonly facts: () => TemplateFacts;
  /** Whether an attempt is working on the service. */
  readonly isChanging: (service: string) => boolean;
  /** `cutOff`, `drained` or a `statusOf` has changed. */
  readonly changed: () => void;
  readonly stopping: AbortSignal;
}

/** A service that reaches no primary, or hasn't been back for long. */
interface Incident extends CutOffState {
  /** Of the last failed check. */
  readonly problem: string;
  /** By `Clock.elapsed`. Undefined: the last check passed. */
  readonly failingSince: number | undefined;
  readonly isReported: boolean;
}

/** Checks that services reach the primaries behind their local proxies and tunnels, and decides which are drained. */
export class PrimaryWatch {
  readonly #deps: PrimaryWatchDeps;
  #incidents: ReadonlyMap<string, Incident> = new Map();

  constructor(deps: PrimaryWatchDeps) {
    this.#deps = deps;
  }

  /** The services whose last check has failed. */
  get cutOff(): string[] {
    return [...this.#incidents].flatMap(([name, one]) => (one.failingSince === undefined ? [] : name));
  }

  /** The services that should leave their pools. */
  get drained(): string[] {
    return [...this.#incidents].flatMap(([name, { isDrained }]) => (isDrained ? name : []));
  }

  statusOf(service: string): Pick<ServiceStatus, 'warning' | 'cutOff'> {
    const { problem, isDrained, isReported } = this.#incidents.get(service) ?? {};
    if (isDrained)
      return { cutOff: true, warning: `it is drained while other instances serve, because ${problem}` };
    return problem !== undefined && isReported ? { warning: problem } : {};
  }

  /** Checks until the agent stops. */
  async run(): Promise<void> {
    const { host, stopping } = this.#deps;
    for (;;) {
      const intervalMs = this.#incidents.size > 0 ? closeIntervalMs : usualIntervalMs;
      await host.clock.sleep(untilNextRound(intervalMs, host.clock.elapsed()), stopping);
      if (stopping.aborted) return;
      await this.look();
    }
  }

  /** Checks once. */
  async look(): Promise<void> {
    const { current } = this.#deps.host.state;
    const checks = current.services
      .filter(({ name }) => !isStopped(name, current))
      .map(async (service) => [service, await this.#problemOf(service)] as const);
    const results = await Promise.all(checks);
    const before = this.#summary();
    this.#incidents = new Map(results.flatMap((result) => this.#next(...result)));
    if (this.#summary() !== before) this.#deps.changed();
  }

  #summary(): string {
    return JSON.stringify([this.cutOff, [...this.#incidents.keys()].map((name) => this.statusOf(name))]);
  }

  #next({ name, drain }: ServiceInForce, found: string | undefined): [string, Incident][] {
    const known = this.#incidents.get(name);
    const problem = found ?? known?.problem;
    if (problem === undefined) return [];
    const now = this.#deps.host.clock.elapsed();
    // A service that hands over would move its own primary or address.
    const mayLeave = drain !== undefined && drain.handOver === undefined;
    const others = mayLeave ? otherInstances(name, this.#deps.facts()) : 'none';
    const isConnected = found === undefined;
    const state = nextCutOffState(known ?? { isDrained: false }, { isConnected, others }, now);
    if (isConnected && !state.isDrained) return [];
    const failingSince = isConnected ? undefined : (known?.failingSince ?? now);
    const isReported = now - (failingSince ?? now) >= warnAfterMs;
    return [[name, { ...state, problem, failingSince, isReported }]];
  }

  async #problemOf({ name, localProxies = [] }: ServiceInForce): Promise<string | undefined> {
    const { host, isChanging } = this.#deps;
    const ofProxies = localProxies.map(async (proxy) => {
      const { healthy, detail } = await host.probe({ url: `http://${proxy.status}/`, timeoutMs });
      // A change may have removed the proxy.
      return healthy || (detail !== noPrimary && isChanging(name)) ? undefined : proxyProblem(proxy, detail);
    });
    const ofTunnels = redisTunnels(name, host.state.current.manifest?.services ?? []).map(async (tunnel) =>
      (await answersThrough(tunnel, timeoutMs))
        ? undefined
        : `no primary of ${tunnel.service} answers at 127.0.0.1:${tunnel.port}. Check that service, and that this node can reach its nodes`,
    );
    return (await Promise.all([...ofProxies, ...ofTunnels])).find(Boolean);
  }
}
