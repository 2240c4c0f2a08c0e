import type { FactorKind, FactorsView, FactorView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { count } from '../../data/lib/format.js';
import { useQuery } from '../../data/lib/use-query.js';
import { Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { QueryResult } from '../../ui/query-result.js';
import { RowButton } from '../../ui/row-button.js';
import { Time } from '../../ui/text.js';
import { AddFactor, RemoveFactor, RenewCodes } from './factor-dialogs.js';
import { whyNoPasskeys } from './passkeys.js';

/** What to add, or the factor to remove. */
type OpenDialog = FactorKind | 'codes' | FactorView;

const fewCodes = 2;

/** A local user's second factors. `onChange`: other sessions may have ended. */
export function SecondFactorPanel({ onChange }: { onChange: () => void }): JSX.Element {
  const query = useQuery((signal) => call('account.factor.list', {}, signal), []);
  const [dialog, setDialog] = useState<OpenDialog>();
  const close = () => {
    setDialog(undefined);
    query.reload();
    onChange();
  };
  return (
    <>
      <Section title="Second factor">
        <QueryResult query={query} what="your second factors">
          {(view) => <Factors view={view} open={setDialog} />}
        </QueryResult>
      </Section>
      {(dialog === 'app' || dialog === 'passkey') && <AddFactor kind={dialog} onClose={close} />}
      {dialog === 'codes' && <RenewCodes onClose={close} />}
      {typeof dialog === 'object' && (
        <RemoveFactor factor={dialog} isLast={query.data?.factors.length === 1} onClose={close} />
      )}
    </>
  );
}

function Factors({ view, open }: { view: FactorsView; open: (dialog: OpenDialog) => void }): JSX.Element {
  const { factors, recoveryCodesLeft, isRequired, passkeyOrigin } = view;
  const obstacle = whyNoPasskeys(passkeyOrigin);
  const mayRemove = factors.length > 1 || !isRequired;
  const codesLeft = `You have ${count(recoveryCodesLeft, 'recovery code')} left.`;
  return (
    <>
      {factors.length === 0 ? (
        <p>Your password alone is enough to log in. Add a second factor to protect your account.</p>
      ) : (
        <>
          <ul class="factors">
            {factors.map((factor) => (
              <li key={factor.id}>
                <About {...factor} />
                {mayRemove && (
                  <RowButton label="Remove" subject={factor.label} onClick={() => open(factor)} />
                )}
              </li>
            ))}
          </ul>
          {recoveryCodesLeft > fewCodes ? <p>{codesLeft}</p> : <Notice tone="warn" title={codesLeft} />}
        </>
      )}
      <div class="actions">
        <button type="button" class="button" onClick={() => open('app')}>
          {factors.some(({ kind }) => kind === 'app') ? 'Replace' : 'Add'} authenticator app…
        </button>
        <button
          type="button"
          class="button"
          disabled={obstacle !== undefined}
          onClick={() => open('passkey')}
        >
          Add passkey…
        </button>
        {factors.length > 0 && (
          <button type="button" class="button" onClick={() => open('codes')}>
            New recovery codes…
          </button>
        )}
      </div>
      {isRequired && <p class="muted">This cluster requires a second factor.</p>}
      {obstacle !== undefined && <p class="muted">{obstacle}</p>}
    </>
  );
}

function About({ kind, label, createdAt, usedAt }: FactorView): JSX.Element {
  return (
    <div>
      <strong>{label}</strong>
      <p class="muted">
        {kind === 'passkey' ? 'Passkey, added' : 'Added'} <Time at={createdAt} />
        {usedAt !== null && (
          <>
            , last used <Time at={usedAt} />
          </>
        )}
      </p>
    </div>
  );
}
