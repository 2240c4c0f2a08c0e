import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { listed, lockDirectory, ShoalError } from '@shoal/common';
import type { BaseConfig } from '../../base/config/base-config.js';
import type { ConfigReader, ConfigSources } from '../../base/config/config-reader.js';
import type { EtcdSettings } from '../../base/config/store-settings.js';
import { placeFile } from '../../base/roster/roster.js';
import type { CopyProgress, DataSize } from '../../base/store/copy.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { auditWrite } from '../../records/audit/audit.js';
import { openChainedStore } from '../../records/audit/chained-store.js';
import { openSealingKey, requireSealingKey } from '../../records/vault/sealing-key.js';
import { asDataOwner } from '../backup/data-owner.js';
import {
  closeToControllers,
  copyToEtcd,
  type EtcdAccess,
  type Mover,
  moverOf,
  refuseLocalController,
  withEtcd,
} from '../backup/etcd-access.js';
import { readClusterFiles, writeClusterFiles } from '../backup/records.js';
import { applyStagedData, hasStagedData, stageData } from '../backup/replace-data.js';
import { copyToDirectory, movedError } from '../backup/shared-store.js';
import { storeFileIn, withStore } from '../backup/store-copies.js';
import { writeStorePointer } from '../backup/store-pointer.js';
import { checkStoreFormat } from '../migrations/migrate-store.js';
import { explainAccess, openConfigEditor } from './config-file.js';

/** Where to move the cluster of this host's controller. */
export interface MigrateOptions extends ConfigSources {
  readonly to: 'etcd' | 'embedded';
  /** Leave etcd although other controllers haven't handed over their history. */
  readonly force?: boolean;
  /** For the audit log. */
  readonly by: string;
  readonly progress?: CopyProgress;
}

/** A finished move. */
export interface MigrateResult {
  readonly to: MigrateOptions['to'];
  readonly prefix: string;
  /** What was copied and compared; null if an earlier run did that. */
  readonly copied: DataSize | null;
  /** The directory with the former embedded store. */
  readonly replaced: string | null;
}

type Outcome = Pick<MigrateResult, 'copied' | 'replaced'>;

interface Move extends Pick<MigrateOptions, 'to' | 'force' | 'by' | 'progress'> {
  readonly dataDir: string;
  readonly name: string;
  readonly key: Buffer;
  readonly etcd: EtcdAccess;
  readonly mover: Mover;
}

const doneEarlier: Outcome = { copied: null, replaced: null };

function noCluster(where: string): ShoalError {
  return new ShoalError('store-source-empty', `There is no cluster in ${where}`, {
    hint: 'Check dataDir and store.etcd in controller.yaml.',
  });
}

function occupied(where: string, hint: string): ShoalError {
  return new ShoalError('store-target-occupied', `There is already a cluster in ${where}`, {
    hint: `Nothing was changed. ${hint}`,
  });
}

async function audit(target: Store, { to, by, key }: Move, size: DataSize): Promise<void> {
  const { store } = await openChainedStore(target, key);
  const actor = { name: by, door: 'controller' } as const;
  const input = { to, records: size.keys };
  await store.transact({
    writes: [auditWrite({ at: Date.now(), actor, operation: 'controller.migrate', input, outcome: 'ok' })],
  });
}

/** The mark in etcd is removed last, so the two stores are never usable at the same time. */
async function toEtcd(move: Move): Promise<Outcome> {
  const { dataDir, etcd, mover, progress } = move;
  const mark = await etcd.mark();
  const hasCluster = (await etcd.store.get(keys.cluster)) !== undefined;
  if (!existsSync(storeFileIn(dataDir))) {
    if (mark?.state === 'copied' && mark.holder === mover.holder) await etcd.setMark(undefined);
    else if (mark !== undefined) throw movedError(mark);
    if (!hasCluster) throw noCluster(dataDir);
    return doneEarlier;
  }
  if (hasCluster && mark === undefined)
    throw occupied(
      `etcd under ${etcd.prefix}`,
      'Choose another store.etcd.prefix, or join that cluster: shoal controller add',
    );
  const copied = await withStore(dataDir, (source) => copyToEtcd(source, etcd, mover, progress));
  await audit(etcd.store, move, copied);
  const replaced = await stageData(dataDir, Date.now(), async (directory) => {
    await writeStorePointer(directory);
    // This moves the originals to the former store, so that it can be restored.
    await writeClusterFiles(directory, await readClusterFiles(dataDir));
  });
  await applyStagedData(dataDir);
  await etcd.setMark(undefined);
  return { copied, replaced };
}

async function refuseLosingHistory({ etcd, name, force }: Move): Promise<void> {
  const others = (await etcd.members()).map((member) => member.name).filter((other) => other !== name);
  if (force || others.length === 0) return;
  throw new ShoalError(
    'controller-has-history',
    `The cluster has other controllers, with their own logs and metrics: ${listed(others, 10)}`,
    {
      hint: 'Start this controller and remove each of them: shoal controller rm NAME. To leave their history behind, stop them and add --force.',
    },
  );
}

/** The mark in etcd is set first, and stays. */
async function toEmbedded(move: Move): Promise<Outcome> {
  const { dataDir, etcd, mover, progress } = move;
  const mark = await etcd.mark();
  if (mark !== undefined && (mark.state !== 'moved-out' || mark.holder !== mover.holder))
    throw movedError(mark);
  if ((await etcd.store.get(keys.cluster)) === undefined) throw noCluster(`etcd under ${etcd.prefix}`);
  if (existsSync(storeFileIn(dataDir))) {
    if (mark !== undefined) return doneEarlier;
    throw occupied(join(dataDir, 'store'), "Move that folder away if you don't need it.");
  }
  await checkStoreFormat(etcd.store);
  await refuseLosingHistory(move);
  await closeToControllers(etcd, { ...mover, state: 'moved-out' });
  let copied: DataSize | null = null;
  await stageData(dataDir, Date.now(), async (directory) => {
    const size = await copyToDirectory(etcd.store, dataDir, directory, progress);
    await withStore(directory, (target) => audit(target, move, size));
    copied = size;
  }).catch(async (error: unknown) => {
    if (!hasStagedData(dataDir)) await etcd.setMark(mark);
    throw error;
  });
  await rm(join(dataDir, placeFile), { force: true });
  await applyStagedData(dataDir);
  return { copied, replaced: null };
}

/** Checks an embedded store, and that the key fits its secrets. */
async function keyOf(dataDir: string): Promise<Buffer> {
  if (!existsSync(storeFileIn(dataDir))) return requireSealingKey(dataDir);
  return withStore(dataDir, async (store) => {
    if ((await store.get(keys.cluster)) === undefined) throw noCluster(dataDir);
    await checkStoreFormat(store);
    const key = await openSealingKey(dataDir, store);
    if (ShoalError.is(key)) throw key;
    return key;
  });
}

async function moveData(
  { dataDir, name = hostname() }: BaseConfig,
  settings: EtcdSettings,
  options: MigrateOptions,
): Promise<MigrateResult> {
  const { to } = options;
  await refuseLocalController(dataDir);
  const lock = await lockDirectory(dataDir);
  try {
    await applyStagedData(dataDir);
    const key = await keyOf(dataDir);
    const mover = await moverOf(dataDir, `shoal controller migrate --to ${to}`);
    return await withEtcd(settings, key, async (etcd) => {
      const move = { ...options, dataDir, name, key, etcd, mover };
      return { to, prefix: etcd.prefix, ...(await (to === 'etcd' ? toEtcd(move) : toEmbedded(move))) };
    });
  } finally {
    await lock.release();
  }
}

/**
 * Moves a stopped cluster between the embedded store and the configured etcd. Leaving etcd also removes `store`
 * from the configuration file. It can be interrupted at any point and repeated. See docs/internals/decisions/0041.
 */
export async function migrateCluster(options: MigrateOptions, reader: ConfigReader): Promise<MigrateResult> {
  const config = await reader.read(options);
  const settings = config.store?.etcd;
  if (settings === undefined) {
    throw new ShoalError('store-not-etcd', "store.etcd isn't set in controller.yaml", {
      hint: `Name the etcd to move ${options.to === 'etcd' ? 'to' : 'from'}: store: { etcd: { endpoints: [https://HOST:2379] } }`,
    });
  }
  try {
    const editor = options.to === 'embedded' ? await openConfigEditor(options) : undefined;
    const result = await asDataOwner(config.dataDir, () => moveData(config, settings, options));
    await editor?.change({ store: undefined });
    return result;
  } catch (thrown) {
    return explainAccess(thrown);
  }
}
