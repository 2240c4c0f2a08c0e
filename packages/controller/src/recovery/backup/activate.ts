import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { lockDirectory, lockHolder, ShoalError } from '@shoal/common';
import { credentialsFile } from '../../records/cluster/credentials-file.js';
import { applyStagedData, hasStagedData } from './replace-data.js';

const restartMs = 120_000;

/** Sends a signal; false if the process has ended. */
function signal(pid: number, name: 'SIGHUP' | 0): boolean {
  try {
    return process.kill(pid, name);
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === 'ESRCH') return false;
    throw thrown;
  }
}

/** Moves staged data into place, or has the running controller do it. Returns whether one runs afterwards. */
export async function activate(dataDir: string): Promise<boolean> {
  const deadline = performance.now() + restartMs;
  let asked: number | undefined;
  for (; performance.now() < deadline; await delay(100)) {
    // The controller writes new credentials when it accepts requests.
    if (!hasStagedData(dataDir) && existsSync(join(dataDir, credentialsFile))) return true;
    if (asked !== undefined && signal(asked, 0)) continue;
    asked = await lockHolder(dataDir);
    if (asked !== undefined) signal(asked, 'SIGHUP');
    else if (await applyUnlessLocked(dataDir)) return false;
  }
  throw new ShoalError('restore-unfinished', "The data is ready, but the controller didn't restart with it", {
    hint: 'Restart it to finish: systemctl restart shoal-controller',
  });
}

async function applyUnlessLocked(dataDir: string): Promise<boolean> {
  const lock = await lockDirectory(dataDir).catch((error: unknown) => {
    if (ShoalError.from(error).reason === 'data-directory-in-use') return undefined;
    throw error;
  });
  if (lock === undefined) return false;
  await applyStagedData(dataDir).finally(() => lock.release());
  return true;
}
