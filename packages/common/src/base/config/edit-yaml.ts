import type { Document } from 'yaml';
import { loadYaml } from '../lazy.js';
import { withPlainLineEnds } from '../text/decode-text.js';
import { type Coroutine, runBlocking, runYielding } from '../time/coroutine.js';
import { composeYaml } from './compose-yaml.js';

/** The comment above a key may be about other things too, so it stays. */
function remove(document: Document, name: string): void {
  const { isMap, isScalar } = loadYaml();
  const names = isMap(document.contents)
    ? document.contents.items.map(({ key }) => key).filter(isScalar)
    : [];
  const index = names.findIndex(({ value }) => value === name);
  if (index < 0) return;
  const joined = (below?: string | null) =>
    [names[index]?.commentBefore, below].filter(Boolean).join('\n') || null;
  const next = names[index + 1];
  if (next === undefined) document.comment = joined(document.comment);
  else next.commentBefore = joined(next.commentBefore);
  document.delete(name);
}

/**
 * Changes a valid YAML mapping and keeps its comments.
 * @param changes values by dotted path; undefined removes a top-level key
 */
export function editYaml(text: string, changes: Readonly<Record<string, unknown>>): string {
  return runBlocking(editSteps(text, changes));
}

/** `editYaml`, but other work runs between the parts of a long text. */
export function editYamlAsync(text: string, changes: Readonly<Record<string, unknown>>): Promise<string> {
  return runYielding(editSteps(text, changes));
}

function* editSteps(text: string, changes: Readonly<Record<string, unknown>>): Coroutine<string> {
  const { isMap, LineCounter, parseDocument, visit } = loadYaml();
  const plain = withPlainLineEnds(text);
  const parsed = yield* composeYaml(plain, new LineCounter());
  // A file may have only comments.
  const isEmpty = !isMap(parsed.contents);
  const document = isEmpty ? parseDocument('') : parsed;
  for (const [path, value] of Object.entries(changes)) {
    if (value === undefined) remove(document, path);
    else document.setIn(path.split('.'), typeof value === 'object' ? document.createNode(value) : value);
  }
  // The library changes lines of only spaces, in blank blocks and in quoted texts of several lines.
  visit(document, {
    Scalar(_, node) {
      if (typeof node.value === 'string' && /^\s+$/.test(node.value)) node.type = 'QUOTE_DOUBLE';
    },
  });
  yield;
  const options = { lineWidth: 0, doubleQuotedMinMultiLineLength: Number.POSITIVE_INFINITY };
  // People can't add lines to a file that has "{}".
  const edited = document.toString(options).replace(/^(\{\}|null)\n/m, '');
  return isEmpty ? `${plain.trimEnd()}\n\n${edited}`.trimStart() : edited;
}
