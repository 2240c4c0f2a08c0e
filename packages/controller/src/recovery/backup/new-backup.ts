import { createHash, type Hash } from 'node:crypto';
import { TransformStream } from 'node:stream/web';
import { type BackupView, ShoalError } from '@shoal/common';
import { keyFile } from '../../records/vault/sealing-key.js';
import { type Bytes, readArchive, writeArchive } from './archive.js';
import type { BackupKey } from './backup-key.js';
import type { Destination } from './destination.js';
import { type Inspection, inspect } from './inspect.js';
import type { BackupRecord } from './records.js';

/** A backup that is about to be written. */
export interface NewBackup {
  readonly name: string;
  readonly key: BackupKey;
  readonly records: AsyncIterable<BackupRecord>;
  readonly signal: AbortSignal;
}

/** Measures a file that passes through. */
class Meter {
  readonly #hash: Hash = createHash('sha256');
  #bytes = 0;

  async *pass(bytes: Bytes, signal: AbortSignal): Bytes {
    for await (const part of bytes) {
      signal.throwIfAborted();
      this.#hash.update(part);
      this.#bytes += part.length;
      yield part;
    }
  }

  result(): Pick<BackupView, 'bytes' | 'sha256'> {
    return { bytes: this.#bytes, sha256: this.#hash.copy().digest('hex') };
  }
}

function accept({ content, secretsLocked }: Inspection, name: string, meter: Meter): BackupView {
  if (!secretsLocked) return { name, ...content, ...meter.result() };
  // Such backups must not replace those that still have the key.
  throw new ShoalError(
    'backup-incomplete',
    `${keyFile} is missing or wrong, so a backup couldn't restore the secrets`,
    {
      hint: 'Restore an earlier backup, or remove the secrets and certificates, restart the controller and add them again.',
    },
  );
}

/** Stores a backup, reads it back, opens and checks it. One that fails is removed. */
export async function storeBackup(
  { name, key, records, signal }: NewBackup,
  to: Destination,
): Promise<BackupView> {
  const [written, read] = [new Meter(), new Meter()];
  await to.write(name, written.pass(writeArchive(records, key), signal));
  try {
    const inspection = await inspect(readArchive(read.pass(to.read(name), signal), key, name), name);
    if (read.result().sha256 !== written.result().sha256) {
      throw new ShoalError('backup-damaged', `${name} in ${to.label} differs from what was written`);
    }
    return accept(inspection, name, read);
  } catch (error) {
    // The failed check is the error to report.
    await to.remove(name).catch(() => undefined);
    throw error;
  }
}

/** Streams a backup while it is opened and checked, without using the disk. The result comes last. */
export async function* streamBackup({
  name,
  key,
  records,
  signal,
}: NewBackup): AsyncGenerator<Uint8Array | BackupView> {
  const meter = new Meter();
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const writer = writable.getWriter();
  const inspection = inspect(readArchive(readable, key, name), name);
  // Awaited below, unless the caller stops early.
  inspection.catch(() => undefined);
  try {
    for await (const part of meter.pass(writeArchive(records, key), signal)) {
      await Promise.race([inspection, writer.write(part)]);
      yield part;
    }
  } finally {
    writer.close().catch(() => undefined);
  }
  yield accept(await inspection, name, meter);
}
