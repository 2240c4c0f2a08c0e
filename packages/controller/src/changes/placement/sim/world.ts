/** A simulated node. Memory is in GiB, and times are in seconds. */
export interface SimNode {
  readonly name: string;
  readonly site: string;
  readonly memory: number;
  state: 'ready' | 'drained' | 'offline' | 'missing';
  /** When it joined, went missing or returned. */
  since: number;
}

/** A simulated service. */
export interface SimService {
  readonly name: string;
  nodes: 'all' | readonly string[] | { readonly site: string };
  /** Undefined: it runs on all of `nodes`. */
  count: number | undefined;
  memory: number;
  port: number;
  /** Other ports for some sites. */
  portAt: Readonly<Record<string, number>>;
  spreads: boolean;
  moveAfter: number;
  /** An operator has changed it since the last placement. */
  isEdited: boolean;
  running: readonly string[];
  unhealthy: readonly string[];
  failed: readonly string[];
}

/** A cluster at one time. If two services no longer fit on a node, the earlier one keeps it. */
export interface World {
  now: number;
  nodes: SimNode[];
  readonly services: SimService[];
}

/** What an operator reads about a service with a count. */
export interface Answer {
  readonly nodes: readonly string[];
  readonly changes: readonly { readonly node: string; readonly action: string; readonly reason: string }[];
  readonly shortage: string | undefined;
}

/** By the name of the service. */
export type Answers = ReadonlyMap<string, Answer>;
