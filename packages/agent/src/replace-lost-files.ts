import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { parseAddress } from '@shoal/common';
import { journalFiles } from './converge/attempt/journal.js';
import { revisionDirectories } from './converge/attempt/left-journals.js';
import { convergePaths } from './converge/context/paths.js';
import { recalledState } from './converge/model/recalled-state.js';
import { StateFile } from './converge/model/state-file.js';
import type { AgentDeps } from './create-modules.js';
import { dataFile } from './host/data-files.js';
import { isLost, markLost } from './host/mirrored-file.js';
import { loadKnownMembers, saveKnownMembers } from './membership/known-members.js';
import { NodeListKeeper, saveNodeList } from './membership/node-list-keeper.js';
import { rebuildMembers, rebuildNodeList } from './membership/rebuild-members.js';
import type { Serials } from './recover-files.js';

type Deps = Pick<AgentDeps, 'config' | 'logger' | 'secrets' | 'identity' | 'address' | 'damage'>;

/** Fills in for lost files with what the other files know, so that the loss changes nothing for services. */
export async function replaceLostFiles(deps: Deps, serials: Serials): Promise<void> {
  const { config, secrets, identity, damage } = deps;
  const paths = convergePaths(config.dataDir);
  await secrets.load();
  const state = await loadState(deps, serials);
  const journals = await revisionDirectories(paths);
  await damage.scan([config.dataDir, dirname(paths.state), ...journals, paths.run]);
  const isIncomplete =
    !secrets.covers(state.current.manifest) ||
    journals.flatMap((directory) => Object.values(journalFiles(directory))).some(isLost) ||
    (config.cluster !== undefined && identity.isLost);
  // Without a manifest the agent changes nothing, and the controller offers it again.
  if (isIncomplete) await state.update({ running: null, manifest: null, isLost: true });
  const canResume = !isIncomplete && state.current.recalled === undefined;
  for (const directory of canResume ? [] : journals.filter(existsSync)) {
    await rm(paths.unfinished, { recursive: true, force: true });
    await rename(directory, paths.unfinished);
  }
  await replaceMembers(deps, state);
}

async function loadState(
  { config: { dataDir }, secrets, identity }: Deps,
  serials: Serials,
): Promise<StateFile> {
  const path = dataFile(dataDir, 'state');
  const { members } = await loadKnownMembers(dataDir);
  const { tags = {} } = members.find(({ name }) => name === identity.current?.node) ?? {};
  const stored = new StateFile(path, secrets);
  await stored.load();
  // Its copy is outdated too if the node has announced a newer revision since.
  const isOutdated =
    Number(serials.get('members')) > Number(serials.get('state')) &&
    Number(tags['rev']) > Number(stored.current.running?.revision);
  if (isOutdated) await markLost(path);
  if (!isLost(path)) return stored;
  const recalled = new StateFile(path, secrets);
  await recalled.update(recalledState(tags));
  return recalled;
}

async function replaceMembers(
  { config: { dataDir }, identity, address, logger }: Deps,
  state: StateFile,
): Promise<void> {
  if (identity.current === undefined) return;
  const { clusterId } = identity.current;
  const pooled = Object.values(state.current.pools).flat();
  if (isLost(dataFile(dataDir, 'members'))) {
    const list = new NodeListKeeper(dataDir, logger, () => {});
    await list.load(clusterId);
    await saveKnownMembers(dataDir, rebuildMembers(pooled, list.nodes, parseAddress(address).port));
  }
  const path = dataFile(dataDir, 'nodeList');
  if (isLost(path)) {
    const { members } = await loadKnownMembers(dataDir);
    const nodes = rebuildNodeList([...pooled, ...members], state.current.proxies);
    // Without a digest, the controller sends its whole list.
    await saveNodeList(path, { clusterId, digest: '', nodes });
  }
}
