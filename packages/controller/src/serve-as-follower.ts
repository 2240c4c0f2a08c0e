import type { Foundation } from './foundation.js';
import { addExportMetrics } from './observe/export/feature.js';
import { addControllersMetrics } from './serve/api/controllers-metrics.js';
import { registryWithProcessMetrics } from './serve/api/process-metrics.js';
import { createFollowerLink } from './serve/link/follower-link.js';
import { listControllers, type SharedControllers } from './serve/status/controllers.js';

/** Sets what this controller answers to agents, to Prometheus and about the controllers while it doesn't lead. */
export function serveAsFollower(foundation: Foundation, shared: SharedControllers): void {
  const { follower } = foundation.servers;
  const registry = registryWithProcessMetrics();
  addControllersMetrics(registry, shared);
  addExportMetrics(registry, foundation.exports);
  foundation.exports.useMetrics(() => registry.getMetricsAsJSON());
  follower.metrics = registry;
  follower.link = createFollowerLink(foundation);
  follower.list = () => listControllers(shared);
}
