import type {
  MaintenanceNodeView,
  MaintenanceRunView,
  ManifestService,
  NodeView,
  TaskStage,
} from '@shoal/common';
import type { Member } from '../../base/roster/roster.js';
import type { Presence } from '../../fleet/nodes/observed-node.js';
import type { TaskReport } from '../../fleet/nodes/task-report.js';
import type { MaintenanceKind, Params } from './kind.js';

/** A node in a stored run. */
export interface RunNode extends MaintenanceNodeView {
  /** When waiting for it ends, by `MaintenanceSnapshot.elapsed`; null: it isn't waited for. */
  readonly deadline: number | null;
  /** Its host may have been changed. */
  readonly touched?: boolean;
  /** The settings of the task that rolls it back. */
  readonly undo?: Params;
  /** It failed in a state in which it must not get requests. */
  readonly staysDrained?: boolean;
}

/** A run as stored, key `maintenance/<id>`. */
export interface Run extends MaintenanceRunView {
  readonly nodes: readonly RunNode[];
  readonly drains: boolean;
  readonly allowDowntime: boolean;
  readonly timeoutMs: number;
  readonly isAborted: boolean;
}

/** A node as it is now. */
export interface SeenNode {
  readonly view: NodeView;
  readonly presence: Presence;
  readonly tasks: TaskReport | undefined;
}

/** Everything that decisions about a run depend on. */
export interface MaintenanceSnapshot {
  /** Wall clock, ms since the epoch. */
  readonly at: number;
  /** A clock in ms that is never set, and only valid in this process. */
  readonly elapsed: number;
  readonly nodes: ReadonlyMap<string, SeenNode>;
  /** The controllers on etcd. */
  readonly controllers?: readonly Pick<Member, 'name' | 'host' | 'alive'>[];
  readonly kind: MaintenanceKind;
  /** The services whose new version was refused after a migration. Default: none. */
  readonly refused?: readonly string[];
  /** A revision whose rollout has begun to change nodes by itself, such as a canary that is undone. */
  readonly rollingOut?: number | undefined;
  readonly definitions: (
    node: string,
  ) => readonly Pick<ManifestService, 'name' | 'peers' | 'voters' | 'quorum' | 'health'>[];
  /** See `extraTimeOf`. Default: none. */
  readonly extraTimeMs?: (node: string) => number;
  /** See `BalancerGate.problem`. */
  readonly trafficProblem: (run: Run, node: RunNode) => string | null;
}

const stages: Partial<Record<RunNode['status'], TaskStage>> = {
  preparing: 'prepare',
  working: 'work',
  checking: 'check',
};

/** The stage of the node's task; undefined if it isn't in progress. */
export function stageOf({ status }: RunNode): TaskStage | undefined {
  return stages[status];
}

/** Whether the node's services can't be relied on. */
export function isChanging({ status }: RunNode): boolean {
  return status === 'working' || status === 'checking';
}

/** Contains the time, because a restored controller uses a run's number again. */
export function taskId({ id, startedAt }: Run, { undo }: RunNode): string {
  return `${id}-${startedAt}${undo === undefined ? '' : '-undo'}`;
}

/** The agent's report, if it is about the node's current stage. */
export function reportOf(run: Run, node: RunNode, tasks: TaskReport | undefined): TaskReport | undefined {
  return tasks?.id === taskId(run, node) && tasks.stage === stageOf(node) ? tasks : undefined;
}

/** The run as operations return it, with the agents' latest progress. */
export function runView(run: Run, tasksOf: (node: string) => TaskReport | undefined): MaintenanceRunView {
  const { id, kind, title, params, status, cause, by, batch, startedAt, endedAt } = run;
  const nodes = run.nodes.map((node) => {
    const report = reportOf(run, node, tasksOf(node.node));
    const { message, output } = report?.state === 'running' ? report : node;
    const { status, agentVersion, startedAt, endedAt } = node;
    return { node: node.node, status, agentVersion, message, output, startedAt, endedAt };
  });
  return {
    id,
    kind,
    title,
    params,
    status,
    cause,
    by,
    batch,
    startedAt,
    endedAt,
    nodes,
    ...(run.failedNode && { failedNode: run.failedNode }),
  };
}
