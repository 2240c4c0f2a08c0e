import type { Notice } from '../../base/errors/notice.js';
import type { Integer, Timestamp } from '../../base/numbers.js';
import type { VisitorView } from './firewall-views.js';
import type { RolloutNodeStatus } from './rollout-views.js';
import type { TrafficFigures } from './traffic-views.js';

/**
 * `failing`: the cause of a fault is here. `affected`: it suffers from a fault elsewhere. `unknown`: nothing checks it,
 * or it doesn't run yet.
 */
export type TopologyHealth = 'healthy' | 'affected' | 'failing' | 'unknown';

/** A service on one node. */
export interface TopologyInstance {
  readonly node: string;
  /** As in `ServiceMember`. */
  readonly state: 'draining' | 'missing' | 'offline' | 'serving' | 'stopped' | 'unhealthy';
  readonly health: TopologyHealth;
  /** What is wrong, or why it isn't serving; may be empty. */
  readonly reason: string;
  /** It takes the service's writes. Absent: it doesn't, or the service has no primary. */
  readonly primary?: boolean;
  /** Absent unless its last rollout changes it, and is in progress or has failed. */
  readonly rollout?: RolloutNodeStatus;
}

/** A host name, service or outside server on the map. */
export interface TopologyVertex {
  /** Unique and stable. That of a service is `service:NAME`. */
  readonly id: string;
  /**
   * `entry`: a host name or port that clients use. `external`: servers outside the cluster. The others are services of
   * the spec; a gateway is a `balancer`, and any service that stores data for others is a `database`.
   */
  readonly kind: 'entry' | 'balancer' | 'service' | 'database' | 'external';
  /** `shop.example`, `TCP port 5432`, the service's name, or an address. */
  readonly name: string;
  /** A second line, such as the blueprint or further host names; may be empty. */
  readonly detail: string;
  readonly health: TopologyHealth;
  /** Only for entries: their clients get no answer, or only errors. Absent: no. */
  readonly isDown?: boolean;
  /** Absent: nothing measures it. */
  readonly traffic?: TrafficFigures;
  /** Only for entries: ids of the vertices to which the load balancer sends their requests. */
  readonly backends?: readonly string[];
  /** Number of all instances by `health`. */
  readonly counts: Readonly<Record<string, Integer>>;
  /** By node. Of more than 12, those with problems, the primary and those in a rollout are listed. */
  readonly instances: readonly TopologyInstance[];
  /** Number of all instances by `rollout`. Absent: none has one. */
  readonly rollout?: Readonly<Record<string, Integer>>;
  /** Whom its firewall has refused in the last hour, the newest first. Absent: nobody. */
  readonly refused?: readonly VisitorView[];
}

/** `from` sends requests to `to`, or needs it. Edges can form cycles. */
export interface TopologyEdge {
  readonly from: string;
  readonly to: string;
  /** `auth`: it asks for a login or an approval. `needs`: the protocol is unknown. */
  readonly kind: 'http' | 'tcp' | 'auth' | 'needs';
  /** Absent: nothing measures it. */
  readonly traffic?: TrafficFigures;
  /** The TCP connections through a local proxy that have ended, as `requests`. `errors` reached no instance. */
  readonly connections?: TrafficFigures;
}

/** The cause of one or more problems. */
export interface TopologyFault {
  /** Names the cause. */
  readonly notice: Notice;
  /** Ids of the vertices where the cause is. A lost node can have several, or none. */
  readonly vertices: readonly string[];
  /** Ids of the vertices that suffer from it. */
  readonly affected: readonly string[];
  /** The filter of `log.search` for the logs of the cause. */
  readonly logs: { readonly service?: string; readonly node?: string; readonly since?: Timestamp };
}

/** How requests flow through the cluster, and where they fail. Traffic is that of the last minute. */
export interface TopologyView {
  readonly vertices: readonly TopologyVertex[];
  readonly edges: readonly TopologyEdge[];
  /** The most severe first; at most 50. */
  readonly faults: readonly TopologyFault[];
}
