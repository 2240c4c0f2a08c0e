import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { location } from '../data/state/router.js';
import { refreshSession, rightsKey, session } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { FirstRunPage } from '../pages/first-run-page.js';
import { InvitationPage } from '../pages/invitation-page.js';
import { LoginPage } from '../pages/login-page.js';
import { ErrorNotice } from '../ui/notice.js';
import { Shell } from './shell.js';
import { WaitingPage } from './waiting-page.js';

/** The console. Depending on the session: the first-run page, the login page, or a page in its shell. */
export function App(): JSX.Element {
  const state = useStore(session);
  const { path } = useStore(location);
  useEffect(() => {
    void refreshSession();
  }, []);
  if (path === '/invitation') return <InvitationPage />;
  if (path === '/first-run') return <FirstRunPage />;
  if (state.kind === 'loading') return <WaitingPage error={undefined} />;
  if (state.kind === 'failed') {
    if (state.error.code === 'unavailable') return <WaitingPage error={state.error} />;
    return (
      <main class="gate">
        <h1 class="visually-hidden">Shoal</h1>
        <ErrorNotice error={state.error}>
          <button type="button" class="button" onClick={() => void refreshSession()}>
            Try again
          </button>
        </ErrorNotice>
      </main>
    );
  }
  const { user, firstRun } = state.session;
  if (user === null) return <LoginPage firstRun={firstRun} />;
  // With other rights, everything is loaded again.
  return <Shell key={rightsKey(user)} user={user} />;
}
