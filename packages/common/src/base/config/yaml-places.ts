import type { Alias, Document, Node, Pair, YAMLMap } from 'yaml';
import { loadYaml } from '../lazy.js';
import { hasOddEdge, isInTypographicQuotes, oddCharacters } from '../text/odd-characters.js';
import type { DocumentPath } from './yaml-document.js';

/** A message about a position in a text. */
export interface Diagnostic {
  readonly message: string;
  readonly offset: number;
}

/**
 * Follows the path through the syntax tree, including aliases and merged mappings, and returns the offset of
 * the last node that it reaches.
 */
export function offsetOf(document: Document.Parsed, path: DocumentPath, part: 'key' | 'value'): number {
  const { isMap, isSeq } = loadYaml();
  let node: unknown = document.contents;
  let offset = startOf(node) ?? 0;
  for (const [depth, segment] of path.entries()) {
    node = target(node, document);
    let key: unknown;
    if (isMap(node)) {
      const pair = pairOf(node, String(segment), document);
      if (pair === undefined) return offset;
      key = pair.key;
      node = pair.value;
    } else if (isSeq(node)) {
      node = node.items[Number(segment)];
    } else return offset;
    const wantsKey = part === 'key' && depth === path.length - 1;
    const valueOffset = startOf(node);
    offset = (wantsKey ? startOf(key) : undefined) ?? valueOffset ?? startOf(key) ?? offset;
  }
  return offset;
}

/**
 * Finds an alias without an anchor, or a merge key (`<<`) whose value isn't a mapping. Undefined if all
 * references can be resolved.
 */
export function badReference(document: Document.Parsed): Diagnostic | undefined {
  let found: Diagnostic | undefined;
  const { isMap, visit } = loadYaml();
  visit(document, {
    Alias: (_key, alias: Alias) => {
      if (alias.resolve(document) !== undefined) return undefined;
      found = { message: `unknown alias *${alias.source}`, offset: startOf(alias) ?? 0 };
      return visit.BREAK;
    },
    Pair: (_key, pair) => {
      const bad = sourcesOf(pair, document).find((source) => !isMap(target(source, document)));
      if (bad === undefined) return undefined;
      const offset = startOf(bad) ?? startOf(pair.key) ?? 0;
      // Unknown aliases are reported separately.
      if (target(bad, document) === undefined) return undefined;
      found = { message: 'expected a mapping to merge, or a list of mappings, such as <<: *name', offset };
      return visit.BREAK;
    },
  });
  return found;
}

/**
 * Finds text that is valid but probably a mistake: with typographic instead of straight quotes, with a
 * no-break space at its start or end, or with lost characters.
 */
export function oddTexts(document: Document.Parsed): Diagnostic[] {
  const remarks: Diagnostic[] = [];
  loadYaml().visit(document, {
    Scalar: (_key, { type, value, range }) => {
      const message = typeof value === 'string' ? oddityOf(value, type === 'PLAIN') : undefined;
      if (message !== undefined) remarks.push({ message, offset: range?.[0] ?? 0 });
    },
  });
  return remarks;
}

function oddityOf(text: string, isPlain: boolean): string | undefined {
  if (text.includes('\ufffd')) {
    return 'this text has lost characters (U+FFFD): a program read it in the wrong encoding';
  }
  if (!isPlain || (!isInTypographicQuotes(text) && !hasOddEdge(text))) return undefined;
  return `this text is used literally${oddCharacters(text)}, or enclose all of it in straight quotes`;
}

/** The offset at which a node begins. */
function startOf(node: unknown): number | undefined {
  return (node as Node | null | undefined)?.range?.[0];
}

/** The mapping's own member, or the first merged one with this name. */
function pairOf(map: YAMLMap, name: string, document: Document.Parsed): Pair | undefined {
  const { isMap, isScalar } = loadYaml();
  const own = map.items.find(
    (item) => !isMerge(item) && isScalar(item.key) && String(item.key.value) === name,
  );
  if (own !== undefined) return own;
  for (const source of map.items.flatMap((item) => sourcesOf(item, document))) {
    const merged = target(source, document);
    const pair = isMap(merged) ? pairOf(merged, name, document) : undefined;
    if (pair !== undefined) return pair;
  }
  return undefined;
}

/** The mappings that a pair merges, by precedence; empty for an ordinary pair. */
function sourcesOf(pair: Pair, document: Document.Parsed): readonly unknown[] {
  if (!isMerge(pair)) return [];
  const value = target(pair.value, document);
  return loadYaml().isSeq(value) ? value.items : [pair.value];
}

/** In quotes, `<<` is an ordinary key. */
function isMerge({ key }: Pair): boolean {
  return loadYaml().isScalar(key) && key.value === '<<' && key.type === 'PLAIN';
}

function target(node: unknown, document: Document.Parsed): unknown {
  return loadYaml().isAlias(node) ? node.resolve(document) : node;
}
