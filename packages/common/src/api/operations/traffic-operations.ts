import type { Integer, Timestamp } from '../../base/numbers.js';
import type { ReportView } from '../../model/blueprint/report-views.js';
import type { TopologyView } from '../views/topology-views.js';
import type {
  BalancerUsage,
  DrainObstacle,
  OpenRequestsView,
  ServiceSummary,
  ServiceView,
  TrafficGrouping,
  TrafficView,
} from '../views/traffic-views.js';
import type { Name, NoInput } from './inputs.js';

/** Services and their traffic. */
export interface TrafficOperations {
  'traffic.query': {
    input: {
      /** What to divide the traffic by. @default "service" */
      by?: TrafficGrouping;
      /** Only this service, or the links from and to it. */
      service?: Name;
      /** Only this node. */
      node?: Name;
      /** Only nodes of this location. */
      site?: Name;
      /** Default: 15 minutes before `until`. */
      since?: Timestamp;
      /** Default: now. */
      until?: Timestamp;
      /** Maximum number of steps. @minimum 1 @maximum 1000 @default 90 */
      points?: Integer;
      /** Maximum number of groups; the others are added up as `other`. @minimum 1 @maximum 200 @default 20 */
      limit?: Integer;
      /**
       * Count each request once, where it enters: leave out the services behind a load balancer or gateway whose
       * requests are counted, and those that get little else than calls. Default: a request counts in each service that it passes.
       */
      entryOnly?: boolean;
    };
    output: TrafficView;
  };
  'topology.get': { input: NoInput; output: TopologyView };
  'service.list': { input: NoInput; output: { services: readonly ServiceSummary[] } };
  'service.get': { input: { name: Name }; output: ServiceView };
  /** Runs the report's command on the nodes, and responds when they are done. */
  'service.report': {
    input: {
      name: Name;
      /** Default: the blueprint's first report. */
      report?: Name;
      /** Ask only this node. */
      node?: Name;
    };
    output: ReportView;
  };
}

/** The pools of load balancers. */
export interface PoolOperations {
  /** Asks the agents of the load balancers, and responds within three seconds. */
  'node.balancers': {
    input: {
      name: Name;
      /** Also ask the node what its drained services are still working on. That can take ten seconds more. */
      openRequests?: boolean;
    };
    output: { balancers: readonly BalancerUsage[]; openRequests?: readonly OpenRequestsView[] };
  };
  /** The node is drained when there is no obstacle. Some only end a while after the first call, so repeat it. */
  'node.check-drain': {
    input: {
      name: Name;
      /** Default: all services that the node is asked to drain. */
      service?: Name;
    };
    output: { obstacles: readonly DrainObstacle[] };
  };
}
