import { runCommand } from './host/command.js';
import { type AgentConfigSources, readAgentConfig } from './host/config.js';
import { resetIdentity } from './trust/enroll/reset.js';
import { removeNetwork } from './upkeep/network/network-host.js';

/** Like `resetIdentity`, and removes the tunnel, whose key a cloned machine must not keep. */
export async function resetAgent(options: AgentConfigSources): ReturnType<typeof resetIdentity> {
  const former = await resetIdentity(options);
  await removeNetwork(runCommand, (await readAgentConfig(options)).dataDir);
  return former;
}
