import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { requestJson } from '../data/api/http.js';
import { logOut } from '../data/api/session.js';
import { useQuery } from '../data/lib/use-query.js';
import { useRequest } from '../data/lib/use-request.js';
import { location, navigate } from '../data/state/router.js';
import { refreshSession } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { useNewPassword } from '../people/users/new-password.js';
import { GuideLink } from '../ui/guide-link.js';
import { Mark } from '../ui/icon.js';
import { Link } from '../ui/link.js';
import { ErrorNotice, Notice } from '../ui/notice.js';

/** Sets a password with the one-time link of an invitation or a reset. */
export function InvitationPage(): JSX.Element {
  // Opening another link in the same tab only changes the fragment, and doesn't load the page again.
  useStore(location);
  const token = window.location.hash.slice(1);
  useEffect(() => {
    document.title = 'Set your password · Shoal';
  }, []);
  return (
    <main class="gate">
      <h1>
        <Mark /> Set your password
      </h1>
      <Invitation key={token} token={token} />
      <GuideLink to="guides/people.md">Guide</GuideLink>
    </main>
  );
}

function Invitation({ token }: { token: string }): JSX.Element | null {
  const { data, error } = useQuery(
    (signal) =>
      requestJson<{ name: string }>('POST', '/api/v1/invitation/check', { body: { token }, signal }),
    [],
  );
  if (error === undefined) return data === undefined ? null : <PasswordForm token={token} name={data.name} />;
  return (
    <ErrorNotice error={error}>
      <Link to="/">Log in</Link>
    </ErrorNotice>
  );
}

/** Someone else may be logged in with this browser. */
async function openLogin(): Promise<void> {
  await logOut().catch(() => undefined);
  await refreshSession();
  navigate('/', { replace: true });
}

function PasswordForm({ token, name }: { token: string; name: string }): JSX.Element {
  const { password, isReady, fields } = useNewPassword(name, 'Password', token);
  const { busy, error, run } = useRequest();
  const [isSet, setIsSet] = useState(false);
  const submit = (event: Event) => {
    event.preventDefault();
    void run(async () => {
      await requestJson('POST', '/api/v1/invitation', { body: { token, password } });
      setIsSet(true);
    });
  };
  if (isSet) {
    return (
      <>
        <Notice tone="good" title="Your password is set" urgent>
          <p>
            You can now log in as <bdi>{name}</bdi>.
          </p>
        </Notice>
        <button type="button" class="button primary wide" onClick={() => void openLogin()}>
          Continue to login
        </button>
      </>
    );
  }
  return (
    <form class="form" onSubmit={submit}>
      <p>
        Your user name is <strong dir="auto">{name}</strong>. This link works only once.
      </p>
      {error !== undefined && <ErrorNotice error={error} />}
      <input hidden readOnly name="username" autocomplete="username" value={name} />
      {fields}
      <button type="submit" class="button primary wide" disabled={busy || !isReady}>
        Set password
      </button>
    </form>
  );
}
