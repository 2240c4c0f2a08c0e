import type { Alias, CST, Document, LineCounter, Node, Parser, ScalarTag } from 'yaml';
import { loadYaml } from '../lazy.js';
import type { Coroutine } from '../time/coroutine.js';

/** Maximum nesting depth. Code that walks much deeper documents would exhaust the stack. */
export const maxYamlDepth = 100;
const lexemesAtOnce = 10_000;

/**
 * Composes the first document of a text. A second document is an error with the code `MULTIPLE_DOCS`. Merge
 * keys (`<<: *name`) are supported.
 *
 * @throws RangeError if the nesting exceeds `maxYamlDepth`, with the offset as `cause`
 */
export function* composeYaml(
  text: string,
  lineCounter: LineCounter,
  tags: readonly ScalarTag[] = [],
): Coroutine<Document.Parsed> {
  const { Composer, Parser, YAMLParseError } = loadYaml();
  const composer = new Composer({
    lineCounter,
    customTags: [...tags],
    prettyErrors: false,
    stringKeys: true,
    merge: true,
    uniqueKeys: false,
  });
  lineCounter.addNewLine(0);
  const tokens = yield* shallowTokens(new Parser(lineCounter.addNewLine), text);
  let first: Document.Parsed | undefined;
  for (const document of composer.compose(tokens, true, text.length)) {
    if (first !== undefined) {
      const [start, end] = document.range;
      first.errors.push(new YAMLParseError([start, end], 'MULTIPLE_DOCS', 'several documents'));
      break;
    }
    first = document as Document.Parsed;
  }
  yield;
  checkKeysAndLinkAliases(first as Document.Parsed);
  return first as Document.Parsed;
}

/**
 * Does in one pass what takes the library quadratic time: it compares each key with all earlier ones, and walks
 * the whole document for each alias.
 */
function checkKeysAndLinkAliases(document: Document.Parsed): void {
  const { isAlias, isMap, isScalar, visit, YAMLParseError } = loadYaml();
  const anchors = new Map<string, Exclude<Node, Alias>>();
  visit(document, {
    Node(_key, node) {
      if (isAlias(node)) {
        const [target, resolve] = [anchors.get(node.source), node.resolve.bind(node)];
        // With a context, the library also counts the alias against its limit.
        node.resolve = (_document, context) => (context ? resolve(document, context) : target);
      } else if (node.anchor) anchors.set(node.anchor, node);
      if (!isMap(node)) return;
      const seen = new Set<unknown>();
      for (const { value, range } of node.items.map(({ key }) => key).filter(isScalar)) {
        const [start = 0] = range ?? [];
        if (seen.has(value)) document.errors.push(new YAMLParseError([start, start], 'DUPLICATE_KEY', ''));
        seen.add(value);
      }
    },
  });
}

/** Like `parser.parse`, but throws if the nesting is too deep, because the composer is recursive. */
function* shallowTokens(parser: Parser, text: string): Coroutine<CST.Token[]> {
  const tokens: CST.Token[] = [];
  let count = 0;
  for (const lexeme of new (loadYaml().Lexer)().lex(text)) {
    tokens.push(...parser.next(lexeme));
    count += 1;
    if (count % lexemesAtOnce === 0) yield;
    if (parser.stack.length > maxYamlDepth + 1) {
      throw new RangeError('nested too deeply', { cause: parser.offset });
    }
  }
  return [...tokens, ...parser.end()];
}
