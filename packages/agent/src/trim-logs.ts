import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { convergePaths } from './converge/context/paths.js';
import { StateFile } from './converge/model/state-file.js';
import { type AgentConfigSources, readAgentConfig } from './host/config.js';
import { dataFile } from './host/data-files.js';
import { trimUnattended } from './observe/backlog/trim-unattended.js';
import { SecretStore } from './trust/secrets/secret-store.js';

/**
 * Trims the services' log files in place of a stopped agent. Resolves with their paths; none while the agent runs.
 * It doesn't lock the data directory, because that could keep an agent from starting.
 */
export async function trimLogs(options: AgentConfigSources): Promise<string[]> {
  const { dataDir, logFiles } = await readAgentConfig(options);
  if (await isListening(join(dataDir, 'agent.sock'))) return [];
  const secrets = new SecretStore(dataDir);
  // Loading would create a missing key.
  if (existsSync(dataFile(dataDir, 'secretsKey'))) await secrets.loadKey();
  const state = new StateFile(convergePaths(dataDir).state, secrets);
  await state.load();
  const trimmed: string[] = [];
  for (const { file, bounded } of state.current.services.flatMap(({ logs }) => logs)) {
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
