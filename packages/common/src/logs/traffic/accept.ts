import { type CodedText, coded } from '../../base/errors/coded-text.js';

/** Whether a path is one of these, or below one. */
export function isBelowAny(paths: readonly string[], path: string): boolean {
  return paths.some((one) => `${path.replace(/\?.*/, '')}/`.startsWith(one.endsWith('/') ? one : `${one}/`));
}

/** Adds to a failure how to accept other answers for these paths. */
export function acceptable(failure: CodedText, paths: readonly string[]): CodedText {
  const [first = [], ...others] = paths.map((path) => path.split('/').slice(1));
  // Paths come from logs, so only plain parts may become part of a command.
  const end = first.findIndex(
    (part, index) => !/^[\w.~-]+$/.test(part) || others.some((other) => other[index] !== part),
  );
  const path = `/${first.slice(0, end < 0 ? undefined : end).join('/')}`;
  return coded('can-accept', { path }, failure);
}
