import type { MemberView } from '@shoal/common';
import type { EnrolledNodes } from '../../membership/enrolled.js';
import type { PoolMember } from '../../membership/pool.js';
import type { Grant } from '../../trust/lease/lease-states.js';

/**
 * What templates know about the host and the cluster, besides the service's parameters (docs/reference/blueprints.md).
 */
export interface TemplateFacts {
  readonly node: {
    readonly name: string;
    readonly site: string;
    /** Host part of the gossip address. */
    readonly address: string;
    /** Behind NAT: the host's own address, which programs can bind. Default: `address`. */
    readonly listenAddress?: string | undefined;
  };
  readonly facts: Readonly<Record<string, string>>;
  /** Living members including this node, sorted by name; never empty. */
  readonly members: readonly PoolMember[];
  /** Nodes that have failed, with their last tags. The gossip remembers them for a day. Default: none. */
  readonly lost?: () => readonly MemberView[];
  /** Limits remembered pools and proxies. Absent: this node has no list. */
  readonly enrolled?: EnrolledNodes | undefined;
  /** This node has left the gossip, so the members' tags may be outdated. Default false. */
  readonly membersFrozen?: boolean;
  /** This node has started and hasn't found any of the members yet that it knew before. Default false. */
  readonly isRejoining?: boolean;
  /** Whether a member has left the gossip by itself, instead of failing. Default: none has. */
  readonly hasLeft?: (name: string) => boolean;
  readonly lease: Grant;
  /** Absent: the agent answers no health checks. */
  readonly health?: HealthFacts;
}

/** How load balancers outside the cluster check this node. */
export interface HealthFacts {
  /** The host:port at which this host reaches the agent's health address; empty if there is none. */
  readonly address: string;
  /** The agent has a port for checks from other hosts. */
  readonly isExposed: boolean;
  /** How long these load balancers need to notice a change, in milliseconds. */
  readonly drainWaitMs: number;
}
