import type { Problem } from '@shoal/common';
import { capitalized } from '@shoal/common/words';

/** The field that a problem is about, of these dotted paths. `smtp` is the field for `/alerts/receivers/0/smtp`. */
export function fieldOf({ path = '', key }: Problem, fields: Iterable<string>): string | undefined {
  const place = `${path}/${key ?? ''}/`;
  const startOf = (field: string) => place.indexOf(`/${field.replaceAll('.', '/')}/`);
  return [...fields].filter((field) => startOf(field) >= 0).sort((a, b) => startOf(a) - startOf(b))[0];
}

/** A problem's text below its field, which shows the place and the value itself. */
export function mistakeText({ message, code, key }: Problem): string {
  if (key !== undefined || code === 'text-empty') return 'This is required';
  const [, text] = /^\S+: (.*?)(?:, found .*)?$/s.exec(message) ?? [];
  return text === undefined ? message : capitalized(text);
}

/** A hint without the command's flags, which it names in parentheses: `Agree to them (--agree-terms).` */
export function withoutFlags(hint: string): string {
  return hint.replaceAll(/ \(--[^)]*\)/g, '');
}
