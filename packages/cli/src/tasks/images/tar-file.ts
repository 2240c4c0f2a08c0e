import { closeSync, createReadStream, fstatSync, openSync, readSync } from 'node:fs';
import { posix } from 'node:path';
import { type ArchivedFile, ShoalError, TarDamage, type TarEntry, tarEntries } from '@shoal/common';

/** An image has a few entries for each layer. */
const mostEntries = 10_000;
const mostLinks = 8;

/** What is wrong with an archive, as the rest of a sentence that starts with its name. */
export class ArchiveProblem extends Error {
  readonly hint: string;

  constructor(
    message: string,
    hint: string = 'Expected the output of "docker save", "podman save" or "skopeo copy", as it is or compressed with gzip.',
  ) {
    super(message);
    this.hint = hint;
  }

  static damaged(message: string): ArchiveProblem {
    return new ArchiveProblem(message, 'Save or copy it again.');
  }

  static rootFileSystem(): ArchiveProblem {
    return new ArchiveProblem(
      'is a root file system, as "docker export" and "podman export" write it, not an image',
      'Use "save" instead of "export". Or create an image from it: podman import FILE NAME; podman save -o image.tar NAME',
    );
  }

  about(file: string): ShoalError {
    return new ShoalError('image-archive-invalid', `${file} ${this.message}`, {
      hint: `${this.hint}\nNothing was added.`,
    });
  }
}

/** An uncompressed tar archive on disk. Only its headers are held in memory. */
export class TarFile {
  readonly #path: string;
  readonly #signal: AbortSignal;
  readonly #entries = new Map<string, TarEntry>();

  private constructor(path: string, signal: AbortSignal) {
    this.#path = path;
    this.#signal = signal;
  }

  /** Throws ArchiveProblem if it is damaged or incomplete. */
  static open(path: string, signal: AbortSignal): TarFile {
    const tar = new TarFile(path, signal);
    const descriptor = openSync(path, 'r');
    const read = (start: number, size: number): Buffer => {
      const bytes = Buffer.alloc(size);
      readSync(descriptor, bytes, 0, size, start);
      return bytes;
    };
    try {
      for (const entry of tarEntries(fstatSync(descriptor).size, read)) {
        tar.#entries.set(posix.join('/', entry.path).slice(1), entry);
        if (tar.#entries.size > mostEntries) throw tar.notAnImage();
      }
    } catch (thrown) {
      throw thrown instanceof TarDamage ? ArchiveProblem.damaged(thrown.message) : thrown;
    } finally {
      closeSync(descriptor);
    }
    return tar;
  }

  /** The file at this path, following links within the archive. */
  file(path: string, links: number = 0): ArchivedFile | undefined {
    const entry = this.#entries.get(posix.join('/', path).slice(1));
    if (entry === undefined || links > mostLinks) return undefined;
    const { type, linkpath, start, size } = entry;
    if (type === 'Link') return this.file(linkpath, links + 1);
    if (type === 'SymbolicLink')
      return this.file(posix.resolve('/', posix.dirname(path), linkpath), links + 1);
    return type === 'File' ? { size, read: () => this.#read(start, size) } : undefined;
  }

  /** Names what the archive contains instead of an image. */
  notAnImage(): ArchiveProblem {
    const names = [...this.#entries.keys()];
    if (names.some((name) => /^(bin|etc|usr|dev|proc)(\/|$)/.test(name)))
      return ArchiveProblem.rootFileSystem();
    const inner = names.find((name) => /\/(manifest\.json|oci-layout)$/.test(name));
    if (inner === undefined)
      return new ArchiveProblem('is a tar archive without an image: it has no manifest.json or index.json');
    return new ArchiveProblem(
      `has its image in the folder ${JSON.stringify(posix.dirname(inner))}`,
      "Pack the folder's content instead: tar -C FOLDER -cf image.tar .",
    );
  }

  async *#read(start: number, size: number): AsyncIterable<Uint8Array> {
    if (size === 0) return;
    const stream = createReadStream(this.#path, { start, end: start + size - 1, highWaterMark: 1024 * 1024 });
    for await (const part of stream) {
      this.#signal.throwIfAborted();
      yield part;
    }
    if (stream.bytesRead < size) throw ArchiveProblem.damaged('changed while it was read');
  }
}
