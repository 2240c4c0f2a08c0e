import { session } from '../state/session.js';
import { createStore, type Store } from '../state/store.js';

/** What a user has entered into one form, and not sent yet. */
export interface SavedDraft {
  /** All of it. It stays in the page's memory. */
  readonly value: unknown;
  /** The part without secrets, for the tab's session storage. After a reload, it becomes `value`. */
  readonly stored: unknown;
  /** `stored` lacks something. */
  readonly isPartial: boolean;
  /** A reload has dropped something. */
  readonly hasGaps?: boolean;
}

interface StoredDrafts {
  readonly user: string;
  readonly drafts: readonly (readonly [key: string, stored: unknown, hasGaps: boolean])[];
}

/** Raise the number when the shape of any draft changes: a tab outlives an upgrade. */
const storageKey = 'shoal.drafts.1';

function read(): [user: string | undefined, drafts: ReadonlyMap<string, SavedDraft>] {
  try {
    const { user, drafts }: StoredDrafts = JSON.parse(sessionStorage.getItem(storageKey) ?? '');
    return [
      user,
      new Map(
        drafts.map(([key, stored, hasGaps]) => [key, { value: stored, stored, isPartial: false, hasGaps }]),
      ),
    ];
  } catch {
    return [undefined, new Map()];
  }
}

const [firstOwner, found] = read();
let owner = firstOwner;
let hasWriteFailed = false;

/** The drafts of this tab. They belong to the user who was last logged in. */
export const drafts: Store<ReadonlyMap<string, SavedDraft>> = createStore(found);

function write(): void {
  const all = [...drafts.get()].map(([key, one]) => [key, one.stored, one.isPartial || one.hasGaps]);
  try {
    // If the storage is full, an older draft must not stay there.
    sessionStorage.removeItem(storageKey);
    if (owner !== undefined) sessionStorage.setItem(storageKey, JSON.stringify({ user: owner, drafts: all }));
    hasWriteFailed = false;
  } catch {
    hasWriteFailed = true;
  }
}

drafts.subscribe(write);

export function saveDraft(key: string, draft: SavedDraft): void {
  if (owner !== undefined) drafts.update((all) => new Map(all).set(key, draft));
}

export function removeDraft(key: string): void {
  if (drafts.get().has(key)) drafts.update((all) => new Map([...all].filter(([other]) => other !== key)));
}

/** Whether leaving the console, as a reload does, would drop any input. */
export function hasUnstoredInput(): boolean {
  return [...drafts.get().values()].some(({ isPartial }) => isPartial || hasWriteFailed);
}

/** Who was last logged in in this tab. Undefined: nobody, or they logged out. */
export function lastUser(): string | undefined {
  return owner;
}

function changeOwner(user: string | undefined): void {
  owner = user;
  drafts.set(new Map());
}

const logouts = new BroadcastChannel('shoal.logout');
logouts.onmessage = () => changeOwner(undefined);

/** Removes the drafts of all tabs, for a logout. */
export function removeAllDrafts(): void {
  changeOwner(undefined);
  logouts.postMessage(null);
}

session.subscribe(() => {
  const state = session.get();
  const user = state.kind === 'known' ? state.session.user?.name : undefined;
  if (user !== undefined && user !== owner) changeOwner(user);
});

window.addEventListener('beforeunload', (event) => {
  if (hasUnstoredInput()) event.preventDefault();
});
