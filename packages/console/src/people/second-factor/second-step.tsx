import type { FactorKind, FactorProof, FactorSetupView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { beginLoginSetup, logIn, loginChallenge } from '../../data/api/session.js';
import { useQuery } from '../../data/lib/use-query.js';
import { useRequest } from '../../data/lib/use-request.js';
import { refreshSession } from '../../data/state/session.js';
import { Mark } from '../../ui/icon.js';
import { QueryResult } from '../../ui/query-result.js';
import { AskFactor } from './ask-factor.js';
import { FinishSetup } from './finish-setup.js';
import { whyNoPasskeys } from './passkeys.js';
import { StepForm } from './step-form.js';

interface LoginProps {
  readonly name: string;
  readonly password: string;
  readonly onCancel: () => void;
}

/** The login after a correct password: asks for the second factor, or sets up the first one. */
export function SecondStep({ needsSetup, ...login }: LoginProps & { needsSetup: boolean }): JSX.Element {
  const { name, password, onCancel } = login;
  const challenge = () => loginChallenge(name, password);
  const query = useQuery(challenge, []);
  const prove = (proof: FactorProof) => logIn(name, password, proof).then(refreshSession);
  return (
    <main class="gate">
      <h1>
        <Mark /> {needsSetup ? 'Set up a second factor' : 'Confirm your login'}
      </h1>
      <QueryResult query={query} what="the next step">
        {(offered) =>
          needsSetup ? (
            <FirstFactor {...login} obstacle={whyNoPasskeys(offered.passkeyOrigin)} />
          ) : (
            <>
              <AskFactor offered={offered} challenge={challenge} prove={prove} onCancel={onCancel} />
              <p class="muted">
                Lost your device and your recovery codes? An administrator can reset your second factor.
              </p>
            </>
          )
        }
      </QueryResult>
    </main>
  );
}

function FirstFactor({
  name,
  password,
  obstacle,
  onCancel,
}: LoginProps & { obstacle: string | undefined }): JSX.Element {
  const [kind, setKind] = useState<FactorKind>('app');
  const [setup, setSetup] = useState<FactorSetupView>();
  const request = useRequest();
  if (setup !== undefined) {
    return (
      <FinishSetup
        setup={setup}
        confirm={(proof) => logIn(name, password, proof)}
        onDone={() => void refreshSession()}
        onCancel={() => setSetup(undefined)}
      />
    );
  }
  const begin = async () => setSetup(await beginLoginSetup(name, password, kind));
  return (
    <StepForm action="Continue" request={request} submit={begin} onCancel={onCancel}>
      <p>This cluster requires a second factor in addition to your password.</p>
      <fieldset class="choices" aria-label="Second factor">
        <label>
          <input type="radio" name="kind" checked={kind === 'app'} onChange={() => setKind('app')} />
          Authenticator app
        </label>
        <label>
          <input
            type="radio"
            name="kind"
            checked={kind === 'passkey'}
            disabled={obstacle !== undefined}
            onChange={() => setKind('passkey')}
          />
          Passkey or security key
        </label>
      </fieldset>
      {obstacle !== undefined && <p class="muted">{obstacle}</p>}
    </StepForm>
  );
}
