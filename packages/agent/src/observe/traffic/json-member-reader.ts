import { jsonObject, memoizeLast } from '@shoal/common';

/** What stands between the quotes of a JSON string. */
const stringContent = String.raw`[^"\\\0-\x1f]*(?:\\(?:["\\/bfnrt]|u[\da-fA-F]{4})[^"\\\0-\x1f]*)*`;
/** Compiling a layout costs as much as parsing hundreds of lines. */
const linesPerAttempt = 1000;
const mostMembers = 64;

/** Matches the lines that have the same members in the same order, all of them strings. */
interface Layout {
  readonly pattern: RegExp;
  /** For each wanted member, its group in the pattern; 0 if it is absent. */
  readonly groups: readonly number[];
}

/**
 * Reads a few members from JSON lines, with the same result as `JSON.parse`. An access log repeats one layout, so that is
 * learned from a line and compiled to a regular expression, which skips the other members.
 */
export class JsonMemberReader {
  readonly #paths: readonly (string | undefined)[];
  /** For each path. Most members repeat from line to line. */
  readonly #decoders: readonly ((content: string) => string)[];
  #layout: Layout | undefined;
  #parsedLines = 0;

  /** `paths`: names of members, or paths such as `response.status`. */
  constructor(paths: readonly (string | undefined)[]) {
    this.#paths = paths;
    this.#decoders = paths.map(() => memoizeLast(decodeString));
  }

  /** The values in the order of the paths; undefined if the line isn't a JSON object. */
  read(line: string): readonly unknown[] | undefined {
    const layout = this.#layout;
    const match = layout?.pattern.exec(line);
    if (layout && match)
      return layout.groups.map((group, index) =>
        group === 0 ? undefined : this.#decoders[index]?.(match[group] as string),
      );
    const members = jsonObject(line);
    if (members === undefined) return undefined;
    if (this.#parsedLines % linesPerAttempt === 0) this.#layout = layoutOf(members, this.#paths) ?? layout;
    this.#parsedLines += 1;
    return this.#paths.map((path) => (path === undefined ? undefined : memberAt(members, path)));
  }
}

function layoutOf(
  members: Readonly<Record<string, unknown>>,
  paths: readonly (string | undefined)[],
): Layout | undefined {
  const names = Object.keys(members);
  const isSimple = (name: string): boolean =>
    /^[\w@-]{1,64}$/.test(name) && typeof members[name] === 'string';
  if (names.length > mostMembers || !names.every(isSimple)) return undefined;
  const wanted: readonly (string | undefined)[] = names.filter((name) => paths.includes(name));
  const parts = names.map(
    (name) => `"${name}":"${wanted.includes(name) ? `(${stringContent})` : stringContent}"`,
  );
  return {
    pattern: new RegExp(`^\\{${parts.join(',')}\\}$`),
    groups: paths.map((path) => wanted.indexOf(path) + 1),
  };
}

function decodeString(content: string): string {
  return content.includes('\\') ? (JSON.parse(`"${content}"`) as string) : content;
}

function memberAt(members: Readonly<Record<string, unknown>>, path: string): unknown {
  if (Object.hasOwn(members, path)) return members[path];
  if (!path.includes('.')) return undefined;
  let value: unknown = members;
  for (const name of path.split('.')) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, name)) return undefined;
    value = (value as Record<string, unknown>)[name];
  }
  return value;
}
