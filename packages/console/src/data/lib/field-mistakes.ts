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

/** Their flags are part of a whole command or setting, which a reader can use. */
const programs = /\b(?:shoal|git|gpg|systemctl|etcd)\b/;

/**
 * A hint without the flags of the command that the console stands in for. It keeps what a sentence says besides, as in
 * `Agree to them (--agree-terms).` and `Wait, or use --force.`, and leaves out other sentences about a flag. May be empty.
 */
export function withoutFlags(hint: string): string {
  return hint
    .replaceAll(/ \(--[^)]*\)|, or (?:use|add) --[\w-]+(?=\.)/g, '')
    .split(/(?<=\.) |(?<=\n)/)
    .filter((sentence) => programs.test(sentence) || !/ --[a-z]/.test(sentence))
    .reduce(
      (text, sentence) => (text === '' || text.endsWith('\n') ? text + sentence : `${text} ${sentence}`),
      '',
    );
}
