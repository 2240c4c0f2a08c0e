import {
  capitalized,
  type MaintenanceNodeView,
  type MaintenanceRunView,
  type ManifestService,
  type NodeView,
  type TaskStage,
} from '@shoal/common';
import type { Member } from '../../base/roster/roster.js';
import type { Presence } from '../../fleet/nodes/observed-node.js';
import type { TaskProgress, TaskReport } from '../../fleet/nodes/task-report.js';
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

/** Other work that a node's turn comes after. */
export interface Wait {
  /** `the rollout of revision 7` */
  readonly what: string;
  /** A clause: `both affect web`. */
  readonly why: string;
  /** The node is skipped instead. Default: false. */
  readonly givesUp?: boolean;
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
  /** See `nodeWaits`. Default: nothing. */
  readonly waits?: (run: Run, node: string) => Wait | undefined;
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

/** Whether the run has yet to finish the node. */
export function isOpen(node: RunNode): boolean {
  return node.status === 'pending' || stageOf(node) !== undefined;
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
export function reportOf(run: Run, node: RunNode, tasks: TaskReport | undefined): TaskProgress | undefined {
  const all = tasks === undefined ? [] : [tasks, ...tasks.others];
  return all.find(({ id, stage }) => id === taskId(run, node) && stage === stageOf(node));
}

/** The run as operations return it, with the agents' latest progress. `waitOf`: what a pending node waits for. */
export function runView(
  run: Run,
  tasksOf: (node: string) => TaskReport | undefined,
  waitOf: (node: string) => Wait | undefined,
): MaintenanceRunView {
  const { id, kind, title, params, status, cause, by, batch, startedAt, endedAt } = run;
  const isIdle = run.nodes.every((node) => stageOf(node) === undefined);
  let waits: string | undefined;
  const nodes = run.nodes.map((node) => {
    const report = reportOf(run, node, tasksOf(node.node));
    const { message, output } = report?.state === 'running' ? report : node;
    const wait = node.status === 'pending' ? waitOf(node.node) : undefined;
    const text = wait ? `waiting for ${wait.what}, because ${wait.why}` : message;
    if (wait && isIdle) waits ??= capitalized(text);
    const { status, agentVersion, startedAt, endedAt } = node;
    return { node: node.node, status, agentVersion, message: text, output, startedAt, endedAt };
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
    ...(waits && { waits }),
    ...(run.failedNode && { failedNode: run.failedNode }),
  };
}
