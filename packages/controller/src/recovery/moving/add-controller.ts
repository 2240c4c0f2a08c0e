import { open, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { type JoinToken, parseJoinToken, readIfExists, ShoalError, writeFileAtomic } from '@shoal/common';
import type { BaseConfig } from '../../base/config/base-config.js';
import type { ConfigReader, ConfigSources } from '../../base/config/config-reader.js';
import { placeFile } from '../../base/roster/roster.js';
import { keys } from '../../base/store/keys.js';
import { newSecret } from '../../people/access/secrets.js';
import { keyFile } from '../../records/vault/sealing-key.js';
import { activate } from '../backup/activate.js';
import { asDataOwner } from '../backup/data-owner.js';
import { withEtcd } from '../backup/etcd-access.js';
import { writeClusterFiles } from '../backup/records.js';
import { hasStagedData, stageData, stageEmptyHistory } from '../backup/replace-data.js';
import { presentCluster } from '../backup/restore-checks.js';
import { writeStorePointer } from '../backup/store-pointer.js';
import { explainAccess, openConfigEditor } from './config-file.js';
import type { ControllerSetup } from './controller-changes.js';
import { requestSetup } from './request-setup.js';
import { mergeSettings, pathsIn, type Settings } from './shared-settings.js';

/** The cluster that this host should join. `flags` are also written to the configuration file. */
export interface AddOptions extends ConfigSources {
  /** Any controller of the cluster: host or host:port. */
  readonly server: string;
  /** From `shoal controller token`. */
  readonly token: string;
  /** Replace another cluster on this host, even if it is in use. */
  readonly force?: boolean;
}

/** A host that is set up as a controller. */
export interface AddResult {
  readonly name: string;
  readonly cluster: string;
  readonly configFile: string;
  /** The settings that were written, and this host's own that differ from the cluster's. */
  readonly written: readonly string[];
  readonly kept: readonly string[];
  /** The directory with this host's former data. */
  readonly replaced: string;
  /** Whether the controller was running and has restarted in the cluster. */
  readonly running: boolean;
}

/** The first use binds a token to this file's content, so that only this host can try again. */
const hostSecretFile = 'add-secret';
const again = 'run this command again. The same token works on this host until it expires.';

async function hostSecretIn(dataDir: string): Promise<string> {
  const path = join(dataDir, hostSecretFile);
  const secret = (await readIfExists(path)) ?? newSecret();
  await writeFileAtomic(path, secret);
  return secret;
}

/** Returns whether the data directory already belongs to the token's cluster. */
async function checkHost(dataDir: string, { clusterId }: JoinToken, force: boolean): Promise<boolean> {
  if (hasStagedData(dataDir)) await activate(dataDir);
  const present = await presentCluster(dataDir, clusterId, force);
  if (present === undefined || present.id === clusterId || present.isEmpty || force)
    return present?.id === clusterId;
  throw new ShoalError(
    'store-target-occupied',
    `This host's controller manages another cluster (${present.id})`,
    {
      hint: 'Nothing was changed. To replace that cluster and lose contact with its nodes, add --force.',
    },
  );
}

async function checkFiles(settings: Settings, { absent }: ControllerSetup): Promise<void> {
  const missing: string[] = [];
  for (const { setting, path } of pathsIn(settings)) {
    const file = await open(path).catch(() => undefined);
    await file?.close();
    if (file === undefined && !absent.includes(path)) missing.push(`${path} (${setting})`);
  }
  if (missing.length === 0) return;
  throw new ShoalError(
    'controller-files-missing',
    `The cluster's settings name files that the controller can't read on this host: ${missing.join(', ')}`,
    {
      hint: `Copy them here and let the controller's user read them, then ${again}`,
    },
  );
}

async function checkEtcd(
  { store, dataDir }: BaseConfig,
  name: string,
  { files }: ControllerSetup,
): Promise<void> {
  const notFound = new ShoalError(
    'store-source-empty',
    "The cluster isn't in the etcd that store.etcd names",
    {
      hint: `Compare store.etcd on this host and on the leader, then ${again}`,
    },
  );
  if (store?.etcd === undefined) throw notFound;
  const members = await withEtcd(store.etcd, Buffer.from(files[keyFile] ?? '', 'base64'), async (etcd) => {
    if ((await etcd.store.get(keys.cluster)) === undefined) throw notFound;
    return etcd.members();
  });
  const place = await readIfExists(join(dataDir, placeFile));
  const own = members.find(({ id }) => place?.includes(id));
  if (own !== undefined) {
    throw new ShoalError(
      'controller-name-in-use',
      `This host is already controller ${own.name} of the cluster`,
      {
        hint: `To set it up again, first run: shoal controller rm ${own.name}`,
      },
    );
  }
  if (!members.some((member) => member.name === name)) return;
  throw new ShoalError('controller-name-in-use', `The cluster already has a controller named "${name}"`, {
    hint: `Add --name NAME, or remove that one with "shoal controller rm ${name}", then ${again}`,
  });
}

async function replaceData(dataDir: string, { files }: ControllerSetup, keepHistory: boolean) {
  const replaced = await stageData(dataDir, Date.now(), async (directory) => {
    await writeStorePointer(directory);
    await writeClusterFiles(directory, files);
    if (!keepHistory) await stageEmptyHistory(directory);
    await rm(join(dataDir, placeFile), { force: true });
  });
  const running = await activate(dataDir);
  await rm(join(dataDir, hostSecretFile));
  return { replaced, running };
}

async function add(options: AddOptions, reader: ConfigReader): Promise<AddResult> {
  const token = parseJoinToken(options.token, 'shoal controller token');
  const editor = await openConfigEditor(options);
  const { dataDir, name = hostname() } = await reader.read(options);
  const own = await reader.written(options);
  const { isSameCluster, setup } = await asDataOwner(dataDir, async () => ({
    isSameCluster: await checkHost(dataDir, token, options.force === true),
    setup: await requestSetup(options.server, token, { name, hostSecret: await hostSecretIn(dataDir) }),
  }));
  const { taken, kept } = mergeSettings(own, setup.settings);
  const given = Object.entries(own).filter(([path]) => path in (options.flags ?? {}));
  const changes = { ...Object.fromEntries(given), ...taken };
  const config = await reader.read({ ...options, flags: changes });
  await asDataOwner(dataDir, async () => {
    await checkFiles({ ...own, ...changes }, setup);
    await checkEtcd(config, name, setup);
  });
  await editor.change(changes);
  return {
    name,
    cluster: config.cluster.name,
    configFile: editor.path,
    written: Object.keys(changes),
    kept,
    ...(await asDataOwner(dataDir, () => replaceData(dataDir, setup, isSameCluster))),
  };
}

/**
 * Makes this host's controller, running or not, a member of a cluster on etcd. Its data and configuration are only
 * changed after it has read the cluster from etcd with the new settings.
 */
export function addController(options: AddOptions, reader: ConfigReader): Promise<AddResult> {
  return add(options, reader).catch(explainAccess);
}
