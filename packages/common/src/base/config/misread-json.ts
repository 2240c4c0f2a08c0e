/*
 * YAML accepts JSON, but takes what JSON doesn't allow as text without quotes. A comment and the key after it become one
 * long key, so that the setting is lost without an error.
 */

import type { Document, Scalar, YAMLMap, YAMLSeq } from 'yaml';
import { loadYaml } from '../lazy.js';
import { oddCharacters } from '../text/odd-characters.js';
import type { Diagnostic } from './yaml-places.js';

/** Why a comment is refused. */
export const commentMessage =
  'this is read as YAML, where // and /* start no comment and can swallow the next key; remove the comment, or start it with #';

/** How far the end of a comment is searched, in characters. */
const lookAhead = 4000;
const literal = String.raw`(?:true|false|null|-?\d[\d.eE+-]*)`;
const lineComment = new RegExp(String.raw`^//.*[\s"']|^${literal}\s*//`);
/** Patterns of paths look similar, but have no spaces or quotes. */
const blockComment = new RegExp(String.raw`^/\*+[\s"]|^/\*+[^/*][^]*\*/|^${literal}\s*/\*`);
const missingComma = new RegExp(String.raw`^${literal}(?:\s*"[^"]*":|[ \t]*\n\s*(?:"|${literal}$))`);
const quotedEnd = /"([^"]+)"$/;

/** The texts within `{}` and `[]` that were meant as something else. `found`: what YAML has made of one. */
export function misreadJson(document: Document.Parsed, text: string): (Diagnostic & { found: string })[] {
  const { isCollection, isPair, visit } = loadYaml();
  const all: (Diagnostic & { found: string })[] = [];
  visit(document, {
    Scalar(role, scalar, ancestors) {
      const parent = ancestors.findLast((one) => !isPair(one));
      if (scalar.type !== 'PLAIN' || typeof scalar.value !== 'string') return;
      if (!isCollection(parent) || !parent.flow) return;
      const message = mistakeIn(scalar, role, parent, text);
      if (message) all.push({ message, offset: scalar.range?.[0] ?? 0, found: scalar.value });
    },
  });
  return all;
}

function mistakeIn(
  scalar: Scalar,
  role: unknown,
  parent: YAMLMap | YAMLSeq,
  text: string,
): string | undefined {
  const [start = 0, end = 0] = scalar.range ?? [];
  const written = text.slice(start, end);
  const rest = text.slice(start, Math.min(parent.range?.[1] ?? end, end + lookAhead));
  // A comment ends before the closing bracket, and is never all of a key's value.
  const isCutAtComma = role === 'key' && written.startsWith('//') && text[end] === ',';
  if ((isCutAtComma || lineComment.test(written)) && rest.includes('\n')) return commentMessage;
  const isWholeValue = role === 'value' && written.startsWith('/') && written.endsWith('*/');
  if (blockComment.test(written) && rest.includes('*/') && !isWholeValue) return commentMessage;
  if (missingComma.test(written)) return 'expected a comma after this value';
  if (role !== 'key' || !/^[^\p{L}\d]|\n/u.test(written)) return undefined;
  const [, key] = quotedEnd.exec(written) ?? [];
  return (
    key && `the text before "${key}" would become part of that key${oddCharacters(written) || '; remove it'}`
  );
}

const commentInValue = new RegExp(
  String.raw`^${literal} ?(?:// ?[a-zA-Z].*|/\*.*\*/)$|^//.*"$|^/\*.*\*/ ?(?:".*"|${literal})$`,
);

/**
 * The same for a value whose source is gone, such as a rendered folder. It is a guess, because the source may have had
 * these texts in quotes. `path` leads to a mapping or a text; `key` is the one that was swallowed, if that is known.
 */
export function* commentTraces(
  value: unknown,
  path: readonly (string | number)[] = [],
): Generator<{ path: readonly (string | number)[]; key?: string }> {
  if (typeof value === 'string' && value.length < 1000 && commentInValue.test(value)) yield { path };
  if (typeof value !== 'object' || value === null) return;
  const members = Object.entries(value);
  const comments = members.filter(([name]) => /^\/[/*]/.test(name));
  if (comments.length > 0) {
    // A comma splits a comment, so the swallowed key can be in another member.
    const keys = members.flatMap(([name]) => quotedEnd.exec(name)?.[1] ?? []);
    for (const key of keys) yield { path, key };
    // People write "// note": "text" on purpose.
    const isNote = (member: unknown) => [member].flat().every((one) => typeof one === 'string');
    if (keys.length === 0 && comments.some(([name, member]) => name.includes(' ') && !isNote(member)))
      yield { path };
  }
  for (const [name, member] of members)
    yield* commentTraces(member, [...path, Array.isArray(value) ? Number(name) : name]);
}
