import { join } from 'node:path';
import type { Logger } from '@shoal/common';
import { convergePaths } from './converge/context/paths.js';
import { lostState } from './converge/model/state-file.js';
import { recoverFile, replaceDamaged } from './host/mirrored-file.js';

/**
 * Repairs the files that an agent needs to start. Returns a sentence for each one that was damaged. An identity or
 * secrets that are lost stay as they are, and their readers explain what to do.
 */
export async function recoverFiles(dataDir: string, logger: Logger): Promise<string[]> {
  const { state } = convergePaths(dataDir);
  const found: string[] = [];
  for (const path of [join(dataDir, 'identity.json'), join(dataDir, 'converge', 'secrets.json'), state]) {
    const recovery = await recoverFile(path);
    if (recovery === 'restored')
      found.push(`${path} was damaged or outdated, and was restored from its copy`);
    if (recovery !== 'lost' || path !== state) continue;
    await replaceDamaged(path, lostState);
    found.push(`${path} was damaged and had no copy, so the configuration is applied again`);
  }
  for (const text of found) logger.error(text);
  return found;
}
