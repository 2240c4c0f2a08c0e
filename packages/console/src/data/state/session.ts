import type { Rights } from '@shoal/common';
import { ApiError } from '../api/api-error.js';
import { setUnauthenticatedHandler } from '../api/http.js';
import { forgetOperations } from '../api/routes.js';
import { readSession, type Session, type User } from '../api/session.js';
import { createStore, type Store, useStore } from './store.js';

/** The current user, and the parameters in the address. */
export interface PageProps {
  readonly user: User;
  readonly params: Readonly<Record<string, string>>;
}

export type SessionState =
  | { readonly kind: 'loading' }
  | { readonly kind: 'failed'; readonly error: ApiError }
  | { readonly kind: 'known'; readonly session: Session };

export const session: Store<SessionState> = createStore<SessionState>({ kind: 'loading' });

setUnauthenticatedHandler(() => {
  const state = session.get();
  if (state.kind === 'known' && state.session.user !== null) {
    session.set({ kind: 'known', session: { user: null, firstRun: false } });
  }
});

/** The rights of the user who is logged in. */
export function useRights(): Rights {
  const state = useStore(session);
  return (state.kind === 'known' ? state.session.user : null) ?? { role: 'viewer' };
}

/** Identifies a user's rights: it changes when they do. */
export function rightsKey({ role, scope }: Rights): string {
  return JSON.stringify([role, scope]);
}

/** Picks up changed rights. If the controller can't be reached, the session stays as it is. */
export async function refreshRights(): Promise<void> {
  const fresh = await readSession().catch(() => undefined);
  const state = session.get();
  if (state.kind !== 'known' || state.session.user === null || fresh?.user == null) return;
  if (rightsKey(fresh.user) !== rightsKey(state.session.user)) session.set({ kind: 'known', session: fresh });
}

/** Loads the current session from the controller. */
export async function refreshSession(): Promise<void> {
  forgetOperations();
  try {
    session.set({ kind: 'known', session: await readSession() });
  } catch (thrown) {
    session.set({ kind: 'failed', error: ApiError.from(thrown) });
  }
}
