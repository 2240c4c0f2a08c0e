import { execFile } from 'node:child_process';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { messageOf, plainText, type UpgradeStep } from '@shoal/common';
import { credentialsFile } from '../../records/cluster/credentials-file.js';

const timeout = 60_000;

/**
 * Runs `shoal upgrade check` from the package of a newer version, which root has staged. Only that version knows what it
 * changes. A check that fails is a step that stops the upgrade. Only one may run at a time.
 */
export async function runStagedChecks(packageFile: string, dataDir: string): Promise<readonly UpgradeStep[]> {
  const run = promisify(execFile);
  const directory = join(dataDir, 'upgrade-check');
  const remove = () => rm(directory, { recursive: true, force: true });
  try {
    await remove();
    await mkdir(directory);
    await run('dpkg-deb', ['--extract', packageFile, directory], { timeout });
    const args = ['upgrade', 'check', '--json', '--credentials', join(dataDir, credentialsFile)];
    const { stdout } = await run(join(directory, 'usr/bin/shoal'), args, { timeout });
    return (JSON.parse(stdout) as { steps: UpgradeStep[] }).steps;
  } catch (error) {
    const cause = plainText((error as { stderr?: string }).stderr || messageOf(error), 400);
    return [
      { name: 'unchecked', services: [], text: `The new version's checks failed: ${cause}`, stops: true },
    ];
  } finally {
    await remove();
  }
}
