import type { FactorChallengeView, FactorProof } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useRequest } from '../../data/lib/use-request.js';
import { Field } from '../../ui/field.js';
import { signWithPasskey, whyNoPasskeys } from './passkeys.js';
import { StepForm } from './step-form.js';

interface AskFactorProps {
  readonly offered: FactorChallengeView;
  /** Gets a new challenge, because the offered one may have expired. */
  readonly challenge: () => Promise<FactorChallengeView>;
  readonly prove: (proof: FactorProof) => Promise<void>;
  readonly onCancel: () => void;
}

/** Asks for a passkey, a code from the app, or a recovery code. */
export function AskFactor({ offered, challenge, prove, onCancel }: AskFactorProps): JSX.Element {
  const [code, setCode] = useState('');
  const request = useRequest();
  const { hasApp, passkey, passkeyOrigin } = offered;
  const obstacle = whyNoPasskeys(passkeyOrigin);
  const sign = async () => prove({ passkey: await signWithPasskey((await challenge()).passkey) });
  const submit = () => prove({ code }).finally(() => setCode(''));
  return (
    <StepForm action="Verify" request={request} submit={submit} onCancel={onCancel}>
      {passkey === null && !hasApp && <p>Your passkeys belong to a previous address of the console.</p>}
      {passkey !== null && obstacle !== undefined && <p>{obstacle}</p>}
      {passkey !== null && obstacle === undefined && (
        <button
          type="button"
          class="button primary wide"
          disabled={request.busy}
          onClick={() => void request.run(sign)}
        >
          Use a passkey
        </button>
      )}
      <Field
        label={hasApp ? 'Code' : 'Recovery code'}
        name="code"
        autocomplete="one-time-code"
        required
        value={code}
        onInput={setCode}
        hint={hasApp ? 'From your authenticator app, or a recovery code' : 'If you can’t use your passkey'}
      />
    </StepForm>
  );
}
