import type { Problem } from '@shoal/common';
import { capitalized } from '@shoal/common/words';
import { formWords } from './form-words.js';

/** A problem, with its path below the place that gets it. */
export interface Mistake {
  readonly path: readonly string[];
  readonly text: string;
  /** It is about the last key of the path, not about its value. */
  readonly isOfKey?: boolean;
}

/** A problem's message for its field, which needs no path in front. */
export function fieldText(message: string): string {
  const text = message.replace(/^(services|create)[.[]\S*: /, '');
  return capitalized(
    text.replace(/^expected .*?(?=, found |$)/, (expected) => formWords(expected).replaceAll('`', '')),
  );
}

/** A missing key is reported at its mapping, but belongs to its own field. */
function placed(path: readonly string[], { message, code, key }: Problem): Mistake {
  if (key !== undefined) return { path: [...path, key], text: 'This is required' };
  if (code === 'text-empty') return { path, text: 'This is required' };
  if (code !== 'key-invalid') return { path, text: fieldText(message) };
  return { path, text: fieldText(message.slice(message.lastIndexOf(': expected ') + 2)), isOfKey: true };
}

/** Sorts the controller's problems into those of a service, and the texts of all others. */
export function sortProblems(
  problems: readonly Problem[],
  service: string,
): { own: Mistake[]; others: string[] } {
  const [own, others]: [Mistake[], string[]] = [[], []];
  for (const problem of problems) {
    const { path: pointer = '', message, missing } = problem;
    const [, root, name, ...path] = pointer
      .split('/')
      .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
    if (root !== 'services' || name !== service) others.push(message);
    else if (missing !== undefined) own.push({ path: ['params', missing], text: 'This is required' });
    else own.push(placed(path, problem));
  }
  return { own, others };
}

/** The mistakes at and below a key. */
export function mistakesAt(mistakes: readonly Mistake[], key: string): Mistake[] {
  return mistakes
    .filter(({ path }) => path[0] === key)
    .map((mistake) => ({ ...mistake, path: mistake.path.slice(1) }));
}

/** The text for a field, without the mistakes that the fields at these keys show. Undefined: there are none. */
export function mistakeText(
  mistakes: readonly Mistake[],
  except: readonly string[] = [],
): string | undefined {
  const own = mistakes.filter(({ path: [key] }) => key === undefined || !except.includes(key));
  return [...new Set(own.map(({ text }) => text))].join('. ') || undefined;
}
