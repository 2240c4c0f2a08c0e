import { groupBy } from '../../base/maps.js';
import { allEscapes, escapesOnlySlashes, sourceIndexes, unescaped } from './escapes.js';
import { noteSecretChanges } from './secret-changes.js';
import { indexSubstrings } from './substring-index.js';

/** A secret's value by its name. */
export interface NamedValue {
  readonly name: string;
  readonly value: string;
}

/** Removes the values of secrets from texts. */
export interface Redactor {
  /**
   * Replaces each value, in all known encodings, with `[secret NAME]`. If only a secret changed in a line of
   * a diff, the line says so.
   */
  readonly text: (text: string) => string;
  /** Whether the text contains a value. */
  readonly finds: (text: string) => boolean;
  /**
   * The length of a truncated text that is safe to show: without an end that could be the start of a value,
   * because a partial value can't be recognized.
   */
  readonly whole: (text: string) => number;
}

/** Shorter lines of multi-line values aren't replaced, because they also occur in other texts. */
const shortestLine = 4;

/** A longer value is a document, such as an exported realm. No log line can contain all of it. */
const longestPlainValue = 64 * 1024;
/** A document has thousands of lines. Its short ones, such as `"200"` or `}, {`, are in many logs. */
const shortestDocumentLine = 16;

/** Servers refuse longer URLs, and all percent-encodings of a longer value would take up to a second. */
const longestInUrl = 16 * 1024;

/** Levels of escapes, as in a JSON line whose message has a JSON text with an HTML page. */
const deepestEscapes = 3;

/** Leaves all texts unchanged. */
export const noRedactor: Redactor = {
  text: (text) => text,
  finds: () => false,
  whole: (text) => text.length,
};

/**
 * Creates a redactor for these values. It finds them as plain text, line by line, percent-encoded or as base64 (both
 * alphabets), and each of these with any backslash escapes or character references. It doesn't find values that were
 * combined with other text before they were encoded as base64, such as `user:value`.
 */
export function createRedactor(secrets: Iterable<NamedValue>): Redactor {
  const named = new Map<string, string>();
  for (const { name, value } of secrets) {
    const isDocument = Buffer.byteLength(value.trim()) > longestPlainValue;
    for (const form of formsOf(value, isDocument)) if (!named.has(form)) named.set(form, name);
  }
  if (named.size === 0) return noRedactor;
  const all = [...named.keys()];
  const formsFor = indexForms([...named]);
  return {
    text: (text) => withMarkers(text, matchesIn(text, formsFor)),
    finds: (text) => matchesIn(text, formsFor).length > 0,
    whole: (text) => safeLength(text, all),
  };
}

type Form = readonly [text: string, secret: string];

/**
 * Finds the forms that a text may contain, by their longest part between slashes. Every log line passes here, and one
 * private key alone has dozens of forms.
 */
function indexForms(forms: readonly Form[]): (text: string) => readonly Form[] {
  const byPart = groupBy(forms, ([text]) =>
    text.split('/').reduce((longest, other) => (other.length > longest.length ? other : longest)),
  );
  const partsIn = indexSubstrings([...byPart.keys()]);
  return (text) => [...partsIn(text)].flatMap((part) => byPart.get(part) ?? []);
}

/** Where a text has a secret. `end` is the first index after it. */
interface Match {
  readonly start: number;
  readonly end: number;
  readonly name: string;
}

function matchesIn(text: string, formsFor: (text: string) => readonly Form[], depth = 0): Match[] {
  const matches: Match[] = [];
  const forms = formsFor(text);
  for (const [form, name] of forms) {
    for (let start = text.indexOf(form); start >= 0; start = text.indexOf(form, start + form.length))
      matches.push({ start, end: start + form.length, name });
  }
  for (const escapes of depth < deepestEscapes ? allEscapes : []) {
    // HAProxy escapes every slash. Undoing only that can't reveal a part between slashes.
    if (forms.length === 0 && escapes.mark === '\\' && escapesOnlySlashes(text)) continue;
    const inner = unescaped(text, escapes);
    const found = inner.length === text.length ? [] : matchesIn(inner, formsFor, depth + 1);
    if (found.length === 0) continue;
    const indexes = sourceIndexes(text, escapes);
    for (const { start, end, name } of found)
      matches.push({ start: indexes[start] ?? 0, end: indexes[end] ?? text.length, name });
  }
  return matches;
}

/** A value that another one contains gets no marker of its own. */
function withMarkers(text: string, matches: Match[]): string {
  if (matches.length === 0) return text;
  let [redacted, at] = ['', 0];
  for (const { start, end, name } of matches.sort((a, b) => a.start - b.start || b.end - a.end)) {
    if (end <= at) continue;
    redacted += `${text.slice(at, start)}[secret ${name}]`;
    at = end;
  }
  return noteSecretChanges(redacted + text.slice(at));
}

function safeLength(text: string, forms: readonly string[], depth = 0): number {
  let length = forms.reduce((least, form) => Math.min(least, text.length - overlap(text, form)), text.length);
  for (const escapes of depth < deepestEscapes ? allEscapes : []) {
    const complete = text.replace(escapes.cutOff, '');
    const inner = unescaped(complete, escapes);
    if (inner.length === text.length) continue;
    const safe = sourceIndexes(complete, escapes)[safeLength(inner, forms, depth + 1)];
    length = Math.min(length, safe ?? 0);
  }
  return length;
}

/** The number of characters at the end of the text that could be the start of `form`. */
function overlap(text: string, form: string): number {
  const first = form.slice(0, 1);
  const from = Math.max(0, text.length - form.length + 1);
  for (let at = text.indexOf(first, from); at >= 0; at = text.indexOf(first, at + 1)) {
    if (form.startsWith(text.slice(at))) return text.length - at;
  }
  return 0;
}

/** Redacts all texts in a value. Keys stay unchanged. */
export function redactTexts<T>(value: T, redactor: Redactor): T {
  if (redactor === noRedactor) return value;
  if (typeof value === 'string') return redactor.text(value) as T;
  if (Array.isArray(value)) return value.map((item) => redactTexts(item, redactor)) as T;
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype)
    return value;
  const members = Object.entries(value).map(([key, member]) => [key, redactTexts(member, redactor)]);
  return Object.fromEntries(members) as T;
}

function formsOf(value: string, isDocument: boolean): Set<string> {
  const trimmed = value.trim();
  const lines = trimmed.split(/\r?\n/).map((line) => line.trim());
  const shortest = isDocument ? shortestDocumentLine : shortestLine;
  const plain = [value, trimmed, ...lines.filter((line) => line.length >= shortest)];
  const forms = new Set<string>(plain);
  for (const text of plain) {
    // Its bytes, for encoders that escape each of them. SQL and CSV double their quotes.
    forms.add(Buffer.from(text).toString('latin1'));
    forms.add(text.replaceAll("'", "''")).add(text.replaceAll('"', '""'));
    forms.add(encodeURIComponent(text));
  }
  for (const text of [value, trimmed]) {
    if (text.length <= longestInUrl) for (const form of percentEncodings(text)) forms.add(form);
    const bytes = Buffer.from(text, 'utf8');
    // Without padding, which other text could follow.
    forms.add(bytes.toString('base64').replace(/=+$/, ''));
    forms.add(bytes.toString('base64url'));
  }
  forms.delete('');
  return forms;
}

/**
 * What encoders leave as it is, besides letters, digits and `-_.`: PHP; Go and Python; Python for paths; Java and HTML
 * forms; .NET; JavaScript for a part and for a whole URL; browsers in a query.
 */
const unencoded = ['', '~', '~/', '*', '*!()', "~*!()'", "~*!()';/?:@&=+$,#", '~*!();/?:@&=+$,[]{}|\\^`%'];

function* percentEncodings(text: string): Generator<string> {
  for (const kept of unencoded) {
    for (const letters of ['toUpperCase', 'toLowerCase'] as const) {
      const encoded = text.replace(/[^\w.-]/gu, (character) =>
        kept.includes(character)
          ? character
          : Buffer.from(character).toString('hex')[letters]().replace(/../g, '%$&'),
      );
      yield encoded;
      yield encoded.replaceAll('%20', '+');
    }
  }
}
