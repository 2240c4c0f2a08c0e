import type { ShutdownStack } from '@shoal/common';
import type { ResolvedScope } from './base/callers/resolved-scope.js';
import { filterForViewers } from './changes/viewer-filter.js';
import { type AllOperationDeps, type FeatureModules, features, operations } from './features.js';
import { LiveTraffic } from './fleet/nodes/live-traffic.js';
import type { LeaderContext } from './leader-context.js';
import { type Causes, noCauses } from './observe/causes/causes.js';
import { CanaryComparison } from './observe/watch/canary-traffic.js';
import type { ProcessModules } from './process-modules.js';
import { ContainedFailures } from './records/feature/contained-failures.js';
import type { OpenFeatures } from './records/feature/feature-list.js';
import { addControllersMetrics } from './serve/api/controllers-metrics.js';
import { addHostMetrics } from './serve/api/host-metrics.js';
import { createMetrics, type Metrics } from './serve/api/metrics.js';
import type { CoreOperationDeps } from './serve/operations/deps.js';
import { createDispatcher, type Dispatcher } from './serve/operations/dispatcher.js';
import { ClusterStatus } from './serve/status/cluster-status.js';
import { listControllers, soleController } from './serve/status/controllers.js';
import { hostConditions } from './serve/status/host-conditions.js';
import { Services } from './serve/status/services.js';
import { ClusterTopology } from './serve/topology/cluster-topology.js';

/** What a leader serves on both ports. */
export interface LeaderApi extends Pick<OpenFeatures<unknown>, 'addRoutes' | 'serve'> {
  readonly parts: LeaderModules;
  readonly dispatcher: Dispatcher;
  readonly metrics: Metrics;
}

/** All parts of a leader. */
export type LeaderModules = FeatureModules & Views;

interface Views
  extends Pick<CoreOperationDeps, 'services' | 'topology' | 'canary' | 'liveTraffic' | 'listControllers'> {
  readonly status: ClusterStatus;
  /** None if the search for them fails, which the status reports. */
  readonly knownCauses: (scope?: ResolvedScope) => Promise<Causes>;
}

/** Opens the features, and the operations and metrics on them. */
export async function openFeatures(
  modules: ProcessModules,
  context: LeaderContext,
  stops: ShutdownStack,
): Promise<LeaderApi> {
  const opened: OpenFeatures<FeatureModules> = await features.open(
    {
      ...context,
      alertCodes: features.alertCodes,
      conditions: () => opened.conditions(),
      statusNotices: () => parts.status.noticesForAlerts(),
      causes: () => parts.knownCauses(),
      operations: () => dispatcher,
    },
    stops,
  );
  const parts: LeaderModules = { ...opened.parts, ...createViews(modules, opened) };
  const metrics = openMetrics(modules, opened, stops);
  const dispatcher: Dispatcher = createDispatcher<AllOperationDeps>({
    ...context,
    operations,
    parts,
    idempotency: parts.idempotency,
    present: async (operation, result, actor) =>
      filterForViewers(parts, operation, await parts.gitSource.advise(operation, result), actor),
    observe: metrics.observeOperation,
    requested: (request) => context.timeline.requested(request),
  });
  return { parts, dispatcher, metrics, addRoutes: opened.addRoutes, serve: opened.serve };
}

/** What joins several parts for people to look at. */
function createViews(
  { roster, etcdHealth }: ProcessModules,
  { parts, notices }: OpenFeatures<FeatureModules>,
): Views {
  const { config, takeover, nodes, startedAt, now } = parts;
  const list = () =>
    roster === undefined
      ? soleController(takeover.view(), config.name, startedAt)
      : listControllers({ roster, etcdHealth: () => etcdHealth?.() });
  const topology = new ClusterTopology(parts);
  const failures = new ContainedFailures(parts.logger);
  const knownCauses = async (scope?: ResolvedScope) =>
    (await failures.attempt('the causes of problems', () => topology.causes(scope)))?.value ?? noCauses;
  return {
    topology,
    knownCauses,
    status: new ClusterStatus({
      ...parts,
      notices,
      causes: (scope) => topology.causes(scope),
      failures,
      listControllers: list,
      hosts: () => hostConditions(parts),
    }),
    services: new Services({ ...parts, causes: knownCauses }),
    canary: new CanaryComparison(parts),
    liveTraffic: new LiveTraffic(nodes, now),
    listControllers: list,
  };
}

function openMetrics(
  { roster, etcdHealth, history, exports }: ProcessModules,
  { parts, addMetrics }: OpenFeatures<FeatureModules>,
  stops: ShutdownStack,
): Metrics {
  const metrics = createMetrics({ ...parts, ...history.own, allStats: parts.stats });
  addControllersMetrics(metrics.registry, roster && { roster, etcdHealth: () => etcdHealth?.() });
  addHostMetrics(metrics.registry, () => hostConditions(parts));
  addMetrics(metrics.registry);
  const all = async () => [...(await metrics.registry.getMetricsAsJSON()), ...metrics.nodes.all()];
  stops.add('export of metrics', exports.useMetrics(all));
  return metrics;
}
