import { noteSecretChanges } from './secret-changes.js';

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

/** Leaves all texts unchanged. */
export const noRedactor: Redactor = {
  text: (text) => text,
  finds: () => false,
  whole: (text) => text.length,
};

/**
 * Creates a redactor for these values. It finds them as plain text, line by line, and encoded as JSON,
 * percent-encoding or base64 (both alphabets). It doesn't find values that were combined with other text
 * before encoding, such as the base64 of `user:value`.
 */
export function createRedactor(secrets: Iterable<NamedValue>): Redactor {
  const named = new Map<string, string>();
  for (const { name, value } of secrets) {
    for (const form of formsOf(value)) if (!named.has(form)) named.set(form, name);
  }
  if (named.size === 0) return noRedactor;
  // Longest first, so that a value isn't partly replaced by another one that it contains.
  const forms = [...named].sort(([a], [b]) => b.length - a.length);
  const finds = (text: string) => forms.some(([form]) => text.includes(form));
  const text = (given: string) => {
    let redacted = given;
    for (const [form, name] of forms) {
      if (redacted.includes(form)) redacted = redacted.replaceAll(form, () => `[secret ${name}]`);
    }
    return redacted === given ? given : noteSecretChanges(redacted);
  };
  const whole = (text: string) =>
    forms.reduce((least, [form]) => Math.min(least, text.length - overlap(text, form)), text.length);
  return { text, finds, whole };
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

function formsOf(value: string): Set<string> {
  const trimmed = value.trim();
  const lines = trimmed.split(/\r?\n/).map((line) => line.trim());
  const plain = [value, trimmed, ...lines.filter((line) => line.length >= shortestLine)];
  const forms = new Set<string>(plain);
  for (const text of plain) {
    forms.add(JSON.stringify(text).slice(1, -1));
    forms.add(encodeURIComponent(text));
  }
  for (const text of [value, trimmed]) {
    for (const form of percentEncodings(text)) forms.add(form);
    const bytes = Buffer.from(text, 'utf8');
    // Without padding, which other text could follow.
    forms.add(bytes.toString('base64').replace(/=+$/, ''));
    forms.add(bytes.toString('base64url'));
  }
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
