import type { MaintenanceKindName, NodeView } from '@shoal/common';

/** Settings of a run or a task. They are stored and shown, so they must not contain secrets. */
export type Params = Readonly<Record<string, string>>;

/** The rules of one kind of maintenance. Its functions are called often, and must be cheap. */
export interface MaintenanceKind {
  /** Also selects the agents' task handler. */
  readonly name: MaintenanceKindName;
  /** Whether it interrupts services. Then each node is drained, and services keep another healthy node. */
  readonly drains: boolean;
  /** The command that starts it, for hints. Absent: there is no single one. */
  readonly command?: string;
  /** Unhealthy services don't keep a node out, and only `verify` judges them. Default: false. */
  readonly ignoresHealth?: boolean;
  /** Whether the node needs no change. Default: its agent finds out. */
  isCurrent?(node: NodeView, params: Params): boolean;
  /** Why the node must be left out; undefined (default): it takes part. */
  skip?(node: NodeView, params: Params): string | undefined;
  /** What is still wrong after a task with these settings, besides connection and health. Default: nothing. */
  verify?(node: NodeView, params: Params): string | undefined;
  /** The settings of a task that rolls a node back after a failure. Absent: nothing is rolled back. */
  undo?(before: { readonly node: string; readonly agentVersion: string }, params: Params): Params;
}

/** A request to start a run. */
export interface MaintenanceRequest {
  readonly kind: MaintenanceKindName;
  /** For people: `Security updates`. */
  readonly title: string;
  /** Sent to each agent. */
  readonly params: Params;
  /** Default: all. */
  readonly nodes?: readonly string[] | undefined;
  /** How many nodes are changed at once after the first one: a number, or a share like `25%`. Default: 1. */
  readonly batch?: number | string | undefined;
  /** Time limit for each stage on a node, ms. */
  readonly timeoutMs: number;
  /** Also interrupt nodes whose requests can't go elsewhere. Default: they are skipped. */
  readonly allowDowntime?: boolean | undefined;
}
