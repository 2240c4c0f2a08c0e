import type { CliLoginView } from '@shoal/common';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { useQuery } from '../data/lib/use-query.js';
import { useRequest } from '../data/lib/use-request.js';
import { location, setParameter } from '../data/state/router.js';
import type { PageProps } from '../data/state/session.js';
import { CopyButton } from '../ui/copy-button.js';
import { Field } from '../ui/field.js';
import { ErrorNotice, Notice } from '../ui/notice.js';
import { Page, Section } from '../ui/page.js';
import { QueryResult } from '../ui/query-result.js';
import { Scrollable } from '../ui/scrollable.js';
import { Time } from '../ui/text.js';

type Decision = 'approve' | 'deny';

/** Shows the command for `shoal login`, and approves its code. A code in the address survives any login. */
export function CliLoginPage({ user }: PageProps): JSX.Element {
  const [code, setCode] = useState(location.get().query.get('code') ?? '');
  const [request, setRequest] = useState<CliLoginView>();
  const [decided, setDecided] = useState<Decision>();
  const { busy, error, run } = useRequest();
  const find = (event?: Event) => {
    event?.preventDefault();
    setDecided(undefined);
    setParameter('code', code);
    void run(async () => setRequest(await call('account.cli-login.get', { code })));
  };
  const decide = (shown: CliLoginView, decision: Decision) =>
    run(async () => {
      await call(`account.cli-login.${decision}`, { code: shown.code }).finally(() => setRequest(undefined));
      setDecided(decision);
      setCode('');
      setParameter('code', '');
    });
  useEffect(() => {
    if (code !== '') find();
  }, []);
  return (
    <Page title="Command line">
      {error !== undefined && <ErrorNotice error={error} />}
      {decided === 'approve' && (
        <Notice tone="good" urgent title="Approved. You can return to your terminal." />
      )}
      {decided === 'deny' && <Notice tone="good" urgent title="Denied. That computer has no access." />}
      {request === undefined ? (
        <>
          <LoginCommand />
          <Section title="2. Enter its code" class="cli-login">
            <form class="form" onSubmit={find}>
              <Field
                label="Code"
                hint="Eight letters from your own terminal. Never enter a code that someone sent you."
                autocomplete="off"
                maxLength={40}
                required
                value={code}
                onInput={setCode}
              />
              <button type="submit" class="button primary" disabled={busy}>
                Continue
              </button>
            </form>
          </Section>
        </>
      ) : (
        <Section title={`Let this computer act as ${user.name}?`} class="cli-login">
          <Requester request={request} />
          <div class="actions">
            <button
              type="button"
              class="button primary"
              disabled={busy}
              onClick={() => void decide(request, 'approve')}
            >
              Approve
            </button>
            <button type="button" class="button" disabled={busy} onClick={() => void decide(request, 'deny')}>
              Deny
            </button>
          </div>
        </Section>
      )}
    </Page>
  );
}

function LoginCommand(): JSX.Element {
  const command = useQuery(async (signal) => {
    const { fingerprint } = await call('account.cli-login.setup', {}, signal);
    return `shoal login ${window.location.origin} --fingerprint ${fingerprint}`;
  }, []);
  return (
    <Section title="1. Run this on your computer" class="cli-login">
      <QueryResult query={command} what="the command">
        {(text) => (
          <>
            <Scrollable class="snippet wrap" label="Login command">
              {text}
            </Scrollable>
            <CopyButton text={text} label="Copy command" />
          </>
        )}
      </QueryResult>
    </Section>
  );
}

function Requester({ request }: { request: CliLoginView }): JSX.Element {
  return (
    <>
      <p class="cli-login-code">{request.code}</p>
      <dl class="facts">
        <div>
          <dt>Reported name</dt>
          <dd>{request.client}</dd>
        </div>
        <div>
          <dt>Address</dt>
          <dd>{request.address}</dd>
        </div>
        <div>
          <dt>Requested</dt>
          <dd>
            <Time at={request.createdAt} />
          </dd>
        </div>
      </dl>
      {!request.sameAddress && (
        <Notice tone="warn" title="This request comes from a different address than your browser" />
      )}
      <p>
        Approve only if you just ran <code>shoal login</code> yourself, and your terminal shows this code.
        That computer will have all your rights for 12 hours.
      </p>
    </>
  );
}
