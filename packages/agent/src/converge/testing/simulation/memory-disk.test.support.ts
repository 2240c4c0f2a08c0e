import { basename, dirname } from 'node:path';

/** A file, or a directory if it has `entries`. */
interface Inode {
  readonly ino: number;
  readonly entries?: Map<string, Inode>;
  mode: number;
  content: string;
  mtimeNs: number;
}

type Content = string | Uint8Array;
type Options = { mode?: number | undefined; flag?: string; recursive?: boolean; force?: boolean };

export function diskFault(code: string, path: string): Error {
  // A stack would take longer than the call itself.
  return Object.assign(Object.create(Error.prototype), { code, message: `${code}: ${path}` });
}

/** Files, directories and hard links in memory. The methods are synchronous forms of those in `node:fs/promises`. */
export class MemoryDisk {
  #root: Inode = { ino: 0, entries: new Map(), mode: 0o755, content: '', mtimeNs: 0 };
  #changes = 0;

  copy(): MemoryDisk {
    const copy = new MemoryDisk();
    copy.#root = structuredClone(this.#root);
    copy.#changes = this.#changes;
    return copy;
  }

  /** Undefined if the file doesn't exist. */
  text(path: string): string | undefined {
    return this.#find(path)?.content;
  }

  readFile(path: string, encoding?: unknown): Content {
    const { content } = this.#get(path);
    return encoding ? content : Buffer.from(content);
  }

  writeFile(path: string, content: Content, { flag = 'w', mode }: Options = {}): void {
    this.open(path, flag, mode).writeFile(content);
  }

  appendFile(path: string, content: Content): void {
    this.writeFile(path, content, { flag: 'a' });
  }

  open(
    path: string,
    flag: string | number = 'r',
    mode = 0o644,
  ): { writeFile(content: Content): void; chmod(mode: number): void } {
    if (flag === 'wx' && this.#find(path)) throw diskFault('EEXIST', path);
    const inode = /[wa]/.test(`${flag}`)
      ? (this.#find(path) ?? this.#create(path, { mode }))
      : this.#get(path);
    if (flag === 'w') inode.content = '';
    return {
      writeFile: (content) => {
        inode.content += typeof content === 'string' ? content : Buffer.from(content).toString();
        inode.mtimeNs = ++this.#changes;
      },
      chmod: (mode) => {
        inode.mode = mode;
      },
    };
  }

  lstat(path: string): object {
    const { ino, mode, mtimeNs, content, entries } = this.#get(path);
    const kind = { isFile: () => !entries, isDirectory: () => !!entries, isSymbolicLink: () => false };
    return { ino, mode, mtimeNs, mtimeMs: 0, size: content.length, uid: 0, gid: 0, ...kind };
  }

  stat(path: string): object {
    return this.lstat(path);
  }

  lutimes(path: string): void {
    this.#get(path).mtimeNs = ++this.#changes;
  }

  readdir(path: string, options?: { withFileTypes: boolean }): unknown[] {
    const names = [...(this.#get(path).entries?.keys() ?? [])];
    return options?.withFileTypes ? names.map((name) => ({ name, ...this.lstat(`${path}/${name}`) })) : names;
  }

  mkdir(path: string, { recursive = false, mode = 0o755 }: Options = {}): void {
    if (this.#find(path)) {
      if (recursive) return;
      throw diskFault('EEXIST', path);
    }
    if (recursive) this.mkdir(dirname(path), { recursive, mode });
    this.#create(path, { mode, entries: new Map() });
  }

  link(from: string, to: string): void {
    if (this.#find(to)) throw diskFault('EEXIST', to);
    this.#put(to, this.#get(from));
  }

  rename(from: string, to: string): void {
    if (this.#find(to)?.entries?.size) throw diskFault('ENOTEMPTY', to);
    this.#put(to, this.#get(from));
    this.rm(from);
  }

  rm(path: string, { force = false }: Options = {}): void {
    if (!this.#find(dirname(path))?.entries?.delete(basename(path)) && !force)
      throw diskFault('ENOENT', path);
  }

  rmdir(path: string): void {
    if (this.readdir(path).length > 0) throw diskFault('ENOTEMPTY', path);
    this.rm(path);
  }

  #create(path: string, given: Pick<Inode, 'mode' | 'entries'>): Inode {
    return this.#put(path, { ino: ++this.#changes, content: '', mtimeNs: this.#changes, ...given });
  }

  #put(path: string, inode: Inode): Inode {
    this.#get(dirname(path)).entries?.set(basename(path), inode);
    return inode;
  }

  #get(path: string): Inode {
    const inode = this.#find(path);
    if (inode === undefined) throw diskFault('ENOENT', path);
    return inode;
  }

  #find(path: string): Inode | undefined {
    let inode: Inode | undefined = this.#root;
    for (const name of path.split('/')) if (name !== '') inode = inode?.entries?.get(name);
    return inode;
  }
}
