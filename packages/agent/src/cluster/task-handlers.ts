import { type LinkClient, packageKeysFile, version } from '@shoal/common';
import { systemClock } from '../host/clock.js';
import { serviceTask } from '../upkeep/maintenance/service-task.js';
import type { TaskHandler } from '../upkeep/maintenance/task-handler.js';
import { agentHost, downloadDirectory } from '../upkeep/upgrade/agent-host.js';
import { overLink } from '../upkeep/upgrade/download.js';
import { UpgradeTask } from '../upkeep/upgrade/upgrade-task.js';
import type { ClusterOptions } from './options.js';

/** The kinds of maintenance that this agent can do. `client`: that of the open link. */
export function taskHandlers(
  { converger, restarts }: ClusterOptions,
  client: () => LinkClient | undefined,
): Record<string, TaskHandler> {
  const handlers: Record<string, TaskHandler> = {
    service: serviceTask(converger.commands, restarts, systemClock),
  };
  const host = agentHost();
  if (host !== undefined) {
    handlers['upgrade'] = new UpgradeTask({
      host,
      version,
      directory: downloadDirectory,
      keysFile: packageKeysFile,
      fetchPart: overLink(client),
    });
  }
  return handlers;
}
