import { existsSync } from 'node:fs';
import { convergePaths } from './converge/context/paths.js';
import type { ServiceInForce } from './converge/model/state.js';
import { StateFile } from './converge/model/state-file.js';
import { dataFile } from './host/data-files.js';
import { SecretStore } from './trust/secrets/secret-store.js';

/** The services in force, for a process other than the agent. It neither locks nor changes the data directory. */
export async function readServices(dataDir: string): Promise<readonly ServiceInForce[]> {
  const secrets = new SecretStore(dataDir);
  // Loading would create a missing key.
  if (existsSync(dataFile(dataDir, 'secretsKey'))) await secrets.loadKey();
  const state = new StateFile(convergePaths(dataDir).state, secrets);
  await state.load();
  return state.current.services;
}
