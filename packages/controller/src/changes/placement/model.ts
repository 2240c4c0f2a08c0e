import type { ListeningPort, NodeSelector } from '@shoal/common';
import { awayMs } from '../../fleet/nodes/presence.js';

/** A node that instances may run on. */
export interface Host {
  readonly name: string;
  readonly site: string;
  readonly labels?: readonly string[] | undefined;
  /** 0: unknown. */
  readonly memoryBytes: number;
  /**
   * Only a `ready` node gets new instances. `offline`: it has no connection. `missing`: the gossip doesn't see it
   * either.
   */
  readonly state: 'ready' | 'drained' | 'outdated' | 'offline' | 'missing';
  /** How long it has been missing, or else how long it hasn't, in ms. */
  readonly forMs: number;
}

/** What a service needs. */
export interface Demand {
  readonly service: string;
  /** Where it may run. */
  readonly nodes: NodeSelector;
  /** Absent: it runs on all of `nodes`. */
  readonly count?: number;
  /** For each instance. */
  readonly memoryBytes: number;
  readonly spreadsOverSites: boolean;
  /** An instance is replaced once its node has been missing this long. Infinity: never. */
  readonly moveAfterMs: number;
  /** For an even spread, instances only move to nodes that have been back this long. See also `replaceAfterMs`. */
  readonly settleMs: number;
  /** The nodes that have an instance now. */
  readonly current: ReadonlySet<string>;
  /** Those of them that should be stopped before others. */
  readonly spare: ReadonlySet<string>;
  /** Nodes on which it has just failed to start. */
  readonly failed: ReadonlySet<string>;
  /** Its ports on a node. */
  readonly ports: (node: string) => readonly ListeningPort[];
}

/**
 * How long a node must have been back before it replaces a lost one, in ms. After an outage, the first nodes to return
 * must not take over from those that are just behind them.
 */
export function replaceAfterMs(settleMs: number): number {
  return Math.min(settleMs, awayMs);
}

/** Why a node can't have an instance. `returned`: see `replaceAfterMs`. */
export type Obstacle =
  | { readonly kind: 'not-allowed' | 'failed' | 'returned' | Exclude<Host['state'], 'ready'> }
  | { readonly kind: 'port'; readonly port: number; readonly service: string }
  | { readonly kind: 'memory' };

/** In what a node is better than other free ones. */
export type Criterion = 'only' | 'site' | 'uptime' | 'services' | 'memory' | 'name';

/** A new instance. */
export interface Start {
  readonly node: string;
  readonly by: Criterion;
}

/** An instance that ends. `surplus`: the count is lower. `gone`: its node has been missing for too long. */
export interface Stop {
  readonly node: string;
  readonly why: Obstacle | { readonly kind: 'surplus' | 'gone' | 'spread' };
}

/** Where a service with a count runs, and why. */
export interface Placed {
  readonly service: string;
  readonly count: number;
  /** Sorted. Fewer than `count` if there aren't enough places. */
  readonly nodes: readonly string[];
  /** Those of `nodes` that are gone, but have no replacement. */
  readonly stranded: readonly string[];
  readonly starts: readonly Start[];
  readonly stops: readonly Stop[];
  /** Why each other node can't have an instance. Empty if none is needed. */
  readonly refusals: readonly { readonly node: string; readonly why: Obstacle }[];
}
