import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type BackupContentView, messageOf, ShoalError } from '@shoal/common';
import type { ConfigReader, ConfigSources } from '../../base/config/config-reader.js';
import { placeFile } from '../../base/roster/roster.js';
import { credentialsFile, readCredentials } from '../../records/cluster/credentials-file.js';
import { activate } from './activate.js';
import { asDataOwner, isNotPermitted } from './data-owner.js';
import { checkSpace } from './disk.js';
import { refuseLocalController } from './etcd-access.js';
import { inspect } from './inspect.js';
import { listedFiles, type RestoredFiles, restoreFiles } from './large-files.js';
import { readClusterFiles, writeClusterFiles } from './records.js';
import { hasStagedData, stageData, stageEmptyHistory } from './replace-data.js';
import { checkRestore, presentCluster } from './restore-checks.js';
import { finishRestoreToEtcd, restoreToEtcd } from './restore-to-etcd.js';
import type { BackupConfig } from './settings.js';
import { type BackupChoice, openSource, type Source } from './source.js';
import { restoredConfigFile, writeData } from './write-data.js';

/** What to restore, and the configuration of the controller that gets it. */
export interface RestoreOptions extends BackupChoice, ConfigSources {
  /** Accept a backup from another cluster, or from a newer version with the same format. */
  readonly force?: boolean;
  /** For the audit log. */
  readonly by: string;
  /** Called after all checks, before anything is changed. Throws to cancel. */
  readonly confirm: (content: BackupContentView, where: string) => Promise<void>;
}

/** A finished restore. */
export interface RestoreResult extends BackupContentView {
  /** The directory with the replaced data. */
  readonly replaced: string;
  /** The `controller.yaml` from the backup, for comparison; null if it has none. */
  readonly configuration: string | null;
  /** Whether the controller runs with the restored data. */
  readonly running: boolean;
  /** Absent if no uploads or images are stored beside the backup. */
  readonly files?: RestoredFiles;
}

/** Opens and checks a backup without changing anything. */
export async function verifyBackup(
  options: BackupChoice & ConfigSources,
  reader: ConfigReader<BackupConfig>,
): Promise<BackupContentView> {
  const source = await openSource(options, () => reader.read(options));
  try {
    return (await inspect(source.records(), options.backup)).content;
  } finally {
    await source.close?.();
  }
}

/**
 * Replaces the data of this host's controller, whether it runs or not. A process of root becomes the owner of
 * the data directory for good. On etcd, it replaces the data of all controllers, which must be stopped.
 */
export async function restoreBackup(
  options: RestoreOptions,
  reader: ConfigReader<BackupConfig>,
): Promise<RestoreResult> {
  const config = await reader.read(options);
  const source = await openSource(options, async () => config);
  try {
    return await asDataOwner(config.dataDir, () => restoreFrom(source, config, options), { forGood: true });
  } catch (cause) {
    if (!isNotPermitted(cause)) throw cause;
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
  config: BackupConfig,
  options: RestoreOptions,
): Promise<RestoreResult> {
  const { dataDir } = config;
  const etcd = config.store?.etcd;
  if (etcd !== undefined) await refuseLocalController(dataDir);
  const { by, force = false } = options;
  const { content, storeBytes } = await inspect(source.records(), options.backup);
  // An interrupted restore is completed first.
  if (hasStagedData(dataDir)) await activate(dataDir);
  const present = await presentCluster(dataDir, content.clusterId, force);
  checkRestore(content, present, config.cluster.name, force);
  // LMDB's pages may be only half full.
  checkSpace(dataDir, 2 * storeBytes, 'restore the backup beside the current data');
  await options.confirm(content, etcd === undefined ? dataDir : 'etcd');
  const { destination, key } = source;
  const listed = destination ? await listedFiles(source.records()) : [];
  const files =
    destination && key && listed.length > 0
      ? await restoreFiles(listed, { destination, key, clusterId: content.clusterId }, dataDir)
      : undefined;
  const at = Date.now();
  const usedKey = source.key?.recipient;
  const state =
    usedKey === undefined
      ? {}
      : {
          lastGoodAt: content.createdAt,
          usedKey,
          ...(destination && !(await destination.isLocal()) && { leftHostAt: content.createdAt }),
          ...(options.keyFile === undefined ? {} : { savedKey: usedKey }),
        };
  const hasLicenseFile = config.license !== undefined && existsSync(config.license);
  const adminGeneration = await adminGenerationIn(dataDir, content.clusterId);
  let configuration: string | null = null;
  let replacedInEtcd: string | undefined;
  const isSameCluster = present?.id === content.clusterId;
  const replaced = await stageData(dataDir, at, async (directory) => {
    // The copy of an embedded store has no keys, and both the audit log and etcd need secrets.key.
    if (isSameCluster) await writeClusterFiles(directory, await readClusterFiles(dataDir));
    await writeData(directory, source.records(), { at, by, content, state, hasLicenseFile, adminGeneration });
    if (existsSync(join(directory, restoredConfigFile))) configuration = join(dataDir, restoredConfigFile);
    if (etcd !== undefined) replacedInEtcd = await restoreToEtcd(etcd, directory, dataDir, at);
    if (present !== undefined && !isSameCluster) await stageEmptyHistory(directory);
    if (etcd === undefined || !isSameCluster) await rm(join(dataDir, placeFile), { force: true });
  });
  const running = await activate(dataDir);
  if (etcd !== undefined) await finishRestoreToEtcd(etcd, dataDir);
  return {
    ...content,
    replaced: replacedInEtcd ?? replaced,
    configuration,
    running,
    ...(files && { files }),
  };
}

/** From the file, because the store may be damaged or in use. */
async function adminGenerationIn(dataDir: string, clusterId: string): Promise<number> {
  const credentials = await readCredentials(join(dataDir, credentialsFile));
  return credentials?.clusterId === clusterId ? (credentials.generation ?? 0) : 0;
}
