import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { type AgentConfigSources, readAgentConfig } from './host/config.js';
import { trimUnattended } from './observe/backlog/trim-unattended.js';
import { readServices } from './read-services.js';

/**
 * Trims the services' log files in place of a stopped agent. Resolves with their paths; none while the agent runs.
 * It doesn't lock the data directory, because that could keep an agent from starting.
 */
export async function trimLogs(options: AgentConfigSources): Promise<string[]> {
  const { dataDir, logFiles } = await readAgentConfig(options);
  if (await isListening(join(dataDir, 'agent.sock'))) return [];
  const trimmed: string[] = [];
  for (const { file, bounded } of (await readServices(dataDir)).flatMap(({ logs }) => logs)) {
    if (file !== undefined && bounded === true)
      trimmed.push(...(await trimUnattended(file, logFiles.maxBytes, join(dataDir, 'spool'))));
  }
  return trimmed;
}

function isListening(path: string): Promise<boolean> {
  const socket = connect(path);
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}
