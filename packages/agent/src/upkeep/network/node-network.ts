import { isIP } from 'node:net';
import {
  type Logger,
  messageOf,
  type NetworkPlan,
  type NetworkState,
  SerialQueue,
  tunnelProbePort,
} from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { EnrolledNodes } from '../../membership/enrolled.js';
import { Neighbors } from './neighbors.js';
import type { AppliedNetwork, NetworkHost } from './network-host.js';
import { networkSetup, type OwnPlace, possibleNeighbors } from './setup.js';
import { TunnelProbes } from './tunnel-probes.js';

/** What the controller has signed. */
export interface NetworkOrder {
  readonly clusterId: string;
  readonly plan: NetworkPlan;
  readonly list: EnrolledNodes;
}

export interface NodeNetworkDeps {
  /** Undefined: this agent can't change the host's network. */
  readonly host: Pick<NetworkHost, keyof NetworkHost> | undefined;
  readonly logger: Logger;
  /** Undefined: the host stays as it is. */
  order(): NetworkOrder | undefined;
  own(): OwnPlace & Pick<NetworkState, 'privateHost' | 'isTranslated'>;
  /** The names of the nodes whose agents should answer. */
  living(): ReadonlySet<string>;
  /** Whether this node answers at that address. */
  answers(name: string, privateHost: string): Promise<boolean>;
  /** `report` may return something else. */
  changed(): void;
}

/** In milliseconds. */
const [soonMs, retryMs, routineMs, longestRetryMs] = [500, 3000, 15_000, 300_000];
const reportedFailures = 10;

/** Keeps this host's tunnel and its ways to its neighbors as the controller's list says, and measures them. */
export class NodeNetwork {
  readonly #deps: NodeNetworkDeps;
  readonly #neighbors: Neighbors;
  readonly #probes: TunnelProbes;
  /** Probes and questions to neighbors can take seconds, for which a new list must not wait. */
  readonly #applying = new SerialQueue();
  #applied: AppliedNetwork | undefined;
  #isActive = false;
  #problem = '';
  /** When the problem began, by `performance.now()`. */
  #failingSince = 0;
  #reported = '';
  #timer: NodeJS.Timeout | undefined;
  #round: Promise<void> | undefined;
  #isQueued = false;
  #isRunning = false;

  constructor(deps: NodeNetworkDeps) {
    this.#deps = deps;
    this.#neighbors = new Neighbors(deps.answers);
    const greeted = async () => (await deps.host?.greeted()) ?? new Set<string>();
    this.#probes = new TunnelProbes({ port: tunnelProbePort, greeted });
  }

  /** Why the plan isn't in force; empty: it is. */
  get problem(): string {
    return this.#problem;
  }

  async start(): Promise<void> {
    this.#applied = await this.#deps.host?.load();
    this.#neighbors.verified = new Set(this.#applied?.neighbors);
    this.#isRunning = true;
    this.update();
  }

  /** The host keeps its network. It doesn't wait for a package, whose installation ends with the converger. */
  async stop(): Promise<void> {
    this.#isRunning = false;
    clearTimeout(this.#timer);
    await this.#probes.use(undefined);
  }

  /** Call this when the list or this host's address has changed. */
  update(): void {
    void this.#apply().then(() => this.#schedule(soonMs));
  }

  report(): NetworkState {
    const { host, own, order } = this.#deps;
    const isOwn = this.#applied?.clusterId === order()?.clusterId || order() === undefined;
    const { phase = 'off', serial = 0 } = (isOwn && this.#applied) || {};
    const { privateHost = '', isTranslated = false } = host ? own() : {};
    const results = [...this.#probes.results];
    const failures = results.flatMap(([node, cause]) => (cause === 'reached' ? [] : { node, cause }));
    return {
      phase,
      serial,
      key: host?.publicKey ?? '',
      implementation: host?.implementation ?? '',
      privateHost,
      isTranslated,
      reached: results.length - failures.length,
      failures: failures.slice(0, reportedFailures),
      problem: this.#problem,
    };
  }

  #apply(): Promise<void> {
    if (this.#isQueued) return this.#applying.idle();
    this.#isQueued = true;
    return this.#applying.run(async () => {
      this.#isQueued = false;
      if (!this.#isRunning) return;
      const problem = await this.#converge().then(() => '', problemOf);
      if (problem !== '' && problem !== this.#problem)
        this.#deps.logger.error({ reason: problem }, 'setting up the network between nodes failed; retrying');
      if (this.#problem === '') this.#failingSince = performance.now();
      this.#problem = problem;
      this.#publish();
    });
  }

  async #converge(): Promise<void> {
    const { host, logger } = this.#deps;
    const [order, own] = [this.#deps.order(), this.#deps.own()];
    if (order === undefined || isIP(own.host) === 0) return;
    const { clusterId, plan, list } = order;
    const before = this.#applied?.clusterId === clusterId ? this.#applied : undefined;
    if (plan.serial < (before?.serial ?? 0)) return;
    const { verified } = this.#neighbors;
    const setup = networkSetup(plan, list, own, verified);
    const state = { clusterId, phase: plan.phase, serial: plan.serial, neighbors: [...verified] };
    this.#isActive = setup !== undefined;
    if (setup === undefined) await host?.remove();
    else if (host === undefined)
      throw new Error('its agent needs systemd, and the right to change the network (CAP_NET_ADMIN)');
    else
      await host.apply(setup, state).catch(async (error: unknown) => {
        // A trial that can't begin must not cost a host behind NAT the ways to its own address and its neighbors.
        const isFirst = plan.phase === 'trial' && (before?.phase ?? 'off') === 'off';
        const plain = isFirst && networkSetup({ ...plan, phase: 'off' }, list, own, verified);
        if (plain) await host.apply(plain, { ...state, phase: 'off', serial: before?.serial ?? 0 });
        throw error;
      });
    if (plan.phase !== (before?.phase ?? 'off'))
      logger.info({ phase: plan.phase }, 'the tunnel is in a new phase');
    this.#applied = state;
    await this.#probes.use(plan.phase === 'off' ? undefined : setup);
  }

  #schedule(ms: number): void {
    if (!this.#isRunning || this.#round !== undefined || !(this.#isActive || this.#problem)) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#round = this.#measure().then((next) => {
        this.#round = undefined;
        this.#schedule(next);
      });
    }, ms).unref();
  }

  /** Resolves with the time until the next round. */
  async #measure(): Promise<number> {
    const { order, own, living } = this.#deps;
    const current = order();
    if (current === undefined) return routineMs;
    const alive = living();
    const [hasNewNeighbor] = await Promise.all([
      this.#neighbors.look(possibleNeighbors(current.plan, current.list, own()), performance.now()),
      this.#probes.round((name) => alive.has(name)),
    ]);
    await this.#apply();
    if (hasNewNeighbor || order()?.list !== current.list) return soonMs;
    // A trial can fail for months, and each attempt to install its packages holds up those of services.
    const lastedMs =
      this.#problem && current.plan.phase === 'trial' ? performance.now() - this.#failingSince : 0;
    const againMs = Math.min(longestRetryMs, Math.max(retryMs, lastedMs / 2));
    const wanted = this.#problem || this.report().failures?.length ? againMs : routineMs;
    return Math.max(soonMs, Math.min(wanted, this.#neighbors.dueAt - performance.now()));
  }

  #publish(): void {
    const text = JSON.stringify(this.report());
    if (text === this.#reported) return;
    this.#reported = text;
    this.#deps.changed();
  }
}

function problemOf(thrown: unknown): string {
  const last = thrown instanceof StepError ? thrown.output.trim().split('\n').slice(-3).join(' ') : '';
  return [messageOf(thrown), last].filter(Boolean).join(': ');
}
