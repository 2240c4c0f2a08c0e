import { readFile, readlink, realpath } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { sha256 } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { statOf } from '../files/disk.js';
import type { AdoptedFile } from '../model/rendered.js';
import { decodeFile } from './carried-file.js';

/** Limits for one program. A whole spec can have 900,000 bytes. */
const mostBytes = 512 * 1024;
const mostFiles = 500;
/** A spec can carry larger files than an adoption reads. */
const largestFile = 4 * 1024 * 1024;

/** The file or link at a path; undefined if there is none. Throws a StepError for anything else. */
export async function fileAt(
  path: string,
  mostBytes: number = largestFile,
): Promise<AdoptedFile | undefined> {
  const stat = await statOf(path);
  if (stat === undefined) return undefined;
  if (stat.isSymbolicLink()) return { path, link: await readlink(path) };
  if (!stat.isFile()) throw new StepError(`${path} isn't a regular file`);
  if (stat.size > mostBytes)
    throw new StepError(`${path} is too large: it has more than ${mostBytes / 2 ** 20} MiB`);
  return { path, ...decodeFile(await readFile(path)), mode: stat.mode & 0o7777 };
}

/** Digest of the bytes of a file or the target of a link; empty for none. */
export function digestOfFile(file: AdoptedFile | undefined): string {
  if (file === undefined) return '';
  return sha256('link' in file ? `\0${file.link}` : Buffer.from(file.content, file.encoding));
}

/** Collects the files that a program reads, and the links that lead to them. */
export class ConfigFiles {
  readonly #files = new Map<string, AdoptedFile>();
  #bytes = 0;

  get all(): readonly AdoptedFile[] {
    return [...this.#files.values()];
  }

  /** Returns the text of a file. Throws if it is missing, binary, or beyond the limits. */
  async read(name: string): Promise<string> {
    const real = await realpath(name);
    // Packages replace these files, such as the ones that load nginx's modules.
    if (/^\/usr\/(share|lib|lib64)\/nginx\/modules/.test(real) || real === '/dev/null') return '';
    const path = join(await realpath(dirname(name)), basename(name));
    const file = this.#files.get(path) ?? (await this.#add(path));
    return 'link' in file ? this.read(resolve(dirname(path), file.link)) : file.content;
  }

  async #add(path: string): Promise<AdoptedFile> {
    const file = await fileAt(path);
    if (file === undefined) throw new StepError(`${path} was removed while it was read`);
    const content = 'content' in file ? file.content : '';
    if (content.includes('\0')) throw new StepError(`${path} isn't a text file`);
    this.#bytes += Buffer.byteLength(content);
    this.#files.set(path, file);
    if (this.#bytes <= mostBytes && this.#files.size <= mostFiles) return file;
    throw new StepError(
      `With ${path}, its configuration exceeds the limit of ${mostBytes / 1024} KiB or ${mostFiles} files`,
    );
  }
}
