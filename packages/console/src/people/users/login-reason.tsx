import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { drafts, hasUnstoredInput, lastUser } from '../../data/drafts/drafts.js';
import { refreshSession } from '../../data/state/session.js';
import { useStore } from '../../data/state/store.js';
import { Notice } from '../../ui/notice.js';

/** Explains why the login page appears, and what happens to drafts. */
export function LoginReason(): JSX.Element {
  const hasDrafts = useStore(drafts).size > 0;
  const user = lastUser();
  useEffect(() => {
    // To keep such input, single sign-on uses another tab.
    const check = () => hasUnstoredInput() && void refreshSession();
    window.addEventListener('focus', check);
    return () => window.removeEventListener('focus', check);
  }, []);
  if (user === undefined) return <p class="muted">You are logged out.</p>;
  return (
    <div role="status">
      <Notice tone="warn" title="Your session has expired or was ended.">
        <p>
          {hasDrafts
            ? `Log in as ${user} to continue with your draft. Logging in as someone else discards it.`
            : 'Log in again to return to this page.'}
        </p>
      </Notice>
    </div>
  );
}
