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
import type { MaintenanceRequest } from '../maintenance/kind.js';
import type { Maintenance } from '../maintenance/maintenance.js';
import type { Wait } from '../maintenance/run.js';
import { controlRequest } from '../service-control/service-control.js';
import { pauseAfter, planRestarts, type RestartPlan } from './plan-restarts.js';

/** Time between two looks, ms. A restart can stay pending for weeks, and each look reads all nodes. */
const lookMs = 2000;
const lookMsPerNode = 3;
/** The least time between two runs, in which nodes report what the last one has changed, ms. */
const leastGapMs = 3000;

/** `wait`: the other work that comes first. */
type Planned = RestartPlan & { readonly wait: Wait | undefined };

export interface PendingRestartsDeps {
  readonly maintenance: Pick<Maintenance, 'waitOf' | 'start' | 'current'>;
  readonly nodes: Nodes;
  readonly rollouts: Pick<Rollouts, 'versions'>;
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
    const runs = maintenance.current();
    // A bad update must show on one service before it reaches the next, and a host that is updated restarts everything.
    if (
      runs.some(
        ({ kind, params, endedAt }) => endedAt === null && (kind !== 'service' || params['automatic']),
      )
    )
      return;
    const restedMs = now() - Math.max(0, ...runs.map(({ endedAt }) => endedAt ?? 0));
    for (const plan of this.#plans()) {
      if (plan.obstacle !== undefined || plan.wait !== undefined) continue;
      if (restedMs >= Math.max(leastGapMs, plan.gapMs))
        await maintenance.start(requestOf(plan), { name: 'the controller', door: 'controller' });
      return;
    }
  }

  notices(): Notice[] {
    const run = this.#deps.maintenance
      .current()
      .find(({ params, endedAt }) => endedAt === null && params['automatic']);
    // Its own restart makes a service drained and unhealthy for a moment.
    return this.#plans().map((plan) =>
      noticeOf(
        plan.service === run?.params['service'] ? { ...plan, obstacle: undefined, wait: undefined } : plan,
      ),
    );
  }

  /** For a caller who only sees these nodes. An obstacle may name others. */
  scopedNotices(visible: readonly NodeView[]): Notice[] {
    return this.#plans().flatMap((plan) => {
      const nodes = visible.flatMap(({ name, connected, services }) =>
        connected && services.some((one) => one.service === plan.service && one.pendingRestart) ? name : [],
      );
      const obstacle = plan.obstacle && "that isn't safe now, or is turned off";
      return nodes.length === 0 ? [] : noticeOf({ ...plan, nodes, obstacle });
    });
  }

  #plans(): Planned[] {
    const { nodes, rollouts, maintenance, now } = this.#deps;
    const content = rollouts.versions.goodContent;
    if (this.#outdated.size === 0 || content === undefined) return [];
    const { spec, blueprints } = content;
    const pause = maintenance
      .current()
      .map((run) => pauseAfter(run, now()))
      .find(Boolean);
    const plans = planRestarts({
      nodes: nodes.views(),
      spec,
      pools: poolsAmong(serviceGraph({ spec, blueprints }).edges()),
      definitions: (node) => nodes.definitions(node),
    });
    return plans.map((plan) => ({
      ...plan,
      obstacle: plan.obstacle ?? pause,
      wait: maintenance.waitOf(requestOf(plan)),
    }));
  }
}

function requestOf({ service, command, next }: RestartPlan): MaintenanceRequest {
  const request = controlRequest(service, command, [next]);
  return {
    ...request,
    title: `${request.title} after an update`,
    params: { ...request.params, automatic: 'true' },
  };
}

function noticeOf({ service, nodes, reason, command, obstacle, wait }: Planned): Notice {
  const outlook = obstacle
    ? `Shoal won't do that automatically, because ${obstacle}`
    : `Shoal will do it node by node${wait ? `, after ${wait.what}` : ''}`;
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
