import type { Notice } from '../../base/errors/notice.js';
import type { Integer, Timestamp } from '../../base/numbers.js';
import type { ActionSummary } from '../../model/blueprint/action.js';
import type { ChartDefinition } from '../../model/blueprint/blueprint.js';
import type { ReportSummary } from '../../model/blueprint/report-views.js';
import type { TopologyHealth } from './topology-views.js';

/** Requests by the class of their status. 5xx are `errors`. */
export interface StatusCounts {
  /** Includes 1xx, such as upgrades to WebSocket. */
  readonly '2xx': Integer;
  readonly '3xx': Integer;
  readonly '4xx': Integer;
}

/** Requests in a period, from access logs. */
export interface TrafficFigures {
  readonly requests: Integer;
  /** In the part of the period for which requests are known. */
  readonly perSecond: number;
  /** Requests that were answered with 5xx, or not at all. */
  readonly errors: Integer;
  /** Share of errors, 0 to 1; null without requests. */
  readonly errorRate: number | null;
  /** Requests that were refused because of the license's limit. For a consumer, also by a `rateLimit`, or by a route that doesn't admit it. */
  readonly refused: Integer;
  /**
   * Requests that are neither here nor in `errors` have an unknown class: an older version counted or stored them.
   * Absent if no request is known to have one of these classes.
   */
  readonly statuses?: StatusCounts;
  /**
   * Latency that half of the requests stayed below, in seconds, within 2 %; null if unknown. 0: shorter than the log
   * can show, which is 1 ms in most of them.
   */
  readonly p50: number | null;
  readonly p95: number | null;
  readonly p99: number | null;
}

/** The figures of one step of a chart. */
export interface TrafficPoint extends TrafficFigures {
  /** Start of the step. */
  readonly at: Timestamp;
}

/**
 * What traffic is divided by. `all`: not divided. `consumer`: only the requests that have one. `call`, `connection`: the HTTP calls or TCP connections through local
 * proxies, by link. A connection counts as a request without a latency, and as an error if it reached no instance.
 */
export type TrafficGrouping =
  'all' | 'backend' | 'client' | 'node' | 'route' | 'service' | 'call' | 'connection' | 'consumer';

/** The traffic of one service, node, backend, route, network of clients or link. */
export interface TrafficGroup {
  /** Empty with `all`. `other`: everything that isn't listed by name. */
  readonly name: string;
  /** The service at a backend's address, or the called service of a link. Absent: none of the cluster. */
  readonly service?: string;
  /** The node at a backend's address. Absent: it is no backend, or none of the cluster. */
  readonly node?: string;
  /** Only for a link, whose name is `CALLER>SERVICE`. */
  readonly caller?: string;
  /** The whole period. */
  readonly total: TrafficFigures;
  /** Oldest first. Steps without requests are included. */
  readonly points: readonly TrafficPoint[];
  /**
   * Requests per second in the newest 10 to 20 seconds, or in the newest steps if only longer ones are stored. Absent:
   * the query has `until`, or the rate is unknown.
   */
  readonly currentPerSecond?: number;
}

/** Traffic over time. */
export interface TrafficView {
  readonly since: Timestamp;
  /** End of the last step, or the time up to which its requests are known. */
  readonly until: Timestamp;
  readonly stepMs: Integer;
  /** Most requests first, `other` last. */
  readonly groups: readonly TrafficGroup[];
  /** Controllers that didn't answer, so what they received is left out. Absent if all answered. */
  readonly missing?: readonly string[];
}

/** A node that runs a service, or should. */
export interface ServiceMember {
  readonly node: string;
  readonly site: string;
  /**
   * `serving`: load balancers use it; `draining`: they don't, because of a change or an operator; `unhealthy`:
   * its health check fails; `offline`: the host is gone; `missing`: it should run there, but doesn't yet, or load
   * balancers don't know about it; `stopped`: by an operator.
   */
  readonly state: 'draining' | 'missing' | 'offline' | 'serving' | 'stopped' | 'unhealthy';
  /** As on the map. An instance can be `serving`, and still fail its requests. */
  readonly health: TopologyHealth;
  /** What is wrong, or why it isn't serving; may be empty. */
  readonly reason: string;
  readonly since: Timestamp | null;
  /** It takes the service's writes. Absent: it doesn't, or the service has no primary. */
  readonly primary?: boolean;
  /** How far this replica is behind the primary. Absent: it is no replica, or that is unknown. */
  readonly lagMs?: Integer;
  /** It counts for the quorum, but holds no data. Absent: it is no voter. */
  readonly voter?: boolean;
  /** The last minute. */
  readonly traffic: TrafficFigures;
}

/** A server behind a load balancer, as that load balancer sees it. */
export interface BackendView {
  /** The load balancer's service. */
  readonly balancer: string;
  /** The load balancer's node. */
  readonly balancerNode: string;
  /** Address of the server, host:port. */
  readonly address: string;
  /** The node with that address; null if it isn't one of the cluster. */
  readonly node: string | null;
  /** The services of the spec that the load balancer reaches there. */
  readonly services?: readonly string[];
  readonly state: 'down' | 'draining' | 'unknown' | 'up';
  /** The instance there causes a fault, even if it is `up`. Absent: no. */
  readonly isFailing?: boolean;
  /** Open connections to it; null if unknown. */
  readonly connections: Integer | null;
  /** The last minute. */
  readonly traffic: TrafficFigures;
}

/**
 * The state of a service, from its health, its traffic and the services around it. `down`: no node serves it. `failing`: a
 * fault begins here. `affected`: it suffers from a fault elsewhere. `warning`: something else needs attention. `changing`:
 * nodes are drained, or don't run it yet. `stopped`: by an operator, on some or all nodes. `unknown`: no agent confirms
 * that it runs. `empty`: it has no nodes.
 */
export type ServiceVerdict =
  'down' | 'failing' | 'affected' | 'warning' | 'changing' | 'stopped' | 'unknown' | 'healthy' | 'empty';

/** A service of the spec, with its traffic. */
export interface ServiceSummary {
  readonly name: string;
  /** `name@version` */
  readonly blueprint: string;
  /** On how many nodes it should run. Absent: the spec selects its nodes. */
  readonly count?: Integer;
  readonly verdict: ServiceVerdict;
  /** Number of members by `state`. */
  readonly members: Readonly<Record<string, Integer>>;
  /** Number of the `serving` members by `health`. */
  readonly serving: Readonly<Record<string, Integer>>;
  /** Its access log reports requests, so there are figures, and rollouts can judge them. */
  readonly hasTraffic: boolean;
  /** It calls services through a local proxy, or gets such calls. Absent: it doesn't. */
  readonly hasCalls?: boolean;
  /** The last minute, of all nodes. */
  readonly traffic: TrafficFigures;
  /** Only in the first minute of a new leader: traffic figures may cover no more than the time since then. */
  readonly trafficSince?: Timestamp;
  /** The causes of the faults that begin here, or that it suffers from. Absent: none. */
  readonly causes?: readonly Notice[];
  /** What needs attention. */
  readonly notices: readonly Notice[];
}

/** A service with its members and backends. */
export interface ServiceView extends ServiceSummary {
  readonly nodes: readonly ServiceMember[];
  /** What load balancers see of this service, and what it sees of its own backends. */
  readonly backends: readonly BackendView[];
  /** For `service.report`. Absent: its blueprint has none. */
  readonly reports?: readonly ReportSummary[];
  /** For `service.run`. Absent: its blueprint has none. */
  readonly actions?: readonly ActionSummary[];
  /** The URLs or `host:port` that people open, the best first, of at most 10 nodes. Absent: none is known. */
  readonly addresses?: readonly string[];
  /** Its own ports only admit the clients that the spec declares. Absent: some are public, or not yet closed. */
  readonly isClosed?: boolean;
  /** The URLs at which load balancers lead to it, host names first. Absent: none does. */
  readonly publicAddresses?: readonly string[];
  /** Absent: its blueprint chooses none. */
  readonly charts?: readonly ChartDefinition[];
}

/** Whether a load balancer on one node sends requests to a service on a given node. */
export interface BalancerUsage {
  readonly service: string;
  /** The load balancer's service; empty: it is outside the caller's scope. */
  readonly balancer: string;
  /** The load balancer's node; empty like `balancer`. */
  readonly node: string;
  /**
   * `last-resort`: used, because all nodes of the service are drained or unhealthy. `changing`: the load balancer's
   * node is applying a change; ask again.
   */
  readonly state: 'used' | 'unused' | 'last-resort' | 'changing' | 'unknown';
  /** Why it is `unknown`, such as `is offline`; otherwise empty. */
  readonly reason: string;
}

/** Something that speaks against calling a node drained. */
export interface DrainObstacle {
  /** `address`: a floating address. `balancer` includes callers' proxies. */
  readonly kind: 'node' | 'balancer' | 'primary' | 'address' | 'dns' | 'new-requests' | 'open-requests';
  /** For people: `it is still the primary of db`. */
  readonly text: string;
  /** Waiting won't change it. */
  readonly isFinal: boolean;
  /** The node of a load balancer that should have stopped using it. */
  readonly node?: string;
}

/** What a drained service is still working on. */
export interface OpenRequestsView {
  readonly service: string;
  /** What a stop would cut, such as `2 open requests and 1 stream`. */
  readonly open: string;
  /** What of that is within its time limit, which starts with the first question. Empty: nothing. */
  readonly awaited: string;
}
