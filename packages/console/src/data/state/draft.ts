import { createStore, type Store } from './store.js';

/** The spec being edited. It survives navigation, but not closing the window. */
export interface Draft {
  /** The revision that the edit is based on. 0: none. */
  readonly base: number;
  /** The text before the edit. */
  readonly original: string;
  readonly text: string;
}

export const draft: Store<Draft | undefined> = createStore<Draft | undefined>(undefined);

export function isEdited(value: Draft | undefined): boolean {
  return value !== undefined && value.text !== value.original;
}

window.addEventListener('beforeunload', (event) => {
  if (isEdited(draft.get())) event.preventDefault();
});
