import { type Dispatch, type StateUpdater, useLayoutEffect, useState } from 'preact/hooks';
import { drafts, removeDraft, saveDraft } from './drafts.js';
import { blankSecrets } from './secret-text.js';

/** A draft from an earlier visit, for `DraftNotice`. */
export interface RestoredDraft {
  /** Secrets or files are missing from it. */
  readonly hasGaps: boolean;
  readonly discard: () => void;
}

interface DraftOptions<T> {
  /** What the browser may store, as JSON. Default: `blankSecrets`, which knows nothing about the form's fields. */
  readonly withoutSecrets?: (value: T) => T;
  /** The input was accepted, so there is no draft while this is true. */
  readonly isDone?: boolean;
}

/** Like `useState`, for the input of a page's form. `key` names the form, and must not change. */
export function useDraft<T>(
  key: string,
  initial: () => T,
  { withoutSecrets = blankSecrets, isDone = false }: DraftOptions<T> = {},
): [value: T, setValue: Dispatch<StateUpdater<T>>, restored: RestoredDraft | undefined] {
  const [found, setFound] = useState(() => drafts.get().get(key));
  const [untouched, setUntouched] = useState(initial);
  const [value, setValue] = useState(found === undefined ? untouched : (found.value as T));
  const hasGaps = found?.hasGaps ?? false;
  useLayoutEffect(() => {
    const text = JSON.stringify(value);
    if (isDone) setFound(undefined);
    if (isDone || text === JSON.stringify(untouched)) return removeDraft(key);
    const stored = withoutSecrets(value);
    saveDraft(key, { value, stored, isPartial: JSON.stringify(stored) !== text, hasGaps });
  }, [value, isDone]);
  const discard = () => {
    const fresh = initial();
    setFound(undefined);
    setUntouched(fresh);
    setValue(fresh);
  };
  return [value, setValue, found && { hasGaps, discard }];
}
