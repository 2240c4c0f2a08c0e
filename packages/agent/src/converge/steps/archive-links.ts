/** Sorts before every character of a name, so that whatever is below a path directly follows it. */
const separator = '\0';

/** Finds entries of an archive that would be written, or hard-linked, through one of its symbolic links. */
export class ArchiveLinks {
  readonly #strip: number;
  readonly #links = new Set<string>();
  readonly #others = new Set<string>();

  /** `strip`: the number of leading directories that are left out. Different names can then be the same path. */
  constructor(strip: number) {
    this.#strip = strip;
  }

  /** `original`: what a hard link is another name for. */
  add(name: string, isSymbolic: boolean, original?: string): void {
    const path = this.#pathOf(name);
    if (path === '') return;
    const source = original === undefined ? path : this.#pathOf(original);
    if (isSymbolic || (original !== undefined && this.#links.has(source))) this.#links.add(path);
    else this.#others.add(path).add(source);
  }

  /** Describes the first such entry; undefined if there is none. */
  fault(): string | undefined {
    if (this.#links.size === 0) return undefined;
    const shown = (path: string) => path.replaceAll(separator, '/');
    const paths = [...this.#links, ...this.#others].sort();
    for (const [index, path] of paths.entries()) {
      const next = paths[index + 1] ?? '';
      if (!this.#links.has(path)) continue;
      if (next === path)
        return `${shown(path)} is both a link and a file or directory. Pack only one of them`;
      if (next.startsWith(path + separator))
        return `${shown(next)} is below the link ${shown(path)}. Pack either the link or its files`;
    }
    return undefined;
  }

  #pathOf(name: string): string {
    const parts = name.split('/').filter((part) => part !== '');
    return parts
      .slice(this.#strip)
      .filter((part) => part !== '.')
      .join(separator);
  }
}
