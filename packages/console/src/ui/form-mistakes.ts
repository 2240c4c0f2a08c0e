import type { Problem } from '@shoal/common';
import { listed } from '@shoal/common/words';
import { createContext } from 'preact';
import { useContext, useLayoutEffect } from 'preact/hooks';
import { ApiError } from '../data/api/api-error.js';
import { fieldOf, mistakeText } from '../data/lib/field-mistakes.js';

/** The labels of a form's fields by their paths, and the problems of its last request. */
interface FormMistakes {
  readonly labels: Map<string, string>;
  readonly problems: readonly Problem[];
}

export const FormMistakesContext = createContext<FormMistakes | undefined>(undefined);

/** What the controller found wrong with a field of a `FormDialog`. `path`: its dotted key in the request. */
export function useMistake(path: string | undefined, label: string): string | undefined {
  const form = useContext(FormMistakesContext);
  const labels = form?.labels;
  useLayoutEffect(() => {
    if (path === undefined) return;
    labels?.set(path, label);
    return () => void labels?.delete(path);
  }, [labels, path, label]);
  if (form === undefined || path === undefined) return undefined;
  const own = form.problems.find((problem) => fieldOf(problem, form.labels.keys()) === path);
  return own && mistakeText(own);
}

/** The error for a form's notice. It names the fields that show their own problems, and keeps the other problems. */
export function withoutFieldMistakes(error: ApiError, labels: FormMistakes['labels']): ApiError {
  const labelOf = (problem: Problem) => labels.get(fieldOf(problem, labels.keys()) ?? '');
  const named = [...new Set(error.problems.flatMap((problem) => labelOf(problem) ?? []))];
  if (named.length === 0) return error;
  const quoted = named.map((label) => `“${label}”`);
  return new ApiError({
    code: error.code,
    message: `Nothing was saved. Check the field${named.length === 1 ? '' : 's'} ${listed(quoted, 5)}`,
    problems: error.problems.filter((problem) => labelOf(problem) === undefined),
    actions: error.actions,
    ...(error.hint !== undefined && { hint: error.hint }),
  });
}
