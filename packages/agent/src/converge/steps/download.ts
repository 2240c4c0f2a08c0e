import { copyFile, open, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { coded, diskError, syncDirectory } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { holds, type StepContext, type StepHandler } from '../context/step-handler.js';
import { checksumOf } from '../files/checksum.js';
import { statOf } from '../files/disk.js';
import { lookUp, lookUpEarly, octal, ownershipDifference } from '../files/ownership.js';
import type { Replacement } from '../files/replace.js';
import { forgetReplacement, needDirectory, prepareReplacement, undoReplacement } from '../files/replace.js';
import type { RenderedDownload } from '../model/rendered.js';
import { downloadSource } from './download-source.js';
import { fetchFile } from './fetch-file.js';

/** What undoing a download step needs. */
export interface DownloadUndo {
  readonly file: Replacement;
  /** Where the data is collected. */
  readonly partial: string;
}

/** A downloaded file has this checksum. */
export const downloadHandler: StepHandler<RenderedDownload, DownloadUndo> = {
  async check(step, context) {
    const { path, mode } = step;
    const stat = await statOf(path);
    if (stat === undefined) {
      return {
        holds: false,
        difference: `new file ${path}, mode ${octal(mode)}, from ${downloadSource(step, context.packages).name}`,
      };
    }
    if (stat.isSymbolicLink()) {
      return { holds: false, difference: `${path} is a symbolic link, expected a file` };
    }
    if (!stat.isFile()) throw new StepError(coded('not-a-file', { path }));
    const found = await checksumOf(path, context.signal);
    const content =
      found === step.sha256 ? '' : `content differs (SHA-256 ${short(found)} -> ${short(step.sha256)})`;
    const permissions = ownershipDifference(stat, mode, await lookUpEarly(step, context));
    if (content === '' && permissions === '') return holds;
    return { holds: false, difference: `${path}: ${[permissions, content].filter(Boolean).join(', ')}` };
  },

  async prepareUndo({ path }, context) {
    return { file: await prepareReplacement(path, context.directory), partial: partialOf(path) };
  },

  async apply(step, context) {
    const { path } = step;
    await needDirectory(path);
    const owner = await lookUp(step, context.ask);
    const partial = partialOf(path);
    const size = await gather(step, partial, context);
    const file = await open(partial, 'r+');
    try {
      if (owner.uid !== -1 || owner.gid !== -1) await file.chown(owner.uid, owner.gid);
      await file.chmod(step.mode);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(partial, path);
    await syncDirectory(dirname(path));
    if (context.ahead !== undefined) await rm(join(context.ahead, step.sha256), { force: true });
    return `${path} written, ${size} bytes`;
  },

  async undo({ file, partial }) {
    await rm(partial, { force: true });
    return undoReplacement(file);
  },

  async forget({ file, partial }) {
    await rm(partial, { force: true });
    await forgetReplacement(file);
  },
};

/** Next to its target, under a name that the next agent can find after a crash. */
function partialOf(path: string): string {
  return join(dirname(path), `.shoal-partial.${basename(path)}`);
}

/**
 * Downloads the content to `partial` and resolves with its size. If the file already has the right content
 * and only its permissions differ, or was fetched before the node's turn, it is copied.
 */
async function gather(step: RenderedDownload, partial: string, context: StepContext): Promise<number> {
  const { path, maxBytes, sha256 } = step;
  for (const source of context.ahead === undefined ? [path] : [join(context.ahead, sha256), path]) {
    const present = await statOf(source);
    try {
      if (!present?.isFile() || (await checksumOf(source, context.signal)) !== sha256) continue;
      await rm(partial, { force: true });
      await copyFile(source, partial).catch((thrown: unknown) => Promise.reject(diskError(thrown, partial)));
      return present.size;
    } catch (thrown) {
      // Another attempt may have dropped what was fetched ahead.
      if (await statOf(source)) throw thrown;
    }
  }
  const { clock, signal, output } = context;
  const options = {
    source: downloadSource(step, context.packages),
    partial,
    maxBytes,
    clock,
    signal,
    output,
  };
  let found = await fetchFile(options);
  if (found.sha256 !== sha256 && !found.whole) {
    output('the file changed during the download; starting over');
    await rm(partial, { force: true });
    found = await fetchFile(options);
  }
  if (found.sha256 === sha256) return found.size;
  await rm(partial, { force: true });
  throw new StepError(
    coded('download-checksum', { source: options.source.name, found: found.sha256, expected: sha256 }),
  );
}

function short(sha256: string): string {
  return `${sha256.slice(0, 12)}…`;
}
