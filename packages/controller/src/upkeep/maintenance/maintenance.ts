import { hostname } from 'node:os';
import {
  extraTimeOf,
  type GatePolicy,
  type Logger,
  type MaintenanceRunView,
  type Notice,
  nodeRanks,
  rolloutSettings,
  type SerialQueue,
  ShoalError,
  type Spec,
} from '@shoal/common';
import type { Roster } from '../../base/roster/roster.js';
import { keys } from '../../base/store/keys.js';
import { isRestored } from '../../base/store/restored.js';
import type { Store } from '../../base/store/store.js';
import type { DrainRequests } from '../../fleet/nodes/drain-requests.js';
import { gateOf, observationMs, type Strictness } from '../../fleet/nodes/gate.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import { waitHint } from '../../fleet/rollout/requests.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import { hasFailed, type RolloutState } from '../../fleet/rollout/state.js';
import { WorkScheduler } from '../../fleet/rollout/work-scheduler.js';
import type { AuditRecord } from '../../records/audit/audit.js';
import type { Manifests } from '../../records/manifests/manifests.js';
import { type AskBalancers, BalancerGate } from './balancer-gate.js';
import type { MaintenanceKind, MaintenanceRequest } from './kind.js';
import { abort, abortNow, advance, beginRun, resume } from './machine.js';
import { type RunEvent, runEvents, runNotices } from './messages.js';
import { blocks, holdsUp, type Work } from './rollout-conflicts.js';
import { type MaintenanceSnapshot, type Run, reportOf, runView, type SeenNode, stageOf } from './run.js';
import { readNewestRun, readRun, storeRun } from './runs.js';
import { TaskSender, type TaskSenderDeps } from './task-sender.js';

/** How often a run is checked if nothing happens, ms. */
const idleCheckMs = 1000;
/** A run that was interrupted for longer isn't continued, ms: nobody expects hosts to reboot any more. */
const staleMs = 3_600_000;

export interface MaintenanceDeps extends TaskSenderDeps {
  readonly store: Store;
  /** Undefined with the embedded store. */
  readonly roster?: Pick<Roster, 'members'> | undefined;
  readonly nodes: Nodes;
  readonly drains: Pick<DrainRequests, 'add' | 'forMaintenance'>;
  readonly rollouts: Pick<Rollouts, 'running' | 'current' | 'versions'>;
  readonly manifests: Pick<Manifests, 'spec'>;
  /** Shared with rollouts, so that the two never start at the same time. */
  readonly queue: SerialQueue;
  readonly strictness: Strictness;
  readonly askBalancers: AskBalancers;
  readonly logger: Logger;
  readonly now: () => number;
}

/**
 * Drives work on one host after another: observes the nodes, lets the machine decide, stores the result, and
 * only then drains nodes and sends tasks. After a restart it continues from the store.
 */
export class Maintenance {
  readonly #deps: MaintenanceDeps;
  readonly #kinds = new Map<string, MaintenanceKind>();
  readonly #sender: TaskSender;
  readonly #balancers: BalancerGate;
  readonly #scheduler: WorkScheduler;
  readonly #listeners: ((event: RunEvent) => void)[] = [];
  #run: Run | undefined;
  #staleId: number | undefined;

  constructor(deps: MaintenanceDeps) {
    this.#deps = deps;
    this.#sender = new TaskSender(deps, (batch) => this.#gate(batch));
    this.#balancers = new BalancerGate(deps.askBalancers, deps.now);
    this.#scheduler = new WorkScheduler(() => deps.queue.run(() => this.#turn()));
  }

  /** Continues the stored run. Call this before agents can connect, so that its nodes stay drained. */
  async open(): Promise<void> {
    const { store, nodes, now } = this.#deps;
    nodes.onChange((name) => {
      if (this.#run?.endedAt === null) this.#scheduler.now();
      else this.#send(name);
    });
    nodes.holds.onReleased(() => {
      // The time of a pause doesn't count against the nodes.
      if (this.#run?.endedAt === null) this.#use(resume(this.#run));
    });
    const stored = await readNewestRun(store);
    if (stored === undefined) return;
    const run = resume(stored.run);
    if (run.endedAt === null && (await isRestored(store, keys.maintenanceRun(run.id)))) {
      // The hosts that were drained at the time of the backup may have been serving again for days.
      this.#run = run;
      return this.#put(abortNow({ ...run, drains: false }, 'The controller was restored', now()));
    }
    if (now() - stored.at > run.timeoutMs + staleMs) this.#staleId = run.id;
    this.#use(run);
  }

  async stop(): Promise<void> {
    this.#scheduler.stop();
    await this.#deps.queue.idle();
  }

  /** Adds a kind of maintenance. A stored run waits for its kind. */
  register(kind: MaintenanceKind): void {
    this.#kinds.set(kind.name, kind);
  }

  /** Called when a run starts or ends, and with each node's result. Listeners must not throw. */
  onEvent(listener: (event: RunEvent) => void): void {
    this.#listeners.push(listener);
  }

  /** The newest run; null if there is none. */
  view(): MaintenanceRunView | null {
    return this.#run === undefined ? null : this.#view(this.#run);
  }

  /**
   * A run by its number. Default: like `view`.
   * @throws ShoalError `not_found`
   */
  async get(id?: number): Promise<MaintenanceRunView | null> {
    if (id === undefined || id === this.#run?.id) return this.view();
    return this.#view(await readRun(this.#deps.store, id));
  }

  notices(): Notice[] {
    const run = this.#run;
    return run === undefined ? [] : runNotices(run, this.#kinds.get(run.kind)?.command, this.#deps.now());
  }

  /** @throws ShoalError `conflict` while a run is in progress */
  checkNoRun(): void {
    if (this.#run?.endedAt !== null) return;
    const { title, by } = this.#run;
    throw new ShoalError(
      'maintenance-in-progress',
      `Maintenance is in progress: ${title}, started by ${by}`,
      {
        hint: 'Wait for it (shoal maintenance show --follow), or stop it (shoal maintenance abort).',
      },
    );
  }

  /** @throws ShoalError `conflict` if the rollout can't change nodes beside the run in progress */
  checkRollout(state: RolloutState): void {
    if (this.#run !== undefined && holdsUp(this.#run, state, this.#spec)) this.checkNoRun();
  }

  /** The rollout that this work has to wait for. */
  blockingRollout(work: Work): RolloutState | undefined {
    return this.#deps.rollouts.running.find((state) => blocks(state, work, this.#spec));
  }

  /** @throws ShoalError `conflict` during a run or a rollout that is in the way, `failed_precondition` during a hold */
  checkIdle(work: Work): void {
    this.checkNoRun();
    this.#deps.nodes.holds.check('maintenance.start');
    const busy = this.blockingRollout(work);
    if (busy === undefined) return;
    const message = `Maintenance can't start while revision ${busy.revision} is being rolled out`;
    throw new ShoalError('maintenance-blocked', message, { hint: waitHint(busy) });
  }

  /**
   * The run that `start` would begin with.
   * @throws ShoalError `not_found` for an unknown node
   */
  async plan(request: MaintenanceRequest): Promise<MaintenanceRunView> {
    return this.#view(this.#begin(request, ''));
  }

  /** @throws ShoalError like `plan` and `checkIdle` */
  start(request: MaintenanceRequest, actor: AuditRecord['actor']): Promise<MaintenanceRunView> {
    return this.#deps.queue.run(async () => {
      this.checkIdle(request);
      const run = this.#begin(request, actor.name);
      await this.#put(run);
      return this.#view(run);
    });
  }

  /**
   * Stops the run. `now`: without waiting for the nodes in progress. `check` may refuse.
   * @throws ShoalError `failed_precondition` if none is in progress
   */
  abort(
    { now = false, by = 'the controller' }: { now?: boolean; by?: string },
    check?: (run: MaintenanceRunView) => void,
  ): Promise<MaintenanceRunView> {
    return this.#deps.queue.run(async () => {
      if (this.#run?.endedAt !== null)
        throw new ShoalError('maintenance-none', 'No maintenance is in progress');
      check?.(this.#view(this.#run));
      const cause = `Aborted by ${by}`;
      const run = now ? abortNow(this.#run, cause, this.#deps.now()) : abort(this.#run, cause);
      await this.#put(run);
      return this.#view(run);
    });
  }

  /** How long the spec asks to watch each node's traffic, ms; 0 by default. Time limits must be longer. */
  get requiredGateMs(): number {
    const policy = this.#spec?.rollout;
    return policy?.gate?.observe === undefined ? 0 : observationMs(policy);
  }

  get #spec(): Spec | undefined {
    return this.#deps.manifests.spec(this.#deps.rollouts.versions.lastSuccess);
  }

  #gate(batch: number): GatePolicy {
    const service = this.#run?.params['service'];
    return gateOf(rolloutSettings(this.#spec, service ? [service] : []), this.#deps.strictness, batch);
  }

  #view(run: Run): MaintenanceRunView {
    return runView(run, (name) => this.#deps.nodes.measured(name)?.tasks);
  }

  /** Nodes come in the order of a rollout, and the controller's own host comes last, or the service's primary. */
  #begin(request: MaintenanceRequest, by: string): Run {
    const { nodes } = this.#deps;
    const kind = this.#kinds.get(request.kind);
    if (kind === undefined) throw new ShoalError('internal', `Unknown kind of maintenance: ${request.kind}`);
    for (const name of request.nodes ?? []) nodes.view(name);
    const snapshot = this.#look(kind);
    const ranks = nodeRanks(this.#spec ?? { services: {} }, nodes.places());
    const own = hostname();
    const rank = (name: string): number => {
      const view = snapshot.nodes.get(name)?.view;
      const isPrimary = view?.services.some(
        (one) => one.primary && one.service === request.params['service'],
      );
      if (isPrimary) return Number.MAX_SAFE_INTEGER;
      return (ranks.get(name) ?? 0) + (view?.facts['hostname'] === own ? ranks.size : 0);
    };
    const timeoutMs = Math.max(request.timeoutMs, 2 * this.requiredGateMs);
    return beginRun({ ...request, timeoutMs, id: (this.#run?.id ?? 0) + 1, by }, snapshot, rank);
  }

  #look(kind: MaintenanceKind): MaintenanceSnapshot {
    const { nodes, now } = this.#deps;
    const controllers = this.#deps.roster?.members() ?? [];
    const seen = new Map<string, SeenNode>();
    for (const view of nodes.views()) {
      const { name } = view;
      seen.set(name, {
        view,
        presence: nodes.presence(name) ?? 'offline',
        tasks: nodes.measured(name)?.tasks,
      });
    }
    return {
      at: now(),
      elapsed: performance.now(),
      nodes: seen,
      kind,
      controllers,
      refused: this.#deps.rollouts.current.filter(hasFailed).flatMap(({ migrated = [] }) => migrated),
      definitions: (name) => nodes.definitions(name),
      extraTimeMs: (name) => extraTimeOf(nodes.definitions(name)) + (nodes.measured(name)?.extraTimeMs ?? 0),
      trafficProblem: (run, node) => this.#balancers.problem(run, node),
    };
  }

  /** Returns the time spent on deciding, ms. */
  async #turn(): Promise<number> {
    const run = this.#run;
    if (run === undefined) return 0;
    if (run.endedAt === null) this.#scheduler.in(idleCheckMs);
    try {
      const begunAt = performance.now();
      const next = this.#next(run);
      const lookedMs = performance.now() - begunAt;
      if (next !== run) await this.#put(next);
      for (const { node } of this.#deps.nodes.sessions()) this.#send(node);
      return lookedMs;
    } catch (error) {
      this.#deps.logger.error({ err: error }, 'maintenance not advanced; trying again');
      return 0;
    }
  }

  #next(run: Run): Run {
    const { nodes, now } = this.#deps;
    if (run.endedAt !== null || nodes.holds.isPaused) return run;
    if (run.id === this.#staleId) return abortNow(run, 'The controller was down for over an hour', now());
    // The run may be an outdated one from a copy of the data directory.
    if (nodes.holds.isHeld) return abortNow(run, 'The controller was put on hold', now());
    const kind = this.#kinds.get(run.kind);
    if (kind === undefined) return run;
    for (const node of run.nodes)
      if (
        node.status === 'checking' &&
        reportOf(run, node, nodes.measured(node.node)?.tasks)?.state === 'done'
      )
        this.#balancers.check(run, node, this.#gate(2));
    return advance(run, { ...this.#look(kind), rollingOut: this.blockingRollout(run)?.revision });
  }

  #send(node: string): void {
    if (!this.#deps.nodes.holds.isHeld) this.#sender.send(node, this.#run);
  }

  async #put(run: Run): Promise<void> {
    const { store, drains, nodes, logger, now } = this.#deps;
    const before = this.#run?.id === run.id ? this.#run : undefined;
    for (const [index, { node, staysDrained }] of run.nodes.entries()) {
      if (!staysDrained || before?.nodes[index]?.staysDrained || !nodes.has(node)) continue;
      // From now on it is an ordinary drain, which an operator ends.
      await drains.add(node, undefined, { by: run.kind, at: now() });
      nodes.drainChanged(node);
    }
    await storeRun(store, run, now(), before);
    this.#balancers.follow(run, (name) => (nodes.has(name) ? nodes.desiredServices(name) : []));
    this.#use(run);
    for (const event of runEvents(before, run)) {
      logger[event.severity === 'info' ? 'info' : 'warn']({ maintenance: run.id }, event.text);
      for (const listener of this.#listeners) listener(event);
    }
  }

  #use(run: Run): void {
    const { drains, nodes } = this.#deps;
    this.#run = run;
    const drained = run.nodes.filter(({ status }) => run.drains && status === 'working');
    for (const name of drains.forMaintenance(drained.map(({ node }) => node))) nodes.drainChanged(name);
    for (const node of run.nodes)
      nodes.setUpgrading(
        node.node,
        run.kind === 'upgrade' && run.endedAt === null && stageOf(node) !== undefined,
      );
    this.#scheduler.now();
  }
}
