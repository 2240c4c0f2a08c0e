import { hostname } from 'node:os';
import {
  awaitedServices,
  extraTimeOf,
  type GatePolicy,
  getOrAdd,
  type Logger,
  listed,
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
import { isHealthy } from '../../fleet/nodes/report.js';
import { type Claim, longestQueue } from '../../fleet/rollout/overlap.js';
import { waitHint } from '../../fleet/rollout/requests.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import { hasFailed, type RolloutState } from '../../fleet/rollout/state.js';
import { WorkScheduler } from '../../fleet/rollout/work-scheduler.js';
import type { AuditRecord } from '../../records/audit/audit.js';
import { type AskBalancers, BalancerGate } from './balancer-gate.js';
import type { MaintenanceKind, MaintenanceRequest } from './kind.js';
import { abort, abortNow, advance, beginRun, resume } from './machine.js';
import { type RunEvent, runEvents, runNotices } from './messages.js';
import {
  isOpen,
  type MaintenanceSnapshot,
  type Run,
  reportOf,
  runView,
  type SeenNode,
  stageOf,
  type Wait,
} from './run.js';
import { currentAmong, readCurrentRuns, readRun, storeRun } from './runs.js';
import { TaskSender, type TaskSenderDeps } from './task-sender.js';
import { blocksUpgrade, nodeWaits, rolloutWaits, type Work } from './turns.js';

/** How often a run is checked if nothing happens, ms. */
const idleCheckMs = 1000;
/** A run that was interrupted for longer isn't continued, ms: nobody expects hosts to reboot any more. */
const staleMs = 3_600_000;
/** Claimed with a controller's host, as if it were a service: two such hosts could be the quorum of etcd. */
const controllers = 'the controllers';

export interface MaintenanceDeps extends TaskSenderDeps {
  readonly store: Store;
  /** Undefined with the embedded store. */
  readonly roster?: Pick<Roster, 'members'> | undefined;
  readonly nodes: Nodes;
  readonly drains: Pick<DrainRequests, 'add' | 'forMaintenance'>;
  readonly rollouts: Pick<Rollouts, 'running' | 'current' | 'versions'>;
  /** Shared with rollouts, so that the two never start at the same time. */
  readonly queue: SerialQueue;
  readonly strictness: Strictness;
  readonly askBalancers: AskBalancers;
  readonly logger: Logger;
  readonly now: () => number;
}

/**
 * Drives the runs, each of which works on one host after another: observes the nodes, lets the machine decide, stores the
 * result, and only then drains nodes and sends tasks. After a restart it continues from the store.
 */
export class Maintenance {
  readonly #deps: MaintenanceDeps;
  readonly #kinds = new Map<string, MaintenanceKind>();
  readonly #sender: TaskSender;
  readonly #balancers: BalancerGate;
  readonly #scheduler: WorkScheduler;
  readonly #listeners: ((event: RunEvent) => void)[] = [];
  /** See `currentAmong`. */
  #runs: readonly Run[] = [];
  readonly #staleIds = new Set<number>();

  constructor(deps: MaintenanceDeps) {
    this.#deps = deps;
    this.#sender = new TaskSender(deps, (run, batch) => this.#gate(run, batch));
    this.#balancers = new BalancerGate(deps.askBalancers, deps.now);
    this.#scheduler = new WorkScheduler(() => deps.queue.run(() => this.#turn()));
  }

  /** Continues the stored runs. Call this before agents can connect, so that their nodes stay drained. */
  async open(): Promise<void> {
    const { store, nodes, now } = this.#deps;
    nodes.onChange((name) => {
      if (this.#inProgress.length > 0) this.#scheduler.now();
      else this.#send(name);
    });
    nodes.holds.onReleased(() => {
      // The time of a pause doesn't count against the nodes.
      for (const run of this.#inProgress) this.#use(resume(run));
    });
    const stored = await readCurrentRuns(store);
    this.#runs = stored.map(({ run }) => resume(run));
    for (const { run, at } of stored) if (now() - at > run.timeoutMs + staleMs) this.#staleIds.add(run.id);
    for (const run of this.#inProgress) {
      // The hosts that were drained at the time of the backup may have been serving again for days.
      if (await isRestored(store, keys.maintenanceRun(run.id)))
        await this.#put(abortNow({ ...run, drains: false }, 'The controller was restored', now()));
    }
    for (const run of this.#inProgress) this.#use(run);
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

  /** The runs that are in progress, and those that have ended since the newest one started. Oldest first. */
  current(): MaintenanceRunView[] {
    return this.#runs.map((run) => this.#view(run));
  }

  /**
   * A run by its number. Default: the newest in progress, or else the newest; null if there is none.
   * @throws ShoalError `not_found`
   */
  async get(id?: number): Promise<MaintenanceRunView | null> {
    const run =
      id === undefined
        ? (this.#inProgress.at(-1) ?? this.#runs.at(-1))
        : (this.#find(id) ?? (await readRun(this.#deps.store, id)));
    return run === undefined ? null : this.#view(run);
  }

  notices(): Notice[] {
    return this.current().flatMap((run) =>
      runNotices(run, this.#kinds.get(run.kind)?.command, this.#deps.now()),
    );
  }

  /** @throws ShoalError `conflict` while a run is in progress */
  checkNoRun(): void {
    refuseBeside(this.#inProgress[0]);
  }

  /**
   * A second update of a host would continue where a failure has stopped the first one, and both need apt.
   * @throws ShoalError `conflict` if an update or upgrade has yet to finish one of these hosts (default: all)
   */
  checkHostsFree(names: readonly string[] | undefined): void {
    refuseBeside(
      this.#inProgress.find(
        ({ kind, nodes }) =>
          kind !== 'service' && nodes.some((one) => isOpen(one) && (names?.includes(one.node) ?? true)),
      ),
    );
  }

  /**
   * An upgrade restarts the controller before its run begins, so it can't wait for its turn.
   * @throws ShoalError `conflict` during a run or while a rollout changes nodes, `failed_precondition` during a hold
   */
  checkIdle(): void {
    this.checkNoRun();
    this.#deps.nodes.holds.check('maintenance.start');
    const busy = this.#work().rollouts.find(blocksUpgrade);
    if (busy === undefined) return;
    const message = `Maintenance can't start while revision ${busy.revision} is being rolled out`;
    throw new ShoalError('maintenance-blocked', message, { hint: waitHint(busy) });
  }

  /** See `rolloutWaits`. */
  holdsUp(state: RolloutState): string {
    return rolloutWaits(state, this.#work());
  }

  /** What the first node of such a run would have to wait for; undefined: nothing. */
  waitOf({ kind, params, nodes: [node = ''] = [] }: MaintenanceRequest): Wait | undefined {
    const work = this.#work();
    return nodeWaits(
      { id: Number.POSITIVE_INFINITY, kind, params, startedAt: work.at, nodes: [] },
      node,
      work,
    );
  }

  /**
   * The run that `start` would begin with.
   * @throws ShoalError `not_found` for an unknown node
   */
  async plan(request: MaintenanceRequest): Promise<MaintenanceRunView> {
    return this.#view(this.#begin(request, ''));
  }

  /**
   * Starts a run. Its nodes wait for work that overlaps with them.
   * @throws ShoalError like `plan` and `checkHostsFree`; for an upgrade, like `checkIdle`
   */
  start(request: MaintenanceRequest, actor: AuditRecord['actor']): Promise<MaintenanceRunView> {
    return this.#deps.queue.run(async () => {
      if (request.kind === 'upgrade') this.checkIdle();
      else if (request.kind !== 'service') this.checkHostsFree(request.nodes);
      if (this.#inProgress.length >= longestQueue) this.checkNoRun();
      this.#deps.nodes.holds.check('maintenance.start');
      const run = this.#begin(request, actor.name);
      await this.#put(run);
      return this.#view(run);
    });
  }

  /**
   * Stops a run; default: the only one in progress. `now`: without waiting for its nodes in progress.
   * `refusal`: why the caller may not stop a run, which then doesn't count for the default.
   * @throws ShoalError `failed_precondition` if it isn't in progress, or several are
   */
  abort(
    { id, now = false, by = 'the controller' }: { id?: number | undefined; now?: boolean; by?: string },
    refusal: (run: MaintenanceRunView) => ShoalError | undefined = () => undefined,
  ): Promise<MaintenanceRunView> {
    return this.#deps.queue.run(async () => {
      const meant = this.#inProgress.filter((run) => run.id === (id ?? run.id));
      const allowed = meant.filter((run) => refusal(run) === undefined);
      const [chosen] = allowed;
      if (chosen === undefined) throw (meant[0] && refusal(meant[0])) ?? notInProgress(id);
      if (allowed.length > 1) throw ambiguous(allowed);
      const cause = `Aborted by ${by}`;
      const run = now ? abortNow(chosen, cause, this.#deps.now()) : abort(chosen, cause);
      await this.#put(run);
      return this.#view(run);
    });
  }

  /** How long the spec asks to watch each node's traffic, ms; 0 by default. Time limits must be longer. */
  get requiredGateMs(): number {
    const policy = this.#spec?.rollout;
    return policy?.gate?.observe === undefined ? 0 : observationMs(policy);
  }

  get #inProgress(): readonly Run[] {
    return this.#runs.filter(({ endedAt }) => endedAt === null);
  }

  #find(id: number): Run | undefined {
    return this.#runs.find((run) => run.id === id);
  }

  /** A run leaves a service alone while it is being rolled out, so it only meets the versions that have succeeded. */
  get #spec(): Spec | undefined {
    return this.#deps.rollouts.versions.goodContent?.spec;
  }

  #gate({ params: { service } }: Run, batch: number): GatePolicy {
    return gateOf(rolloutSettings(this.#spec, service ? [service] : []), this.#deps.strictness, batch);
  }

  #view(run: Run): MaintenanceRunView {
    const work = this.#work();
    return runView(
      run,
      (name) => this.#deps.nodes.measured(name)?.tasks,
      (name) => nodeWaits(run, name, work),
    );
  }

  #work(): Work {
    const { rollouts, nodes, now } = this.#deps;
    const contents = [rollouts.versions.goodContent ?? []].flat();
    // Many hosts run the same services.
    const claims = new Map<string, Claim>();
    return {
      at: now(),
      runs: this.#inProgress,
      rollouts: rollouts.running.filter(({ queued }) => !queued),
      watched: rollouts.current.filter(({ watch }) => watch?.status === 'watching'),
      claimOf: ({ params: { service } }, node) => {
        const services = service === undefined ? this.#servicesOn(node) : [service];
        return getOrAdd(claims, services.join(), () => ({
          services,
          needs: awaitedServices(services, contents),
        }));
      },
      isDown: (service, node) =>
        (nodes.measured(node)?.services ?? []).some(
          (one) => one.service === service && (one.stopped || !isHealthy({ services: [one] })),
        ),
    };
  }

  #servicesOn(name: string): readonly string[] {
    const { nodes, roster } = this.#deps;
    if (!nodes.has(name)) return [];
    const hasController = roster?.members().some(({ host }) => host === nodes.view(name).facts['hostname']);
    return [...nodes.desiredServices(name), ...(hasController ? [controllers] : [])];
  }

  /** Nodes come in the order of a rollout, and the controller's own host comes last, or the service's primary. */
  #begin(request: MaintenanceRequest, by: string): Run {
    const { nodes } = this.#deps;
    const kind = this.#kinds.get(request.kind);
    if (kind === undefined) throw new ShoalError('internal', `Unknown kind of maintenance: ${request.kind}`);
    for (const name of request.nodes ?? []) nodes.view(name);
    const timeoutMs = Math.max(request.timeoutMs, 2 * this.requiredGateMs);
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
    return beginRun({ ...request, timeoutMs, id: (this.#runs.at(-1)?.id ?? 0) + 1, by }, snapshot, rank);
  }

  #seenNodes(): Map<string, SeenNode> {
    const { nodes } = this.#deps;
    const seen = new Map<string, SeenNode>();
    for (const view of nodes.views()) {
      const { name } = view;
      seen.set(name, {
        view,
        presence: nodes.presence(name) ?? 'offline',
        tasks: nodes.measured(name)?.tasks,
      });
    }
    return seen;
  }

  #look(kind: MaintenanceKind, seen: ReadonlyMap<string, SeenNode> = this.#seenNodes()): MaintenanceSnapshot {
    const { nodes, roster, now } = this.#deps;
    const work = this.#work();
    return {
      at: now(),
      elapsed: performance.now(),
      nodes: seen,
      kind,
      controllers: roster?.members() ?? [],
      waits: (run, node) => nodeWaits(run, node, work),
      refused: this.#deps.rollouts.current.filter(hasFailed).flatMap(({ migrated = [] }) => migrated),
      definitions: (name) => nodes.definitions(name),
      extraTimeMs: (name) => extraTimeOf(nodes.definitions(name)) + (nodes.measured(name)?.extraTimeMs ?? 0),
      trafficProblem: (run, node) => this.#balancers.problem(run, node),
    };
  }

  /** Returns the time spent on deciding, ms. */
  async #turn(): Promise<number> {
    const { nodes, logger } = this.#deps;
    const retry = (err: unknown): void => logger.error({ err }, 'maintenance not advanced; trying again');
    const runs = this.#inProgress;
    let lookedMs = 0;
    let seen: ReadonlyMap<string, SeenNode> | undefined;
    if (runs.length > 0) this.#scheduler.in(idleCheckMs);
    // Each run sees what the older ones have just begun. One run's error must not hold up the others.
    for (const run of runs) {
      try {
        const begunAt = performance.now();
        seen ??= this.#seenNodes();
        const next = this.#next(run, seen);
        lookedMs += performance.now() - begunAt;
        if (next === run) continue;
        seen = undefined;
        await this.#put(next);
      } catch (error) {
        retry(error);
      }
    }
    try {
      for (const { node } of nodes.sessions()) this.#send(node);
    } catch (error) {
      retry(error);
    }
    return lookedMs;
  }

  #next(run: Run, seen: ReadonlyMap<string, SeenNode>): Run {
    const { nodes, now } = this.#deps;
    if (nodes.holds.isPaused) return run;
    if (this.#staleIds.has(run.id)) return abortNow(run, 'The controller was down for over an hour', now());
    // The run may be an outdated one from a copy of the data directory.
    if (nodes.holds.isHeld) return abortNow(run, 'The controller was put on hold', now());
    const kind = this.#kinds.get(run.kind);
    if (kind === undefined) return run;
    for (const node of run.nodes)
      if (
        node.status === 'checking' &&
        reportOf(run, node, nodes.measured(node.node)?.tasks)?.state === 'done'
      )
        this.#balancers.check(run, node, this.#gate(run, 2));
    return advance(run, this.#look(kind, seen));
  }

  #send(node: string): void {
    if (!this.#deps.nodes.holds.isHeld) this.#sender.send(node, this.#inProgress);
  }

  async #put(run: Run): Promise<void> {
    const { store, drains, nodes, logger, now } = this.#deps;
    const before = this.#find(run.id);
    for (const [index, { node, staysDrained }] of run.nodes.entries()) {
      if (!staysDrained || before?.nodes[index]?.staysDrained || !nodes.has(node)) continue;
      // From now on it is an ordinary drain, which an operator ends.
      await drains.add(node, undefined, { by: run.kind, at: now() });
      nodes.drainChanged(node);
    }
    await storeRun(store, run, now(), before);
    this.#use(run);
    this.#balancers.follow(this.#inProgress, (name) => (nodes.has(name) ? nodes.desiredServices(name) : []));
    for (const event of runEvents(before, run)) {
      logger[event.severity === 'info' ? 'info' : 'warn']({ maintenance: run.id }, event.text);
      for (const listener of this.#listeners) listener(event);
    }
  }

  #use(run: Run): void {
    const { drains, nodes } = this.#deps;
    const all = [...this.#runs.filter(({ id }) => id !== run.id), run];
    this.#runs = currentAmong(all.sort((a, b) => a.id - b.id));
    const drained = this.#inProgress
      .flatMap((one) => (one.drains ? one.nodes : []))
      .filter(({ status }) => status === 'working');
    for (const name of drains.forMaintenance(drained.map(({ node }) => node))) nodes.drainChanged(name);
    if (run.kind === 'upgrade')
      for (const node of run.nodes) nodes.setUpgrading(node.node, stageOf(node) !== undefined);
    this.#scheduler.now();
  }
}

function refuseBeside(run: Run | undefined): void {
  if (run === undefined) return;
  const { id, title, by } = run;
  throw new ShoalError('maintenance-in-progress', `Maintenance is in progress: ${title}, started by ${by}`, {
    hint: `Wait for it (shoal maintenance show --run ${id} --follow), or stop it (shoal maintenance abort --run ${id}).`,
  });
}

function notInProgress(id: number | undefined): ShoalError {
  const message =
    id === undefined ? 'No maintenance is in progress' : `Maintenance run ${id} isn't in progress`;
  return new ShoalError('maintenance-none', message);
}

function ambiguous(runs: readonly Run[]): ShoalError {
  const names = runs.map(({ id, title }) => `${id} (${title})`);
  return new ShoalError(
    'maintenance-ambiguous',
    `Several maintenance runs are in progress: ${listed(names, 10)}`,
    {
      hint: 'Name one with --run.',
    },
  );
}
