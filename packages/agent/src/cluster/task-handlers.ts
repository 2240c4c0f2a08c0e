import { type LinkClient, packageKeysFile, version } from '@shoal/common';
import type { TaskHandler } from '../maintenance/task-handler.js';
import { agentHost, downloadDirectory } from '../upgrade/agent-host.js';
import { overLink } from '../upgrade/download.js';
import { UpgradeTask } from '../upgrade/upgrade-task.js';
import type { ClusterOptions } from './options.js';

/** The kinds of maintenance that this agent can do. `client`: that of the open link. */
export function taskHandlers(
  _options: ClusterOptions,
  client: () => LinkClient | undefined,
): Record<string, TaskHandler> {
  const handlers: Record<string, TaskHandler> = {};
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
