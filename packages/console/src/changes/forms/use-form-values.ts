import { useMemo, useState } from 'preact/hooks';
import type { Conflict } from './merge-inputs.js';
import { type FormValues, initialValues, rebased, type Subject } from './service-edits.js';

type Side = 'mine' | 'theirs';

/** The content of a service's form. */
export interface FormState {
  readonly entered: FormValues;
  readonly setEntered: (entered: FormValues) => void;
  /** Those that the user hasn't decided yet. */
  readonly conflicts: readonly Conflict[];
  readonly decide: (conflict: Conflict, side: Side) => void;
}

/** Keeps what the user has entered. When the subject gets a newer revision, that is merged into it. */
export function useFormValues(subject: Subject, name: string): FormState {
  const start = (entered: FormValues) => ({
    entered,
    service: subject.service,
    sides: new Map<string, Side>(),
  });
  const [state, setState] = useState(() => start(initialValues(subject, name)));
  const { entered, conflicts } = useMemo(() => {
    const conflicts: Conflict[] = [];
    if (state.service === subject.service) return { entered: state.entered, conflicts };
    const entered = rebased(subject, state.service, state.entered, (conflict) => {
      const side = state.sides.get(JSON.stringify(conflict));
      if (side === undefined) conflicts.push(conflict);
      return side ?? 'theirs';
    });
    return { entered, conflicts };
  }, [state, subject]);
  return {
    entered,
    setEntered: (next) => setState(start(next)),
    conflicts,
    decide: (conflict, side) =>
      setState({ ...state, sides: new Map(state.sides).set(JSON.stringify(conflict), side) }),
  };
}
