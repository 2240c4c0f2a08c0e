import {
  createNotice,
  type Logger,
  listed,
  type NodeView,
  type Notice,
  poolsAmong,
  serviceGraph,
} from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { RolloutState } from '../../fleet/rollout/state.js';
import type { Manifests } from '../../records/manifests/manifests.js';
import type { Maintenance } from '../maintenance/maintenance.js';
import { concerns } from '../maintenance/rollout-conflicts.js';
import { controlRequest } from '../service-control/service-control.js';
import { pauseAfter, planRestarts, type RestartPlan } from './plan-restarts.js';

/** Time between two looks, ms. A restart can stay pending for weeks, and each look reads all nodes. */
const lookMs = 2000;
const lookMsPerNode = 3;
/** The least time between two runs, in which specs can be applied, ms. */
const leastGapMs = 3000;

export interface PendingRestartsDeps {
  readonly maintenance: Pick<Maintenance, 'blockingRollout' | 'start' | 'view'>;
  readonly nodes: Nodes;
  readonly rollouts: Pick<Rollouts, 'versions' | 'current'>;
  readonly manifests: Pick<Manifests, 'spec' | 'content'>;
  readonly isPaused: () => boolean;
  readonly logger: Logger;
  readonly now: () => number;
}

/** Reports the restarts that updates of the hosts require, and starts the safe ones: a run for each node and service. */
export class PendingRestarts {
  readonly #deps: PendingRestartsDeps;
  /** The nodes that report any. */
  readonly #outdated = new Set<string>();
  #timer: NodeJS.Timeout | undefined;
  #work: Promise<void> = Promise.resolve();

  constructor(deps: PendingRestartsDeps) {
    this.#deps = deps;
  }

  start(): void {
    const { nodes } = this.#deps;
    nodes.onChange((name) => {
      if (nodes.measured(name)?.services.some((one) => one.pendingRestart)) this.#outdated.add(name);
      else this.#outdated.delete(name);
    });
    this.#schedule();
  }

  #schedule(): void {
    const { nodes, logger } = this.#deps;
    const waitMs = Math.max(lookMs, lookMsPerNode * nodes.sessions().length);
    this.#timer = setTimeout(() => {
      this.#work = this.startNext()
        .catch((err: unknown) => logger.warn({ err }, 'pending restart not started'))
        .then(() => this.#timer && this.#schedule());
    }, waitMs).unref();
  }

  async stop(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    await this.#work;
  }

  /** Starts the next restart, if one is due. @throws ShoalError like `Maintenance.start` */
  async startNext(): Promise<void> {
    const { maintenance, isPaused, now } = this.#deps;
    if (this.#outdated.size === 0 || isPaused()) return;
    const { endedAt = 0 } = maintenance.view() ?? {};
    if (endedAt === null) return;
    const plan = (await this.#plans()).find(
      (one) => one.obstacle === undefined && !this.#awaitedRollout(one),
    );
    if (plan === undefined || now() - endedAt < Math.max(leastGapMs, plan.gapMs)) return;
    const request = controlRequest(plan.service, plan.command, [plan.next]);
    await maintenance.start(
      {
        ...request,
        title: `${request.title} after an update`,
        params: { ...request.params, automatic: 'true' },
      },
      { name: 'the controller', door: 'controller' },
    );
  }

  #awaitedRollout({ service, command }: RestartPlan): RolloutState | undefined {
    const { maintenance, rollouts, manifests } = this.#deps;
    const spec = manifests.spec(rollouts.versions.lastSuccess);
    // A run would block the rollback of a change that is still watched.
    const watched = rollouts.current.find(
      (one) => one.watch?.status === 'watching' && concerns(one, service, spec),
    );
    return maintenance.blockingRollout(controlRequest(service, command, [])) ?? watched;
  }

  async notices(): Promise<Notice[]> {
    const run = this.#deps.maintenance.view();
    const changing = run?.endedAt === null && run.params['automatic'] && run.params['service'];
    // Its own restart makes a service drained and unhealthy for a moment.
    return (await this.#plans()).map((plan) =>
      noticeOf(
        plan.service === changing ? { ...plan, obstacle: undefined } : plan,
        this.#awaitedRollout(plan),
      ),
    );
  }

  /** For a caller who only sees these nodes. An obstacle may name others. */
  async scopedNotices(visible: readonly NodeView[]): Promise<Notice[]> {
    return (await this.#plans()).flatMap((plan) => {
      const nodes = visible.flatMap(({ name, connected, services }) =>
        connected && services.some((one) => one.service === plan.service && one.pendingRestart) ? name : [],
      );
      const obstacle = plan.obstacle && "that isn't safe now, or is turned off";
      return nodes.length === 0 ? [] : noticeOf({ ...plan, nodes, obstacle }, this.#awaitedRollout(plan));
    });
  }

  async #plans(): Promise<RestartPlan[]> {
    const { nodes, rollouts, manifests, maintenance, now } = this.#deps;
    if (this.#outdated.size === 0 || rollouts.versions.lastSuccess === 0) return [];
    const { spec, blueprints } = await manifests.content(rollouts.versions.lastSuccess);
    const pause = pauseAfter(maintenance.view(), now());
    return planRestarts({
      nodes: nodes.views(),
      spec,
      pools: poolsAmong(serviceGraph({ spec, blueprints }).edges()),
      definitions: (node) => nodes.definitions(node),
    }).map((plan) => ({ ...plan, obstacle: plan.obstacle ?? pause }));
  }
}

function noticeOf(
  { service, nodes, reason, command, obstacle }: RestartPlan,
  awaited: RolloutState | undefined,
): Notice {
  const outlook = obstacle
    ? `Shoal won't do that automatically, because ${obstacle}`
    : `Shoal will do it node by node${awaited ? `, after the rollout of revision ${awaited.revision}` : ''}`;
  const action = {
    code: `service-${command}`,
    text: 'Do it yourself at a suitable time',
    command: ['shoal service', command, service, ...(nodes.length > 5 ? [] : nodes)].join(' '),
    link: `/services/${service}`,
  };
  return createNotice({
    code: 'restart-pending',
    severity: obstacle ? 'warning' : 'info',
    subject: { kind: 'service', name: service },
    text: `Service ${service} needs a ${command} on ${listed(nodes, 5)}: ${reason}. ${outlook}`,
    actions: obstacle ? [action] : [],
  });
}
