import { spawnSync } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { tinyDisk } from '@shoal/common/testing/tiny-disk';
import type { Test } from 'tap';
import { putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import type { Store } from '../../base/store/store.js';
import { logger } from '../../controller.test.support.js';
import { type BackupDeps, Backups } from './backups.js';
import type { BackupSettings } from './settings.js';

/** The interval of the schedule in `backupWorld`, ms. */
export const day = 86_400_000;

/** The dependencies of `Backups`, which tests can change. */
export interface BackupWorld {
  now: number;
  isHeld: boolean;
  readonly store: Store;
  /** Returns after the backup that was due. */
  start(): Promise<Backups>;
}

/** The cluster `c1`, which keeps two daily backups. */
export async function backupWorld(
  t: Test,
  dataDir: string,
  settings: Partial<BackupSettings>,
  findOffSite: BackupDeps['findOffSite'] = async () => undefined,
): Promise<BackupWorld> {
  const store = new MemoryStore();
  const cluster = { id: 'c1', name: 'shoal' };
  await store.transact({ writes: [putJson(keys.cluster, cluster)] });
  const config = { dataDir, backup: { everyMs: day, keep: 2, ...settings } };
  const parts = { config, configFile: undefined, store, cluster, logger, timeline: { add: () => undefined } };
  const world: BackupWorld = {
    now: Date.UTC(2027, 0, 1),
    isHeld: false,
    store,
    async start() {
      const backups = new Backups({
        ...parts,
        findOffSite,
        isPaused: () => world.isHeld,
        now: () => world.now,
      });
      t.teardown(() => backups.stop());
      await backups.start();
      await backups.runIfDue();
      await backups.exportKey();
      return backups;
    },
  };
  return world;
}

/** An empty disk of 24 MiB. The test must declare `needs('mount')`. */
export function smallDisk(): string {
  return tinyDisk(24 * 1024);
}

/** Fills a `smallDisk`, except for one page; returns the function that frees it. */
export function fillDisk(mount: string): () => Promise<void> {
  spawnSync('sh', ['-c', 'head -c 25M /dev/zero > filler; truncate -s -4096 filler'], { cwd: mount });
  return () => rm(join(mount, 'filler'));
}

/**
 * Runs module code in this folder, in a process that gets SIGKILL at its `step`th rename, rmdir or call of
 * `step()`. Returns false if it finished before.
 */
export function killedAt(step: number, code: string): boolean {
  const script = `import fs from 'node:fs/promises';
    import { syncBuiltinESMExports } from 'node:module';
    let left = ${step};
    const step = () => --left === 0 && process.kill(process.pid, 'SIGKILL');
    for (const name of ['rename', 'rmdir']) {
      const real = fs[name];
      fs[name] = (...args) => step() || real(...args);
    }
    syncBuiltinESMExports();
    ${code}`;
  const { signal, status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], {
    cwd: import.meta.dirname,
  });
  if (signal !== 'SIGKILL' && status !== 0) throw new Error(`${signal ?? status}: ${stderr}`);
  return signal === 'SIGKILL';
}
