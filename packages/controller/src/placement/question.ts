import type { ListeningPort, NodeSelector } from '@shoal/common';

/** A node that instances may run on. */
export interface Host {
  readonly name: string;
  readonly site: string;
  /** 0: unknown. */
  readonly memoryBytes: number;
  /**
   * Only a `ready` node gets new instances. `offline`: it has no connection. `missing`: the gossip doesn't see it
   * either. `failed`: an instance has just failed to start there.
   */
  readonly state: 'ready' | 'drained' | 'failed' | 'offline' | 'missing';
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
  /** For an even spread, instances only move to nodes that have been back this long. */
  readonly settleMs: number;
  /** The nodes that have an instance now. */
  readonly current: ReadonlySet<string>;
  /** Those of them that should be stopped before others. */
  readonly spare: ReadonlySet<string>;
  /** Its ports on a node. */
  readonly ports: (node: string) => readonly ListeningPort[];
}

/** Why a node can't have an instance. */
export type Obstacle =
  | { readonly kind: 'not-allowed' | Exclude<Host['state'], 'ready'> }
  | { readonly kind: 'port'; readonly port: number; readonly service: string }
  | { readonly kind: 'memory' };

/** What decided between a node and the next best one. */
export type Criterion = 'only' | 'site' | 'services' | 'memory' | 'name';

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
