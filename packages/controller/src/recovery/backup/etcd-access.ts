import { hostname } from 'node:os';
import { listed, lockHolder, ShoalError } from '@shoal/common';
import { type EtcdSettings, prefixOf } from '../../base/config/store-settings.js';
import type { EtcdHealth } from '../../base/etcd/index.js';
import type { Member } from '../../base/roster/roster.js';
import { type CopyProgress, copyData, type DataSize } from '../../base/store/copy.js';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { holderOf } from '../../fleet/takeover/own-place.js';
import type { MoveMark } from './shared-store.js';

/** etcd for a command on a controller's host, which takes no part in elections. */
export interface EtcdAccess {
  readonly prefix: string;
  readonly store: Store;
  members(): Promise<readonly Member[]>;
  /** The name of the leading controller. */
  leader(): Promise<string | null>;
  health(): Promise<EtcdHealth>;
  mark(): Promise<MoveMark | undefined>;
  setMark(mark: MoveMark | undefined): Promise<void>;
}

/**
 * Connects to etcd while `use` runs. `key` is the content of `secrets.key`.
 * @throws ShoalError `etcd-prefix-taken` if the prefix holds anything but this cluster
 */
export async function withEtcd<T>(
  settings: EtcdSettings,
  key: Buffer,
  use: (etcd: EtcdAccess) => Promise<T>,
): Promise<T> {
  const { EtcdClient, EtcdStore, checkPrefix, claimPrefix, health } = await import(
    '../../base/etcd/index.js'
  );
  const { ElectionKeys } = await import('../../base/election/election-keys.js');
  const client = await EtcdClient.open(settings, key);
  try {
    await checkPrefix(client);
    const store = await EtcdStore.open(client);
    return await use({
      prefix: prefixOf(settings),
      store,
      members: async () => (await new ElectionKeys(client).read()).members,
      leader: async () => (await new ElectionKeys(client).read()).leader?.name ?? null,
      health: () => health(client, Date.now()),
      mark: async () => (await getJson<MoveMark>(store, keys.move))?.value,
      async setMark(mark) {
        await claimPrefix(client);
        await store.transact({
          writes: [mark ? putJson(keys.move, mark) : { type: 'delete', key: keys.move }],
        });
      },
    }).finally(() => store.close());
  } finally {
    client.close();
  }
}

/** Who moves data, for the marks in etcd. */
export type Mover = Omit<MoveMark, 'state'>;

/** This data directory as the origin of a command. */
export async function moverOf(dataDir: string, command: string): Promise<Mover> {
  return { command, host: hostname(), holder: await holderOf(dataDir) };
}

/** @throws ShoalError `controller-running` if a process uses the data directory */
export async function refuseLocalController(dataDir: string): Promise<void> {
  const pid = await lockHolder(dataDir);
  if (pid === undefined) return;
  throw new ShoalError('controller-running', `The controller is running (pid ${pid})`, {
    hint: 'Stop it first: systemctl stop shoal-controller. Nodes and their services keep running.',
  });
}

/** @throws ShoalError `controller-running` if any controller has a lease in etcd */
export async function refuseControllers(etcd: EtcdAccess): Promise<void> {
  const names = (await etcd.members()).filter(({ alive }) => alive).map(({ name }) => name);
  if (names.length === 0) return;
  throw new ShoalError('controller-running', `Controllers are running on this etcd: ${listed(names, 10)}`, {
    hint: 'Stop each one: systemctl stop shoal-controller. One that was killed counts as running for a few seconds.',
  });
}

/** Sets a mark, which keeps controllers from using the data. */
export async function closeToControllers(etcd: EtcdAccess, mark: MoveMark): Promise<void> {
  await refuseControllers(etcd);
  const before = await etcd.mark();
  await etcd.setMark(mark);
  // One may have started in between.
  await refuseControllers(etcd).catch(async (error: unknown) => {
    await etcd.setMark(before);
    throw error;
  });
}

/** Replaces the data in etcd and compares it. It stays marked until the caller has retired the source. */
export async function copyToEtcd(
  source: Store,
  etcd: EtcdAccess,
  mover: Mover,
  progress?: CopyProgress,
): Promise<DataSize> {
  await closeToControllers(etcd, { ...mover, state: 'copying' });
  const size = await copyData(source, etcd.store, progress);
  await etcd.setMark({ ...mover, state: 'copied' });
  return size;
}
