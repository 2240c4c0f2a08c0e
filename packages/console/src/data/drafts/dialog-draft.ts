import { createContext } from 'preact';
import { useContext, useLayoutEffect, useRef } from 'preact/hooks';
import { location } from '../state/router.js';
import { session } from '../state/session.js';
import { createStore, type Store } from '../state/store.js';
import { drafts, removeDraft, type SavedDraft, saveDraft } from './drafts.js';
import { looksSecret } from './secret-text.js';

interface Entry {
  readonly label: string;
  readonly value: unknown;
  /** What the field held before the user changed it. */
  readonly before: unknown;
  readonly isSecret: boolean;
}

/** The draft of a dialog: the fields that the user has changed. */
export interface DialogInput {
  readonly title: string;
  /** The text of the button that opened it. */
  readonly opener: string;
  readonly entries: readonly Entry[];
}

/** The start of the keys of the current page's dialogs. */
export function dialogKeyPrefix(): string {
  return `dialog ${window.location.pathname} `;
}

/** The keys of the dialogs that are open. */
export const openDialogs: Store<readonly string[]> = createStore<readonly string[]>([]);

let lastButton = '';
let isInterrupted = false;
/** The user's last action was an input. A dialog can also disappear because its page failed to load again. */
let isEditing = false;

/** A dialog that disappears now was neither canceled nor completed. */
function interrupt(): void {
  isInterrupted = true;
  setTimeout(() => {
    isInterrupted = false;
  });
}

function noteClick({ target }: Event): void {
  if (!(target instanceof Element)) return;
  if (target.closest('a[href]')) interrupt();
  else if (!target.closest('dialog')) lastButton = target.closest('button')?.textContent ?? '';
}

session.subscribe(interrupt);
location.subscribe(() => location.get().isFromHistory && interrupt());
window.addEventListener('click', noteClick, { capture: true });
for (const type of ['click', 'submit', 'cancel'])
  window.addEventListener(
    type,
    () => {
      isEditing = false;
    },
    { capture: true },
  );

/** Records the fields of one open dialog, and fills them in again after an interruption. */
export class DialogDraft {
  /** The draft that the dialog was opened with. */
  readonly found: Store<SavedDraft | undefined>;
  /** Restored fields that had another value when the draft was made, with their current values. */
  readonly conflicts: Store<readonly (readonly [label: string, current: unknown])[]> = createStore<
    readonly (readonly [string, unknown])[]
  >([]);
  readonly #key: string;
  readonly #title: string;
  readonly #opener = lastButton;
  readonly #entries: Map<string, Entry>;
  readonly #unrestored: Set<string>;
  #queue = Promise.resolve();

  constructor(title: string) {
    this.#title = title;
    this.#key = dialogKeyPrefix() + title;
    this.found = createStore(drafts.get().get(this.#key));
    const input = this.found.get()?.value as DialogInput | undefined;
    this.#entries = new Map(input?.entries.map((entry) => [entry.label, entry]));
    this.#unrestored = new Set(this.#entries.keys());
  }

  /** Returns the function to call when the dialog disappears. */
  open(): () => void {
    openDialogs.update((keys) => [...keys, this.#key]);
    return () => {
      if (!isInterrupted && !isEditing) this.remove();
      openDialogs.update((keys) => keys.filter((key) => key !== this.#key));
    };
  }

  remove(): void {
    this.#entries.clear();
    this.found.set(undefined);
    removeDraft(this.#key);
  }

  record(entry: Entry): void {
    isEditing = true;
    const { before } = this.#entries.get(entry.label) ?? entry;
    if (entry.value === before) this.#entries.delete(entry.label);
    else this.#entries.set(entry.label, { ...entry, before });
    const entries = [...this.#entries.values()];
    const plain = entries.filter((one) => !one.isSecret && !looksSecret(`${one.value}\n${one.before}`));
    const value: DialogInput = { title: this.#title, opener: this.#opener, entries };
    const isPartial = plain.length < entries.length;
    if (entries.length === 0) removeDraft(this.#key);
    else saveDraft(this.#key, { value, stored: { ...value, entries: plain }, isPartial });
  }

  /** Restores one field at a time, because a field's handler may copy the others' values from the last render. */
  restore(label: string, current: unknown, set: (value: unknown) => void): void {
    const entry = this.#entries.get(label);
    if (entry === undefined || !this.#unrestored.delete(label)) return;
    if (current !== entry.before && current !== entry.value)
      this.conflicts.update((others) => [...others, [label, current]]);
    this.#queue = this.#queue.then(() => {
      set(entry.value);
      return new Promise((resolve) => setTimeout(resolve));
    });
  }
}

export const DialogDraftContext = createContext<DialogDraft | undefined>(undefined);

/**
 * Makes a field part of its dialog's draft, if it is in one. Call the result instead of `onChange`. `label` must be
 * unique in the dialog; without one, the field isn't kept.
 */
export function useDraftField<T>(
  label: string | undefined,
  value: T,
  onChange: (value: T) => void,
  isSecret = false,
): (value: T) => void {
  const draft = useContext(DialogDraftContext);
  const latest = useRef(onChange);
  latest.current = onChange;
  useLayoutEffect(() => {
    if (label !== undefined) draft?.restore(label, value, (kept) => latest.current(kept as T));
  }, [label]);
  return (next) => {
    if (label !== undefined) draft?.record({ label, value: next, before: value, isSecret });
    onChange(next);
  };
}

/** For a dialog's result: its input was accepted, so its draft is removed. */
export function useDialogDone(): void {
  const draft = useContext(DialogDraftContext);
  useLayoutEffect(() => draft?.remove(), []);
}
