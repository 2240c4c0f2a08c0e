import assert from 'node:assert';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { jsonObject, listIfExists } from '@shoal/common';
import { journalFiles, parseEntries } from './converge/attempt/journal.js';
import { convergePaths } from './converge/context/paths.js';
import { openServices } from './converge/model/state-file.js';
import { type DataFile, dataFile } from './host/data-files.js';
import { markLost, recoverFile, type VersionOf } from './host/mirrored-file.js';
import { noteVersion } from './supervise/launch.js';
import { isWholePosition } from './supervise/output-file.js';
import { isWholeMark } from './trust/enroll/checkpoint-files.js';
import { parseIdentity } from './trust/enroll/stored-identity.js';
import { parseNodeKey } from './trust/secrets/node-key.js';
import type { SecretStore } from './trust/secrets/secret-store.js';

/** The controller sends these again, so they have no copy. */
const unmirrored = {
  checkpointMark: isWholeMark,
  checkpointCopy: (bytes: Buffer) => bytes.length > 0,
} as const;

type MirroredFile = Exclude<DataFile, 'secretsKey' | keyof typeof unmirrored>;

/** The serial of each file; NaN: unknown. */
export type Serials = ReadonlyMap<DataFile, number>;

/** A JSON object with this field. `check` throws if it is unusable. A later format is left to the file's reader. */
function json(field: string, check?: (text: string) => unknown): VersionOf {
  return (text) => {
    const content = jsonObject(text);
    assert(content !== undefined && field in content);
    const { format = 1, serial = Number.NaN } = content;
    assert(typeof format === 'number' && typeof serial === 'number');
    if (format === 1) check?.(text);
    return serial;
  };
}

function mirrored(secrets: SecretStore): Record<MirroredFile, VersionOf> {
  return {
    identity: json('keyPem', parseIdentity),
    pendingKey: json('keyPem'),
    removedMark: json('tokenId'),
    lease: json('format'),
    members: json('peers'),
    nodeList: json('nodes'),
    firewall: json('policy'),
    hostNames: json('addresses'),
    bans: json('records'),
    task: json('id'),
    secrets: json('format', (text) => secrets.valuesIn(text)),
    certificates: (text) => json('older')(secrets.open(text, 'the certificates')),
    state: json('format', (text) => openServices(JSON.parse(text), secrets)),
    drift: json('format'),
  };
}

/** Checks each of the agent's files before anything reads it. Afterwards, it is either usable or set aside. */
export async function recoverFiles(dataDir: string, secrets: SecretStore): Promise<Serials> {
  const { attempt, workers, run } = convergePaths(dataDir);
  // The key never changes. If it is lost, so are the files that it has encrypted.
  await recoverFile(dataFile(dataDir, 'secretsKey'), (text) => parseNodeKey(text).length);
  await secrets.loadKey();
  const serials = new Map<DataFile, number>();
  for (const [file, versionOf] of Object.entries(mirrored(secrets)) as [DataFile, VersionOf][])
    serials.set(file, await recoverFile(dataFile(dataDir, file), versionOf));
  for (const directory of [attempt, ...(await listIfExists(workers)).map((name) => join(workers, name))]) {
    await recoverFile(journalFiles(directory).begin, json('manifest'));
    await recoverFile(journalFiles(directory).entries, (text) => parseEntries(text, secrets).length);
  }
  for (const name of await listIfExists(run)) {
    if (name.endsWith('.pid')) await recoverFile(join(run, name), noteVersion);
    if (name.endsWith('.position')) await checkFile(join(run, name), isWholePosition);
  }
  for (const [file, isWhole] of Object.entries(unmirrored))
    await checkFile(dataFile(dataDir, file as DataFile), isWhole);
  return serials;
}

async function checkFile(path: string, isWhole: (bytes: Buffer) => boolean): Promise<void> {
  if (!(await readFile(path).then(isWhole, () => true))) await markLost(path);
}
