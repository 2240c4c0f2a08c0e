import type { YAMLMap, YAMLSeq } from 'yaml';
import { composeYaml } from '../../base/config/compose-yaml.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import { loadYaml } from '../../base/lazy.js';
import { runBlocking } from '../../base/time/coroutine.js';

/** A key or a value in a text. */
export interface TextPlace {
  readonly path: DocumentPath;
  readonly part: 'key' | 'value';
}

const longestInline = 60;

/** A value as YAML with a line for each entry, except short lists and references. Long texts keep their lines. */
export function renderedText(value: unknown): string {
  const { Document, isScalar, visit } = loadYaml();
  const document = new Document(value, { aliasDuplicateObjects: false });
  const isShort = (items: readonly unknown[]) =>
    items.every(isScalar) && !items.join().includes('\n') && items.join(', ').length <= longestInline;
  visit(document, {
    Seq(_key, list: YAMLSeq) {
      list.flow = isShort(list.items);
    },
    Map(_key, mapping: YAMLMap) {
      const keys = mapping.items.map(({ key }) => key).join();
      mapping.flow =
        /^(secret|certificate|signingKey|(address|host)(,via)?|site)$/.test(keys) &&
        isShort([mapping.items[0]?.value]);
    },
    Scalar(_key, scalar) {
      // The library would write a merge key, or a block that loses its spaces.
      if (typeof scalar.value === 'string' && /^(<<|\s+)$/.test(scalar.value)) scalar.type = 'QUOTE_DOUBLE';
    },
  });
  return document.toString({
    lineWidth: 0,
    blockQuote: 'literal',
    doubleQuotedAsJSON: true,
    flowCollectionPadding: false,
  });
}

/** What starts at each `LINE:COLUMN` of a rendered text, the outermost first: a mapping starts with its first key. */
export function placesIn(text: string): ReadonlyMap<string, readonly TextPlace[]> {
  const { isMap, isNode, isSeq, LineCounter } = loadYaml();
  const lines = new LineCounter();
  const places = new Map<string, TextPlace[]>();
  const walk = (node: unknown, path: DocumentPath, part: TextPlace['part']): void => {
    if (!isNode(node)) return;
    const { line, col } = lines.linePos(node.range?.[0] ?? 0);
    places.set(`${line}:${col}`, [...(places.get(`${line}:${col}`) ?? []), { path, part }]);
    if (isSeq(node)) for (const [index, item] of node.items.entries()) walk(item, [...path, index], 'value');
    for (const { key, value } of isMap(node) ? node.items : []) {
      walk(key, [...path, String(key)], 'key');
      walk(value, [...path, String(key)], 'value');
    }
  };
  walk(runBlocking(composeYaml(text, lines)).contents, [], 'value');
  return places;
}
