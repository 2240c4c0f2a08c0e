import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { checkFirstRun, firstRun } from '../data/api/session.js';
import { useQuery } from '../data/lib/use-query.js';
import { useRequest } from '../data/lib/use-request.js';
import { location, navigate } from '../data/state/router.js';
import { refreshSession } from '../data/state/session.js';
import { useNewPassword } from '../people/users/new-password.js';
import { Field } from '../ui/field.js';
import { GuideLink } from '../ui/guide-link.js';
import { Mark } from '../ui/icon.js';
import { Link } from '../ui/link.js';
import { ErrorNotice, Notice } from '../ui/notice.js';

/** Moves the token from the address to the tab's state, which a reload keeps but the history doesn't show. */
function takeToken(): string {
  const token: string = location.get().query.get('token') ?? window.history.state?.token ?? '';
  window.history.replaceState({ token }, '', '/first-run');
  return token;
}

/** Creates the first administrator. The one-time link to this page is in the controller's log. */
export function FirstRunPage(): JSX.Element {
  const [token] = useState(takeToken);
  useEffect(() => {
    document.title = 'First run · Shoal';
  }, []);
  return (
    <main class="gate">
      <h1>
        <Mark /> Welcome to Shoal
      </h1>
      {token === '' ? (
        <Notice tone="warn" title="The link is incomplete">
          <p>
            Open the full link from the controller’s log. It ends with <code>/first-run?token=…</code>. As
            long as no user exists, restarting the controller creates a new link.
          </p>
        </Notice>
      ) : (
        <CheckedLink token={token} />
      )}
      <GuideLink to="guides/people.md">Guide</GuideLink>
    </main>
  );
}

function CheckedLink({ token }: { token: string }): JSX.Element | null {
  const { data, error } = useQuery((signal) => checkFirstRun(token, signal), []);
  if (error === undefined) return data === undefined ? null : <AdminForm token={token} />;
  return (
    <ErrorNotice error={error}>
      <Link to="/">Log in</Link>
    </ErrorNotice>
  );
}

function AdminForm({ token }: { token: string }): JSX.Element {
  const [name, setName] = useState('admin');
  const { password, isReady, fields } = useNewPassword(name, 'Password', token);
  const { busy, error, run } = useRequest();
  const submit = async (event: Event) => {
    event.preventDefault();
    if (!isReady) return;
    await run(async () => {
      await firstRun(token, name, password);
      await refreshSession();
      navigate('/', { replace: true });
    });
  };
  return (
    <>
      <p>
        Choose a name and password for the administrator. If a user has that name, the account is replaced.
        This link works only once.
      </p>
      {error !== undefined && <ErrorNotice error={error} />}
      <form class="form" onSubmit={(event) => void submit(event)}>
        <Field
          label="User name"
          name="username"
          autocomplete="username"
          required
          value={name}
          onInput={setName}
        />
        {fields}
        <button type="submit" class="button primary wide" disabled={busy || !isReady}>
          {busy ? 'Creating…' : 'Create administrator'}
        </button>
      </form>
    </>
  );
}
