import {
  failureText,
  type GatePolicy,
  gateRules,
  judge,
  listed,
  quorumOf,
  type TrafficWindow,
} from '@shoal/common';
import { handOverRefusal } from '../../converge/attempt/hand-over.js';
import type { Converger } from '../../converge/converger.js';
import { drainProgress } from '../../converge/drain/progress.js';
import type { RenderedDrain } from '../../converge/model/rendered.js';
import type { ServiceInForce } from '../../converge/model/state.js';
import type { Clock } from '../../host/clock.js';
import { runCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import type { Traffic } from '../../observe/traffic/traffic.js';
import type { TrafficReader } from '../../observe/traffic/window.js';
import type { TaskContext } from './task-handler.js';

const lookMs = 250;
/** The period before a task with which traffic is compared, ms. */
const beforeMs = 60_000;
/** How long a drained primary gets to switch over by itself, ms. */
const switchoverMs = 30_000;
/** How long load balancers get to stop using the host, ms. */
const balancersMs = 60_000;
/** For services whose blueprint doesn't define a drain. */
const usualDrain: RenderedDrain = { on: 'restart', quietMs: 2000, settleMs: 3000, timeoutMs: 30_000 };

/** Traffic by service. */
export type Baseline = Readonly<Record<string, TrafficWindow | undefined>>;

/** With the setting `service`, a task is only about that one. */
type Waiting = Pick<TaskContext, 'signal' | 'progress'> & Partial<Pick<TaskContext, 'params'>>;

export interface ServiceCheckDeps {
  readonly converger: Pick<Converger, 'inForce' | 'report' | 'openRequests' | 'awaitedBalancers'>;
  readonly traffic: Pick<TrafficReader, 'window' | 'lastSeen'> & Partial<Pick<Traffic, 'expectRoutes'>>;
  readonly clock: Clock;
}

/** Watches all services of the host before and after a task. Waiting throws when the task is aborted. */
export class ServiceChecks {
  readonly #deps: ServiceCheckDeps;

  constructor(deps: ServiceCheckDeps) {
    this.#deps = deps;
  }

  /** The recent traffic of the services that the task is about. Other tasks may be changing the rest. */
  baseline({ params }: Pick<Waiting, 'params'> = {}): Baseline {
    const { converger, traffic, clock } = this.#deps;
    const now = clock.now();
    const services = converger
      .inForce()
      .services.filter(({ name }) => name === (params?.['service'] ?? name));
    return Object.fromEntries(services.map(({ name }) => [name, traffic.window(name, now - beforeMs, now)]));
  }

  /** Waits until requests have stopped. Returns the services that still get some at their time limit. */
  silence(task: Waiting): Promise<string[]> {
    const { converger, traffic, clock } = this.#deps;
    task.progress('draining');
    return this.#until(task, (elapsedMs) => {
      const states = converger.inForce().services.map(({ name, drain = usualDrain }) => {
        const seen = traffic.lastSeen(name);
        const sinceRequestMs = seen === undefined ? undefined : clock.now() - seen;
        return { name, state: drainProgress(drain, { elapsedMs, sinceRequestMs }) };
      });
      if (states.some(({ state }) => state === 'waiting')) return undefined;
      return states.filter(({ state }) => state === 'timeout').map(({ name }) => name);
    });
  }

  /** Then waits until the load balancers have confirmed that. Returns those that haven't at the time limit. */
  async balancers({ signal, progress }: Waiting): Promise<string | undefined> {
    const { converger, clock } = this.#deps;
    const end = clock.elapsed() + balancersMs;
    for (;;) {
      const texts = this.#pooled().map(async (name) =>
        (await converger.awaitedBalancers(name)).map((text) => `${name}: ${text}`),
      );
      const awaited = listed((await Promise.all(texts)).flat(), 3, '; ');
      signal.throwIfAborted();
      if (awaited === '' || clock.elapsed() >= end) return awaited || undefined;
      progress(`draining ${awaited}`);
      await clock.sleep(4 * lookMs, signal);
    }
  }

  /** A blueprint without time to settle expects no load balancer to follow. */
  #pooled(): string[] {
    const { services, stopped = [] } = this.#deps.converger.inForce();
    return services.flatMap(({ name, drain }) =>
      drain?.settleMs === 0 || stopped.includes(name) ? [] : name,
    );
  }

  /** Then waits for the requests that are still open, up to their time limits. */
  async finishRequests({ signal, progress }: Waiting): Promise<void> {
    const { converger, clock } = this.#deps;
    let names = this.#pooled();
    for (;;) {
      const states = await Promise.all(
        names.map(async (name) => ({ name, ...(await converger.openRequests(name)) })),
      );
      signal.throwIfAborted();
      const busy = states.filter(({ awaited }) => awaited !== '');
      if (busy[0] === undefined) return;
      progress(`draining: ${busy[0].name} has ${busy[0].awaited}`);
      names = busy.map(({ name }) => name);
      await clock.sleep(4 * lookMs, signal);
    }
  }

  /** Lets each service hand over, as before its own restart. Returns the first refusal that counts. */
  async handOver(task: Waiting, allowsDowntime: boolean): Promise<string | undefined> {
    const { converger } = this.#deps;
    for (const { name, drain } of this.#concerned(task)) {
      if (drain?.handOver === undefined) continue;
      task.progress(`${name} is handing over`);
      const isPrimary = () =>
        converger
          .report()
          .services?.some(({ service, primarySinceMs }) => service === name && primarySinceMs);
      await this.#until(task, (ms) => !isPrimary() || ms >= switchoverMs || undefined);
      const refusal = await handOverRefusal(drain.handOver, 'restart', (command, options) =>
        runCommand(command, { ...options, signal: task.signal }),
      );
      if (refusal !== undefined && (!allowsDowntime || this.#hasQuorumToLose(name)))
        return `${name}: ${refusal.message}`;
    }
    return undefined;
  }

  /** Such a service knows best whether it would keep it, and downtime never lifts a quorum. */
  #hasQuorumToLose(service: string): boolean {
    const definition = this.#deps.converger.inForce().manifest?.services.find(({ name }) => name === service);
    return (
      definition !== undefined && quorumOf(definition) !== undefined && (definition.peers?.length ?? 0) > 2
    );
  }

  /** Waits until all services are healthy. The controller limits the time. */
  async health(task: Waiting): Promise<void> {
    await this.#until(task, () => {
      const missing = this.#missing(task);
      if (missing === undefined) return true;
      task.progress(`waiting for ${missing}`);
      return undefined;
    });
  }

  /**
   * Watches the traffic, and returns its figures. `wasDrained`: load balancers need time to use the node again.
   * @throws StepError if it is worse than before
   */
  compare(before: Baseline, gate: GatePolicy, wasDrained: boolean, task: Waiting): Promise<string> {
    const { traffic, clock } = this.#deps;
    const concerned = this.#concerned(task);
    const outerWaits = concerned.map(({ drain }) => drain?.outerMs ?? 0);
    const rules = gateRules(gate, true);
    const leastMs = rules.observeMs + (wasDrained ? Math.max(usualDrain.settleMs, ...outerWaits) : 0);
    if (task.params?.['service'] !== undefined && concerned.length === 0) return Promise.resolve('');
    for (const [name, usual] of Object.entries(before)) if (usual) traffic.expectRoutes?.(name, usual);
    task.progress('watching health and traffic');
    return this.#until(task, (ms) => {
      const now = clock.now();
      const results = Object.entries(before).flatMap(([name, usual]) => {
        const after = traffic.window(name, now - ms, now);
        if (after === undefined || rules.observeMs === 0) return [];
        const judgment = judge(usual, { ...after, ms }, rules);
        if (judgment.verdict === 'fail')
          throw new StepError(`${name}: ${failureText(judgment.failure, 'maintenance')}`);
        const figures =
          after.requests === 0 ? 'no requests' : `${after.errors} of ${after.requests} requests failed`;
        return [judgment.verdict === 'pass' ? `${name}: ${figures}` : undefined];
      });
      return ms < leastMs || results.includes(undefined) ? undefined : results.join('; ');
    });
  }

  /** The services that should work, and that the task is about. */
  #concerned({ params }: Waiting): readonly ServiceInForce[] {
    const { services, stopped = [], kept } = this.#deps.converger.inForce();
    const idle = params?.['service'] === undefined ? [...stopped, ...(kept?.refused ?? [])] : stopped;
    return services.filter(({ name }) => name === (params?.['service'] ?? name) && !idle.includes(name));
  }

  #missing(task: Waiting): string | undefined {
    const { converger } = this.#deps;
    const { services: statuses = [] } = converger.report();
    for (const { name, health, supervised } of this.#concerned(task)) {
      const status = statuses.find(({ service }) => service === name);
      if (supervised && status?.process !== 'running') return `${name} to start`;
      if (health !== null && status?.health !== 'healthy') return `${name} to become healthy`;
    }
    return undefined;
  }

  async #until<T>({ signal }: Waiting, look: (elapsedMs: number) => T | undefined): Promise<T> {
    const { clock } = this.#deps;
    const begun = clock.elapsed();
    for (;;) {
      signal.throwIfAborted();
      const found = look(clock.elapsed() - begun);
      if (found !== undefined) return found;
      await clock.sleep(lookMs, signal);
    }
  }
}
