import { call } from '../api/operations.js';
import { session } from '../state/session.js';
import { createStore, type Store } from '../state/store.js';
import { drafts, lastUser, removeDraft, saveDraft } from './drafts.js';
import { restoredText, type StoredLine, storedLines } from './stored-lines.js';

/** The spec being edited. It is kept as a draft of this tab. */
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

/** Its key in `drafts`. */
export const editorKey = 'editor';

interface StoredEdit {
  readonly base: number;
  readonly lines: readonly StoredLine[];
}

draft.subscribe(() => {
  const value = draft.get();
  if (value === undefined || !isEdited(value)) return removeDraft(editorKey);
  const { lines, isPartial } = storedLines(value.base === 0 ? '' : value.original, value.text);
  const stored: StoredEdit = { base: value.base, lines };
  saveDraft(editorKey, { value: stored, stored, isPartial });
});

let user = lastUser();
drafts.subscribe(() => {
  if (user === lastUser()) return;
  user = lastUser();
  draft.set(undefined);
});

/** After a reload, rebuilds the edit from the revision that it was based on. */
export async function restoreEdit(signal: AbortSignal): Promise<void> {
  const stored = drafts.get().get(editorKey)?.stored as StoredEdit | undefined;
  if (stored === undefined || draft.get() !== undefined) return;
  const { base, lines } = stored;
  const original = base === 0 ? '' : (await call('revision.get', { number: base }, signal)).spec;
  draft.set({ base, original, text: restoredText(original, lines) });
}

// Closing the tab would drop what may be long work, and a page can't tell that from a reload.
window.addEventListener('beforeunload', (event) => {
  const state = session.get();
  if (isEdited(draft.get()) && state.kind === 'known' && state.session.user !== null) event.preventDefault();
});
