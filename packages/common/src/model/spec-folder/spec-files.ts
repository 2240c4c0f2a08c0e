import { posix } from 'node:path';
import { didYouMean } from '../../base/config/nearest.js';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { decodeText, withPlainLineEnds } from '../../base/text/decode-text.js';

/** A name in a folder. */
export interface FolderEntry {
  readonly name: string;
  readonly kind: 'file' | 'folder' | 'link' | 'submodule' | 'other';
  /** Of a file or a link's target, in bytes. */
  readonly size: number;
}

/** The folder of a spec, on a disk or in Git. Paths start at its top, and never contain `..` or pass a link. */
export interface SpecFiles {
  /** File names in messages start with it. */
  readonly place: string;
  /** The entries of one folder; the top is the empty path. */
  list(folder: string): Promise<readonly FolderEntry[]>;
  /** The content of a file, or the target of a link. */
  read(path: string): Promise<Uint8Array>;
}

const mebibyte = 1024 * 1024;
/** What is read for one spec. `files` includes folders and links, and `links` applies to one path. */
const limits = { fileBytes: 2 * mebibyte, bytes: 8 * mebibyte, files: 2000, links: 20 };

const kindWords: Readonly<Record<FolderEntry['kind'], string>> = {
  file: 'a file',
  folder: 'a folder',
  link: 'a link',
  submodule: "a Git submodule, which Shoal doesn't read",
  other: 'a special file',
};

type Found = Omit<FolderEntry, 'name'> & { readonly path: string };

/**
 * Reads a spec's folder within limits, and follows only links that stay inside it. Its methods throw `invalid_input`
 * for what is missing, outside, too large or of another kind.
 */
export class FolderReader {
  readonly #files: SpecFiles;
  readonly #folders = new Map<string, ReadonlyMap<string, FolderEntry>>();
  readonly #contents = new Map<string, Uint8Array>();
  #bytes = 0;

  constructor(files: SpecFiles) {
    this.#files = files;
  }

  /** A path as messages show it. */
  shown(path: string): string {
    return posix.join(this.#files.place, path);
  }

  /** The sorted names in a folder, except hidden files and editors' backups. */
  async names(folder: string): Promise<string[]> {
    const entries = await this.#list((await this.#expect(folder, 'folder')).path);
    return [...entries.keys()].filter((name) => !/^[.#]|~$/.test(name)).sort();
  }

  /** Whether this is a folder, or a link to one. */
  async isFolder(path: string): Promise<boolean> {
    return (await this.#find(path)).kind === 'folder';
  }

  /** The text of a file. Line ends are converted, so that checkouts on all systems give the same spec. */
  async text(path: string): Promise<string> {
    const name = this.shown(path);
    const text = withPlainLineEnds(decodeText(await this.#read(await this.#expect(path, 'file')), name));
    if (text.startsWith('version https://git-lfs.github.com/spec/'))
      throw folderError(`${name} is a pointer of Git LFS; commit the file itself`);
    return text;
  }

  async #expect(path: string, kind: 'file' | 'folder'): Promise<Found> {
    const found = await this.#find(path);
    if (found.kind === kind) return found;
    throw folderError(`${this.shown(path)} is ${kindWords[found.kind]}; expected a ${kind}`);
  }

  async #find(wanted: string): Promise<Found> {
    let found: Found = { path: '', kind: 'folder', size: 0 };
    const links: string[] = [];
    const outside = () => {
      const what = links.length === 0 ? wanted : `the link ${this.shown(links.at(-1) ?? '')}`;
      return folderError(`${what} leads out of the spec's folder`);
    };
    /** The next name is the last. */
    const ahead: string[] = [];
    const enter = (path: string) => {
      if (path.startsWith('/')) throw outside();
      if (path.length > 1000) throw folderError(`${path.slice(0, 40)}… is too long for a path`);
      ahead.push(...path.split('/').reverse());
    };
    enter(wanted);
    for (let name = ahead.pop(); name !== undefined; name = ahead.pop()) {
      if (found.kind !== 'folder')
        throw folderError(`${this.shown(found.path)} is ${kindWords[found.kind]}; expected a folder`);
      if (name === '..' && found.path === '') throw outside();
      const next: Found = await this.#step(found, name);
      if (next.kind !== 'link') found = next;
      else if (links.push(next.path) > limits.links)
        throw folderError(`${this.shown(wanted)} leads through more than ${limits.links} links`);
      else enter(Buffer.from(await this.#read(next)).toString());
    }
    return found;
  }

  async #step(folder: Found, name: string): Promise<Found> {
    if (name === '' || name === '.') return folder;
    if (name === '..') return { ...folder, path: folder.path.replace(/\/?[^/]*$/, '') };
    const entries = await this.#list(folder.path);
    const [path, entry] = [posix.join(folder.path, name), entries.get(name)];
    if (entry !== undefined) return { ...entry, path };
    throw folderError(`${this.shown(path)} doesn't exist${didYouMean(name, entries.keys())}`);
  }

  async #list(folder: string): Promise<ReadonlyMap<string, FolderEntry>> {
    let entries = this.#folders.get(folder);
    if (entries === undefined) {
      this.#count(0);
      entries = new Map((await this.#files.list(folder)).map((entry) => [entry.name, entry]));
      this.#folders.set(folder, entries);
    }
    return entries;
  }

  async #read({ path, size }: Found): Promise<Uint8Array> {
    if (size > limits.fileBytes)
      throw new ShoalError(
        'file-too-large',
        `${this.shown(path)} is larger than ${limits.fileBytes / mebibyte} MiB`,
      );
    let content = this.#contents.get(path);
    if (content === undefined) {
      this.#count(size);
      content = await this.#files.read(path);
      this.#contents.set(path, content);
    }
    return content;
  }

  #count(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes <= limits.bytes && this.#folders.size + this.#contents.size < limits.files) return;
    const most = `${limits.files} files and folders, with ${limits.bytes / mebibyte} MiB in total`;
    throw new ShoalError('spec-folder-too-large', `${this.shown('')}: a spec can use at most ${most}`);
  }
}

/** The error for a mistake in the folder's layout. */
export function folderError(message: string): ShoalError {
  return new ShoalError('spec-folder-invalid', message);
}
