import { isDeepStrictEqual } from 'node:util';
import type { Node, Pair, Scalar, YAMLMap, YAMLSeq } from 'yaml';
import { loadYaml } from '../lazy.js';
import { isMapping } from './is-mapping.js';
import { blockYaml, inlineYaml } from './write-yaml.js';

type Collection = YAMLMap<Scalar, Node | null> | YAMLSeq<Node>;

/** A pair of a mapping, or an item of a list. */
interface Entry {
  /** The offset of its key or dash. */
  readonly start: number;
  /** The offset after its colon or dash. Undefined in a flow list, and for a key without a colon. */
  readonly mark: number | undefined;
  readonly end: number;
  readonly node: Node | null;
  readonly isFlow: boolean;
}

/** A new entry. Those of lists have no key. */
type Addition = readonly [key: string | undefined, value: unknown];

/** Collects the smallest replacements in a YAML text that give its nodes other values. It doesn't check the result. */
export class YamlSplices {
  readonly #text: string;
  readonly #lineEnd: string;
  readonly #isInline: boolean;
  readonly #splices: { readonly start: number; readonly end: number; readonly text: string }[] = [];

  /** `isInline`: write each new value on one line. */
  constructor(text: string, isInline: boolean) {
    this.#text = text;
    this.#lineEnd = text.includes('\r\n') ? '\r\n' : '\n';
    this.#isInline = isInline;
  }

  /** The text with all replacements. */
  result(): string {
    let done = 0;
    const pieces = this.#splices
      .toSorted((a, b) => a.start - b.start || a.end - b.end)
      .map(({ start, end, text }) => {
        const before = this.#text.slice(done, start);
        done = Math.max(done, end);
        return before + text;
      });
    return pieces.join('') + this.#text.slice(done);
  }

  /** Changes a mapping or a list entry by entry. False if it has to be replaced as a whole. */
  patch(node: unknown, before: unknown, after: unknown): boolean {
    const { isMap, isSeq } = loadYaml();
    if (isMap<Scalar, Node | null>(node) && isMapping(before) && isMapping(after))
      return this.#patchMapping(node, before, after);
    if (isSeq<Node>(node) && Array.isArray(before) && Array.isArray(after))
      return this.#patchList(node, before, after);
    return false;
  }

  #patchMapping(
    node: YAMLMap<Scalar, Node | null>,
    before: Record<string, unknown>,
    after: Record<string, unknown>,
  ): boolean {
    const entries = this.#entries(node);
    const keys = node.items.map(({ key }) =>
      key.source === '<<' && key.type === 'PLAIN' ? undefined : String(key.value),
    );
    const kept = keys.map((key) => key === undefined || Object.hasOwn(after, key));
    if (!kept.includes(true)) return false;
    // The first key of a list's item shares its line with the dash.
    if (!node.flow && !kept[0] && !this.#beginsLine(entries[0]?.start ?? 0)) return false;
    for (const [index, key] of keys.entries()) {
      if (key !== undefined && kept[index]) this.#change(entries[index] as Entry, before[key], after[key]);
    }
    const own = new Set(keys);
    const added = changedMembers(before, after).filter(([key]) => !own.has(key));
    this.#reshape(entries, kept, kept.lastIndexOf(true), added);
    return true;
  }

  #patchList(node: YAMLSeq<Node>, before: readonly unknown[], after: readonly unknown[]): boolean {
    const entries = this.#entries(node);
    const shared = Math.min(before.length, after.length);
    if (shared === 0 || (!node.flow && !this.#beginsLine(entries[0]?.start ?? 0))) return false;
    let sameAtEnd = 0;
    while (sameAtEnd < shared && isDeepStrictEqual(before.at(-1 - sameAtEnd), after.at(-1 - sameAtEnd)))
      sameAtEnd += 1;
    const paired = shared - sameAtEnd;
    for (const [index, entry] of entries.slice(0, paired).entries())
      this.#change(entry, before[index], after[index]);
    const kept = entries.map((_, index) => index < paired || index >= before.length - sameAtEnd);
    const added = after.slice(paired, after.length - sameAtEnd).map((item): Addition => [undefined, item]);
    this.#reshape(entries, kept, paired - 1, added);
    return true;
  }

  #change(entry: Entry, before: unknown, after: unknown): void {
    const { node, end, isFlow, start, mark } = entry;
    if (isDeepStrictEqual(before, after) || this.patch(node, before, after)) return;
    const from = node?.range?.[0] ?? end;
    if (loadYaml().isAlias(node) && isMapping(before) && isMapping(after)) {
      // The other keys keep following the anchor.
      if (Object.keys(before).every((key) => Object.hasOwn(after, key))) {
        const own = inlineYaml(Object.fromEntries(changedMembers(before, after)));
        this.#splice(from, end, `{ <<: *${node.source},${own.slice(1)}`);
        return;
      }
    }
    if (isFlow || mark === undefined) {
      if (from < end) this.#splice(from, end, inlineYaml(after));
      else this.#splice(end, end, `${mark === undefined ? ':' : ''} ${inlineYaml(after)}`);
      return;
    }
    const lead = this.#text.slice(start, mark);
    const [first = '', ...rest] = this.#lines(lead, after);
    const [head, body] = [first.slice(lead.length), this.#below(rest, start)];
    if (isBlockCollection(node) && this.#beginsLine(from)) {
      // Comments between the entries stay.
      this.#splice(mark, mark, head);
      this.#splice(this.#endOfLine(mark), this.#endOfLine(mark), body);
      for (const inner of this.#entries(node)) this.#removeLines(inner);
      return;
    }
    if (head !== '' && from < end) this.#splice(from, end, head.trimStart());
    else this.#splice(mark, end, head);
    this.#splice(this.#endOfLine(end), this.#endOfLine(end), body);
  }

  /** Removes the entries that aren't `kept`, and adds others after the one at the index `after`; -1: at the start. */
  #reshape(
    entries: readonly Entry[],
    kept: readonly boolean[],
    after: number,
    added: readonly Addition[],
  ): void {
    const { start, end, isFlow } = entries[Math.max(after, 0)] as Entry;
    const lead = (key: string | undefined) => (key === undefined ? '-' : `${inlineYaml(key)}:`);
    if (isFlow) {
      const texts = added.map(
        ([key, value]) => `${key === undefined ? '' : `${lead(key)} `}${inlineYaml(value)}`,
      );
      if (after < 0) this.#splice(start, start, texts.map((text) => `${text}, `).join(''));
      else this.#splice(end, end, texts.map((text) => `, ${text}`).join(''));
    } else {
      const at = after < 0 ? this.#endOfLineAbove(start) : this.#endOfLine(end);
      this.#splice(
        at,
        at,
        this.#below(
          added.flatMap(([key, value]) => this.#lines(lead(key), value)),
          start,
        ),
      );
    }
    const hasOwnLines = !isFlow || entries.every((entry) => this.#fillsLines(entry));
    const lastKept = kept.lastIndexOf(true);
    for (const [index, entry] of entries.entries()) {
      if (kept[index]) continue;
      if (hasOwnLines) this.#removeLines(entry);
      else if (index < lastKept) this.#splice(entry.start, entries[index + 1]?.start ?? 0, '');
      else this.#splice(entries[index - 1]?.end ?? 0, entry.end, '');
    }
  }

  #entries({ items, flow = false, range }: Collection): Entry[] {
    return items.map((item) => this.#entry(item, flow, range?.[0] ?? 0));
  }

  /** `origin`: where its collection starts. */
  #entry(item: Pair<Scalar, Node | null> | Node, isFlow: boolean, origin: number): Entry {
    if (loadYaml().isPair<Scalar, Node | null>(item)) {
      const [start = 0, keyEnd = 0] = item.key.range ?? [];
      const colon = /^[ \t]*:/.exec(this.#text.slice(keyEnd, this.#endOfLine(keyEnd)));
      const mark = colon === null ? undefined : keyEnd + colon[0].length;
      return { start, mark, end: this.#endOf(item.value) ?? mark ?? keyEnd, node: item.value, isFlow };
    }
    const from = item.range?.[0] ?? 0;
    if (isFlow) return { start: from, mark: undefined, end: this.#endOf(item) ?? from, node: item, isFlow };
    const column = origin - this.#startOfLine(origin);
    let line = this.#startOfLine(from);
    while (line > origin && !/^ *-$/.test(this.#text.slice(line, line + column + 1)))
      line = this.#startOfLine(line - 1);
    const mark = line + column + 1;
    return { start: mark - 1, mark, end: this.#endOf(item) ?? mark, node: item, isFlow };
  }

  /** The offset after a node's last character, without the comments that follow. Undefined if it has no text. */
  #endOf(node: Node | null): number | undefined {
    const [start = 0, end = 0] = node?.range ?? [];
    if (isBlockCollection(node)) return this.#entry(node.items.at(-1) as Node, false, start).end;
    const source = this.#text.slice(start, end);
    // Blank lines at the end belong to a block with "+".
    const own = /^[|>]\d?\+/.test(source) ? source.replace(/\r?\n$/, '') : source.trimEnd();
    return own === '' ? undefined : start + own.length;
  }

  #lines(lead: string, value: unknown): string[] {
    return this.#isInline ? [`${lead} ${inlineYaml(value)}`] : blockYaml(lead, value);
  }

  /** Lines to insert at the end of a line, indented to the column of `offset`. */
  #below(lines: readonly string[], offset: number): string {
    const indent = ' '.repeat(offset - this.#startOfLine(offset));
    return lines.map((line) => this.#lineEnd + (line === '' ? '' : indent + line)).join('');
  }

  #removeLines({ start, end }: Entry): void {
    if (this.#startOfLine(start) === 0) this.#splice(0, this.#text.indexOf('\n', end) + 1, '');
    else this.#splice(this.#endOfLineAbove(start), this.#endOfLine(end), '');
  }

  #fillsLines({ start, end }: Entry): boolean {
    return this.#beginsLine(start) && /^\s*,?\s*(#.*)?$/.test(this.#text.slice(end, this.#endOfLine(end)));
  }

  #beginsLine(offset: number): boolean {
    return this.#text.slice(this.#startOfLine(offset), offset).trim() === '';
  }

  #startOfLine(offset: number): number {
    return offset === 0 ? 0 : this.#text.lastIndexOf('\n', offset - 1) + 1;
  }

  #endOfLine(offset: number): number {
    const found = this.#text.indexOf('\n', offset);
    return found < 0 ? this.#text.length : found - (this.#text[found - 1] === '\r' ? 1 : 0);
  }

  #endOfLineAbove(offset: number): number {
    return this.#endOfLine(this.#startOfLine(offset) - 1);
  }

  #splice(start: number, end: number, text: string): void {
    this.#splices.push({ start, end, text });
  }
}

function isBlockCollection(node: unknown): node is Collection {
  return loadYaml().isCollection(node) && !node.flow;
}

function changedMembers(
  before: Record<string, unknown>,
  after: Record<string, unknown>,
): [string, unknown][] {
  return Object.entries(after).filter(([key, value]) => !isDeepStrictEqual(before[key], value));
}
