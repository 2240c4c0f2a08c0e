import { readIfExists } from '@shoal/common';
import { editHosts, readHosts } from './converge/steps/edit-hosts.js';
import { restoreHostsLines } from './converge/steps/hosts-lines.js';
import { type AgentConfigSources, readAgentConfig } from './host/config.js';
import { dataFile } from './host/data-files.js';
import { readServices } from './read-services.js';
import { parseSavedNames } from './upkeep/names/host-names.js';
import { withHostsBlock } from './upkeep/names/hosts-block.js';

/**
 * Restores the services' lines and the block of nodes in /etc/hosts, from what the agent has saved. Resolves with whether
 * the file changed. It runs early in a boot, without the agent.
 */
export async function restoreHosts(options: AgentConfigSources): Promise<boolean> {
  const { dataDir } = await readAgentConfig(options);
  const before = await readHosts();
  await restoreHostsLines(await readServices(dataDir));
  const saved = await readIfExists(dataFile(dataDir, 'hostNames'));
  if (saved !== undefined)
    await editHosts((text) => withHostsBlock(text, new Map(parseSavedNames(saved).addresses)));
  return (await readHosts()) !== before;
}
