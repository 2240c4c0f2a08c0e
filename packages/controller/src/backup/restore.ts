import { existsSync } from 'node:fs';
import { mkdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type BackupContentView, lockDirectory, lockHolder, messageOf, ShoalError } from '@shoal/common';
import { credentialsFile, readCredentials } from '../cluster/credentials-file.js';
import { type ControllerConfig, type ControllerConfigSources, readControllerConfig } from '../config.js';
import { checkSpace } from './disk.js';
import { inspect } from './inspect.js';
import { applyStagedData, hasStagedData, stageData } from './replace-data.js';
import { checkRestore, presentCluster } from './restore-checks.js';
import { type BackupChoice, openSource, type Source } from './source.js';
import { restoredConfigFile, writeData } from './write-data.js';

/** What to restore, and the configuration of the controller that gets it. */
export interface RestoreOptions extends BackupChoice, ControllerConfigSources {
  /** Accept a backup from another cluster, or from a newer version with the same format. */
  readonly force?: boolean;
  /** For the audit log. */
  readonly by: string;
  /** Called after all checks, before anything is changed. Throws to cancel. */
  readonly confirm: (content: BackupContentView, dataDir: string) => Promise<void>;
}

/** A finished restore. */
export interface RestoreResult extends BackupContentView {
  /** The directory with the replaced data. */
  readonly replaced: string;
  /** The `controller.yaml` from the backup, for comparison; null if it has none. */
  readonly configuration: string | null;
  /** Whether the controller runs with the restored data. */
  readonly running: boolean;
}

const restartMs = 120_000;

/** Opens and checks a backup without changing anything. */
export async function verifyBackup(
  options: BackupChoice & ControllerConfigSources,
): Promise<BackupContentView> {
  const source = await openSource(options, () => readControllerConfig(options));
  try {
    return (await inspect(source.records(), options.backup)).content;
  } finally {
    await source.close?.();
  }
}

/**
 * Replaces the data of this host's controller, whether it runs or not. A process of root becomes the owner of
 * the data directory for good: files get the right owner, and root follows no links that this user planted.
 */
export async function restoreBackup(options: RestoreOptions): Promise<RestoreResult> {
  const config = await readControllerConfig(options);
  const source = await openSource(options, async () => config);
  try {
    await mkdir(config.dataDir, { recursive: true, mode: 0o700 });
    const { uid, gid } = await stat(config.dataDir);
    if (process.getuid?.() === 0 && uid !== 0) {
      process.setgroups?.([gid]);
      process.setgid?.(gid);
      process.setuid?.(uid);
    }
    return await restoreFrom(source, config, options);
  } catch (cause) {
    if (!['EACCES', 'EPERM', 'EROFS'].includes((cause as NodeJS.ErrnoException).code ?? '')) throw cause;
    throw new ShoalError('restore-not-permitted', `The restore failed: ${messageOf(cause)}`, {
      hint: `Run it as root. Everything in ${config.dataDir}, and a directory to restore from, must belong to the controller's user.`,
      cause,
    });
  } finally {
    await source.close?.();
  }
}

async function restoreFrom(
  source: Source,
  config: ControllerConfig,
  options: RestoreOptions,
): Promise<RestoreResult> {
  const { dataDir } = config;
  const { by, force = false } = options;
  const { content, storeBytes } = await inspect(source.records(), options.backup);
  // An interrupted restore is completed first.
  if (hasStagedData(dataDir)) await activate(dataDir);
  const present = await presentCluster(dataDir, content.clusterId, force);
  checkRestore(content, present, config.cluster.name, force);
  // LMDB's pages may be only half full.
  checkSpace(dataDir, 2 * storeBytes, 'restore the backup beside the current data');
  await options.confirm(content, dataDir);
  const at = Date.now();
  const usedKey = source.key?.recipient;
  const state =
    usedKey === undefined
      ? {}
      : {
          lastGoodAt: content.createdAt,
          usedKey,
          ...(options.keyFile === undefined ? {} : { savedKey: usedKey }),
        };
  const hasLicenseFile = config.license !== undefined && existsSync(config.license);
  const adminGeneration = await adminGenerationIn(dataDir, content.clusterId);
  let configuration: string | null = null;
  const replaced = await stageData(dataDir, at, async (directory) => {
    await writeData(directory, source.records(), { at, by, content, state, hasLicenseFile, adminGeneration });
    if (existsSync(join(directory, restoredConfigFile))) configuration = join(dataDir, restoredConfigFile);
    if (present === undefined || present.id === content.clusterId) return;
    // Another cluster's telemetry is moved away with its data.
    for (const name of ['logs', 'stats', 'traffic', 'history'])
      await mkdir(join(directory, name), { mode: 0o700 });
  });
  return { ...content, replaced, configuration, running: await activate(dataDir) };
}

/** From the file, because the store may be damaged or in use. */
async function adminGenerationIn(dataDir: string, clusterId: string): Promise<number> {
  const credentials = await readCredentials(join(dataDir, credentialsFile));
  return credentials?.clusterId === clusterId ? (credentials.generation ?? 0) : 0;
}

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
async function activate(dataDir: string): Promise<boolean> {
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
    hint: 'Restart it to finish the restore: systemctl restart shoal-controller',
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
