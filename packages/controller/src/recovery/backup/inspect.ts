import { type BackupContentView, ShoalError, version } from '@shoal/common';
import { keys } from '../../base/store/keys.js';
import { fingerprintOf, keyFile } from '../../records/vault/sealing-key.js';
import { storeFormat } from '../migrations/migrate-store.js';
import { notABackup } from './archive.js';
import { type BackupHeader, type BackupRecord, backupLayout } from './records.js';

/** The result of reading a whole backup. */
export interface Inspection {
  readonly content: BackupContentView;
  /** Size of all keys and values. */
  readonly storeBytes: number;
  /** It has secrets or certificates, but not their key. */
  readonly secretsLocked: boolean;
}

function checkHeader(record: BackupRecord, name: string): BackupHeader {
  if (record.type !== 'shoal-backup') throw notABackup(name);
  if (record.layout <= backupLayout && record.format <= storeFormat) return record;
  throw new ShoalError(
    'backup-newer',
    `${name} was made by Shoal ${record.version}, in a format that Shoal ${version} can't read`,
    { hint: `Install Shoal ${record.version} or newer first.` },
  );
}

/**
 * Reads a backup to its end, and checks that it holds a cluster that this version can run.
 * @throws ShoalError `backup-newer`, `backup-invalid`, and the errors of `records`
 */
export async function inspect(records: AsyncIterable<BackupRecord>, name: string): Promise<Inspection> {
  let header: BackupHeader | undefined;
  let cluster: { id: string; name: string } | undefined;
  let storeBytes = 0;
  let hasPrivateKeys = false;
  const sealingKey = { found: '', expected: '' };
  const counts = { revision: 0, nodes: 0, secrets: 0, records: 0 };
  for await (const record of records) {
    header ??= checkHeader(record, name);
    if (record.type === 'file' && record.name === keyFile) {
      sealingKey.found = fingerprintOf(Buffer.from(record.text, 'base64'));
    }
    if (record.type !== 'entry') continue;
    const { key, value } = record;
    counts.records += 1;
    storeBytes += key.length + Buffer.byteLength(value);
    if (key === keys.cluster) cluster = JSON.parse(value);
    else if (key === keys.head) counts.revision = JSON.parse(value).latest;
    else if (key === keys.secretsKey) sealingKey.expected = JSON.parse(value).fingerprint;
    else if (key.startsWith(keys.nodes)) counts.nodes += 1;
    else if (key.startsWith(keys.secrets)) counts.secrets += 1;
    else if ([keys.certificates, keys.keySets, keys.settingSecrets].some((prefix) => key.startsWith(prefix)))
      hasPrivateKeys = true;
  }
  if (header === undefined || cluster === undefined) throw notABackup(name);
  return {
    content: {
      clusterId: cluster.id,
      clusterName: cluster.name,
      createdAt: header.createdAt,
      version: header.version,
      ...counts,
    },
    storeBytes,
    secretsLocked: (counts.secrets > 0 || hasPrivateKeys) && sealingKey.found !== sealingKey.expected,
  };
}
