import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { ApiError } from '../data/api/api-error.js';
import { logIn } from '../data/api/session.js';
import { refreshSession } from '../data/state/session.js';
import { SecondStep } from '../people/second-factor/second-step.js';
import { SsoLogin } from '../people/sso/sso-login.js';
import { LoginReason } from '../people/users/login-reason.js';
import { Field } from '../ui/field.js';
import { GuideLink } from '../ui/guide-link.js';
import { Mark } from '../ui/icon.js';
import { ErrorNotice, Notice } from '../ui/notice.js';

const needsSetup = ({ reason }: ApiError) => reason === 'second-factor-setup-needed';
const needsFactor = (error: ApiError) => error.reason === 'second-factor-needed' || needsSetup(error);

/** The login form. It keeps the address, so that the requested page opens after the login. */
export function LoginPage({ firstRun }: { firstRun: boolean }): JSX.Element {
  const [name, setName] = useState('');
  const [password, setPassword] = useState('');
  const [error, setError] = useState<ApiError>();
  const [busy, setBusy] = useState(false);
  useEffect(() => {
    document.title = 'Log in · Shoal';
  }, []);
  const submit = async (event: Event) => {
    event.preventDefault();
    setBusy(true);
    setError(undefined);
    try {
      await logIn(name, password);
      await refreshSession();
    } catch (thrown) {
      const refused = ApiError.from(thrown);
      setError(refused);
      if (!needsFactor(refused)) setPassword('');
      setBusy(false);
    }
  };
  if (error !== undefined && needsFactor(error)) {
    const cancel = () => {
      setError(undefined);
      setPassword('');
    };
    return <SecondStep name={name} password={password} needsSetup={needsSetup(error)} onCancel={cancel} />;
  }
  return (
    <main class="gate">
      <h1>
        <Mark /> Log in to Shoal
      </h1>
      {!firstRun && <LoginReason />}
      {firstRun && (
        <Notice tone="warn" title="No users exist yet">
          <p>
            To create the first administrator, open the one-time link in the controller’s log. Restarting the
            controller creates a new link.
          </p>
        </Notice>
      )}
      {error !== undefined && (
        <ErrorNotice error={error}>
          {error.code === 'unauthenticated' && (
            <p>
              Lost it? Ask an administrator for a reset link. If nobody can log in, run{' '}
              <code>shoal console reset</code> on the controller’s host.
            </p>
          )}
        </ErrorNotice>
      )}
      <SsoLogin />
      <form class="form" onSubmit={(event) => void submit(event)}>
        <Field
          label="User name"
          name="username"
          autocomplete="username"
          required
          value={name}
          onInput={setName}
        />
        <Field
          label="Password"
          name="password"
          type="password"
          autocomplete="current-password"
          required
          value={password}
          onInput={setPassword}
        />
        <button type="submit" class="button primary wide" disabled={busy}>
          {busy ? 'Logging in…' : 'Log in'}
        </button>
      </form>
      <GuideLink to="guides/people.md">Guide</GuideLink>
    </main>
  );
}
