import { hkdfSync } from 'node:crypto';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import {
  openText,
  type SignedDocument__Output,
  type SigningKey,
  sealKeyBytes,
  sealText,
  verifyDocument,
} from '@shoal/common';
import { decodeJson } from '../base/store/json.js';
import { migrateCopy, storeFormat } from './migrations/migrate-store.js';
import { Snapshot } from './snapshot.js';

/** Identifies a state of the controller's data. Revision numbers can't: they are used again after a restore. */
export interface CheckpointMark {
  readonly kind: 'checkpoint';
  /** Random for each start of a controller. */
  readonly run: string;
  /** When it was made, ms since the epoch. It rises within a run, even if the clock is set back. */
  readonly at: number;
  /** The newest revision then. */
  readonly revision: number;
  /** See `Snapshot.digest`. */
  readonly digest: string;
}

/** The marks that some data includes: the last `at` of each run. */
export type History = Readonly<Record<string, number>>;

export function includes(history: History, { run, at }: CheckpointMark): boolean {
  return (history[run] ?? 0) >= at;
}

/** The history that includes all of these histories and marks. */
export function joined(histories: readonly History[], marks: readonly CheckpointMark[]): History {
  const points = [
    ...histories.flatMap((history) => Object.entries(history)),
    ...marks.map(({ run, at }) => [run, at] as const),
  ];
  return Object.fromEntries(points.sort((a, b) => a[1] - b[1]));
}

/** The mark in a document; undefined unless this cluster's controller signed it. */
export function verifiedMark(
  document: SignedDocument__Output | null | undefined,
  key: SigningKey,
): CheckpointMark | undefined {
  if (document == null) return undefined;
  try {
    const mark = verifyDocument<CheckpointMark>(document, key.publicKeyPem, 'checkpoint');
    // Leases and manifests have the same signature.
    return mark.kind === 'checkpoint' ? mark : undefined;
  } catch {
    return undefined;
  }
}

/** The controller's data at a mark. */
export interface StateCopy {
  readonly mark: CheckpointMark;
  readonly history: History;
  readonly snapshot: Snapshot;
}

const purpose = 'shoal state copy';
const context = [purpose, '1'];

/** Every backup of the cluster has the signing key, and no node does. */
function copyKey({ privateKeyPem }: SigningKey): Buffer {
  return Buffer.from(hkdfSync('sha256', privateKeyPem, '', purpose, sealKeyBytes));
}

/** Compresses and encrypts a copy, so that nodes can neither read nor change it. */
export async function sealCopy(copy: StateCopy, key: SigningKey): Promise<Buffer> {
  const packed = await promisify(gzip)(
    JSON.stringify({ ...copy, format: storeFormat, snapshot: [...copy.snapshot] }),
  );
  return sealText(packed.toString('base64'), copyKey(key), context);
}

/**
 * Opens a copy, and converts it to this version's format.
 * @throws ShoalError `permission_denied` if it was altered, or comes from another cluster; `store-format-newer`
 */
export async function openCopy(sealed: Buffer, key: SigningKey): Promise<StateCopy> {
  const packed = Buffer.from(openText(sealed, copyKey(key), context, 'The copy'), 'base64');
  const { format, ...copy } = JSON.parse((await promisify(gunzip)(packed)).toString()) as StateCopy & {
    format?: number;
  };
  const store = await new Snapshot(copy.snapshot).toStore();
  await migrateCopy(store, format);
  const snapshot = new Snapshot();
  for await (const entry of store.snapshot()) snapshot.set(entry.key, decodeJson(entry));
  return { ...copy, snapshot };
}
