import { chmod, mkdir, readdir, readFile, rename, rm, statfs, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { coded, messageOf, syncDirectory } from '@shoal/common';
import { failureOf } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import { holds, type StepContext, type StepHandler } from '../context/step-handler.js';
import { checksumOf } from '../files/checksum.js';
import { statOf } from '../files/disk.js';
import { lookUp } from '../files/ownership.js';
import { needDirectory } from '../files/replace.js';
import { markerOf } from '../files/safe-path.js';
import type { RenderedArchive } from '../model/rendered.js';
import { type ArchiveContents, listArchive } from './archive-list.js';
import { settleUnpacked } from './unpacked.js';
import { unzip } from './zip.js';

/** What undoing an archive step needs. */
export interface ArchiveUndo {
  readonly path: string;
  readonly staged: string;
  /** Where the old directory is kept until the attempt ends. */
  readonly backup: string;
  /** Whether the directory existed before. */
  readonly existed: boolean;
}

/** What an archive step notes in the directory that it creates. */
interface Marker {
  readonly source: string;
  readonly sha256: string;
  readonly strip: number;
}

const unpackTimeoutMs = 30 * 60_000;

/**
 * A directory has the contents of an archive. It is unpacked next to its target, checked there, and moved
 * into place as a whole.
 */
export const archiveHandler: StepHandler<RenderedArchive, ArchiveUndo> = {
  async check(step, context) {
    const { source, path, creates } = step;
    const stat = await statOf(path);
    if (stat === undefined)
      return { holds: false, difference: `new directory ${path}, unpacked from ${source}` };
    if (!stat.isDirectory()) throw new StepError(coded('not-a-directory', { path }));
    const marker = await readMarker(path);
    if (marker === undefined) {
      await needEmpty(path);
      return { holds: false, difference: `${path} is empty, expected the contents of ${source}` };
    }
    if (marker.strip !== step.strip || !(await isFrom(marker, step, context))) {
      return { holds: false, difference: `${path} doesn't match ${source}` };
    }
    if (creates === undefined || (await statOf(join(path, creates))) !== undefined) return holds;
    return { holds: false, difference: `${join(path, creates)} is missing, expected from ${source}` };
  },

  async prepareUndo({ path }) {
    const [staged, backup] = [beside(path, 'staged'), beside(path, 'backup')];
    if ((await statOf(path)) === undefined) {
      if ((await statOf(backup)) === undefined) return { path, staged, backup, existed: false };
      // A failed rollback left only the backup.
      await rename(backup, path);
    }
    await rm(backup, { recursive: true, force: true });
    return { path, staged, backup, existed: true };
  },

  async apply(step, context) {
    const { path } = step;
    await needDirectory(path);
    const sha256 = await sourceChecksum(step, context);
    const contents = await listArchive(step, context.ask);
    await needSpace(step, contents);
    const staged = beside(path, 'staged');
    try {
      await unpack(step, staged, context);
      await settleUnpacked(staged, step, await lookUp(step, context.ask));
      await needCreated(step, staged);
      const marker: Marker = { source: step.source, sha256, strip: step.strip };
      // The archive may have a file or a link of this name.
      await rm(markerOf(staged), { recursive: true, force: true });
      await writeFile(markerOf(staged), JSON.stringify(marker), { mode: 0o644, flag: 'wx' });
      await chmod(staged, 0o755);
      // After a power cut, the marker must not exist without the files.
      await context.run(['sync', '--file-system', staged], { timeoutMs: unpackTimeoutMs });
      await takePlace(staged, path);
    } finally {
      await rm(staged, { recursive: true, force: true });
    }
    return `${contents.entries} entries unpacked into ${path}`;
  },

  async undo({ path, staged, backup, existed }) {
    await rm(staged, { recursive: true, force: true });
    if (existed && (await statOf(backup)) === undefined) return `${path} is unchanged`;
    // Move it first, so that no half-deleted directory is left at its path.
    if ((await statOf(path)) !== undefined) await rename(path, staged);
    if (existed) await rename(backup, path);
    await rm(staged, { recursive: true, force: true });
    await rm(backup, { recursive: true, force: true });
    return existed ? `${path} restored` : `${path} removed`;
  },

  async forget({ staged, backup }) {
    await rm(staged, { recursive: true, force: true });
    await rm(backup, { recursive: true, force: true });
  },
};

function beside(path: string, purpose: 'staged' | 'backup'): string {
  return join(dirname(path), `.shoal-${purpose}.${basename(path)}`);
}

async function readMarker(path: string): Promise<Marker | undefined> {
  const file = markerOf(path);
  if (!(await statOf(file))?.isFile()) return undefined;
  try {
    return JSON.parse(await readFile(file, 'utf8')) as Marker;
  } catch {
    return { source: '', sha256: '', strip: -1 };
  }
}

/**
 * Whether a directory was unpacked from the current archive. If the archive no longer exists, assume that it
 * was.
 */
async function isFrom(marker: Marker, step: RenderedArchive, { signal }: StepContext): Promise<boolean> {
  if (step.sha256 !== null) return marker.sha256 === step.sha256;
  if ((await statOf(step.source)) === undefined) return marker.source === step.source;
  return marker.sha256 === (await checksumOf(step.source, signal));
}

async function needEmpty(path: string): Promise<void> {
  if ((await readdir(path)).length === 0) return;
  throw new StepError(coded('archive-target-in-use', { path }));
}

async function sourceChecksum({ source, sha256 }: RenderedArchive, { signal }: StepContext): Promise<string> {
  if (!(await statOf(source))?.isFile()) throw new StepError(coded('archive-missing', { source }));
  const found = await checksumOf(source, signal);
  if (sha256 !== null && found !== sha256)
    throw new StepError(coded('archive-checksum', { source, found, expected: sha256 }));
  return found;
}

async function needSpace({ path, source }: RenderedArchive, { bytes }: ArchiveContents): Promise<void> {
  const { bavail, bsize } = await statfs(dirname(path));
  if (bytes <= bavail * bsize) return;
  throw new StepError(
    coded('archive-no-space', { source, bytes, directory: dirname(path), free: bavail * bsize }),
  );
}

/**
 * Unpacks into a directory that only the agent can enter. The file size limit also applies if the listing was
 * wrong.
 */
async function unpack(step: RenderedArchive, staged: string, context: StepContext): Promise<void> {
  const { source, format, strip, maxBytes } = step;
  await rm(staged, { recursive: true, force: true });
  await mkdir(staged, { mode: 0o700 });
  if (format === 'zip')
    return unzip(source, staged, context.signal).catch((thrown: unknown) => {
      throw new StepError(coded('archive-not-unpacked', { source, detail: messageOf(thrown) }), [], thrown);
    });
  const command = [
    'tar',
    '--extract',
    '--force-local',
    '--no-same-owner',
    '--same-permissions',
    `--strip-components=${strip}`,
    `--directory=${staged}`,
    `--file=${source}`,
  ];
  const limited = ['prlimit', `--fsize=${maxBytes}`, '--', ...command];
  const result = await context.run(limited, { timeoutMs: unpackTimeoutMs });
  const program = result.missing ? 'prlimit' : 'tar';
  const failure = failureOf(program, result, unpackTimeoutMs);
  if (failure === undefined) return;
  const full = result.lines.some((line) => line.includes('No space left on device'));
  throw new StepError(
    coded('archive-not-unpacked', { source, detail: full ? 'no space left on the disk' : failure }),
    result.lines,
  );
}

async function needCreated({ source, creates }: RenderedArchive, staged: string): Promise<void> {
  if (creates === undefined || (await statOf(join(staged, creates))) !== undefined) return;
  throw new StepError(coded('archive-incomplete', { source, path: creates }));
}

/** Moves the old directory aside, unless an earlier agent already did, and the new one into place. */
async function takePlace(staged: string, path: string): Promise<void> {
  const backup = beside(path, 'backup');
  if ((await statOf(path)) !== undefined) {
    if ((await statOf(backup)) === undefined) await rename(path, backup);
    else await rm(path, { recursive: true, force: true });
  }
  await rename(staged, path);
  await syncDirectory(dirname(path));
}
