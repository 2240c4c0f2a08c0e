import { useMemo, useState } from 'preact/hooks';
import { type RestoredDraft, useDraft } from '../../data/drafts/use-draft.js';
import type { Conflict } from './merge-inputs.js';
import { serviceDraft, withoutNulls, withoutSecretParams } from './service-draft.js';
import { type FormValues, initialValues, rebased, type Subject } from './service-edits.js';

type Side = 'mine' | 'theirs';

/** The content of a service's form. */
export interface FormState {
  readonly entered: FormValues;
  readonly setEntered: (entered: FormValues) => void;
  /** Those that the user hasn't decided yet. */
  readonly conflicts: readonly Conflict[];
  readonly decide: (conflict: Conflict, side: Side) => void;
  readonly restored: RestoredDraft | undefined;
}

/** Keeps what the user has entered, until it `isDone`. When the subject gets a newer revision, that is merged into it. */
export function useFormValues(subject: Subject, name: string, isDone: boolean): FormState {
  const { service, reference, only = [] } = subject;
  const [draft, setDraft, restored] = useDraft(
    service === undefined ? `blueprint ${reference}` : ['service', name, ...only].join(' '),
    () => serviceDraft(service, initialValues(subject, name)),
    { isDone, withoutSecrets: (whole) => withoutSecretParams(subject, whole) },
  );
  const [sides, setSides] = useState(new Map<string, Side>());
  const { entered, conflicts } = useMemo(() => {
    const conflicts: Conflict[] = [];
    const mine = withoutNulls(draft.entered);
    const entered = rebased(subject, draft.before, mine, (conflict) => {
      const side = sides.get(JSON.stringify(conflict));
      if (side === undefined) conflicts.push(conflict);
      return side ?? 'theirs';
    });
    return { entered, conflicts };
  }, [draft, sides, subject]);
  return {
    entered,
    setEntered: (next) => setDraft(serviceDraft(service, next)),
    conflicts,
    decide: (conflict, side) => setSides(new Map(sides).set(JSON.stringify(conflict), side)),
    restored,
  };
}
