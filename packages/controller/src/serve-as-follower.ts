import { addExportMetrics } from './observe/export/feature.js';
import type { ProcessModules } from './process-modules.js';
import { addControllersMetrics } from './serve/api/controllers-metrics.js';
import { registryWithProcessMetrics } from './serve/api/process-metrics.js';
import { createFollowerLink } from './serve/link/follower-link.js';
import { listControllers, type SharedControllers } from './serve/status/controllers.js';

/** Sets what this controller answers to agents, to Prometheus and about the controllers while it doesn't lead. */
export function serveAsFollower(modules: ProcessModules, shared: SharedControllers): void {
  const { follower } = modules.servers;
  const registry = registryWithProcessMetrics();
  addControllersMetrics(registry, shared);
  addExportMetrics(registry, modules.exports);
  modules.exports.useMetrics(() => registry.getMetricsAsJSON());
  follower.metrics = registry;
  follower.link = createFollowerLink(modules);
  follower.list = () => listControllers(shared);
}
