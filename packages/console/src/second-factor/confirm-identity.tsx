import type { FactorChallengeView, IdentityProof } from '@shoal/common';
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ApiError } from '../api/api-error.js';
import { call } from '../api/operations.js';
import { useRequest } from '../lib/use-request.js';
import { Field } from '../ui/field.js';
import { AskFactor } from './ask-factor.js';
import { StepForm } from './step-form.js';

interface ConfirmIdentityProps {
  readonly action: string;
  readonly change: (proof: IdentityProof) => Promise<void>;
  readonly onCancel: () => void;
  /** What will happen. */
  readonly children: ComponentChildren;
}

const challenge = () => call('account.factor.challenge', {});

/** Asks for the password before a change, and for the second factor if the controller needs it. */
export function ConfirmIdentity({ action, change, onCancel, children }: ConfirmIdentityProps): JSX.Element {
  const [password, setPassword] = useState('');
  const [offered, setOffered] = useState<FactorChallengeView>();
  const request = useRequest();
  const submit = () =>
    change({ password }).catch(async (thrown: unknown) => {
      if (ApiError.from(thrown).reason !== 'second-factor-needed-again') throw thrown;
      setOffered(await challenge());
    });
  if (offered !== undefined) {
    return (
      <>
        <p>Confirm this change with your current second factor.</p>
        <AskFactor
          offered={offered}
          challenge={challenge}
          prove={(proof) => change({ ...proof, password })}
          onCancel={onCancel}
        />
      </>
    );
  }
  return (
    <StepForm action={action} request={request} submit={submit} onCancel={onCancel}>
      {children}
      <Field
        label="Your password"
        name="password"
        type="password"
        autocomplete="current-password"
        required
        value={password}
        onInput={setPassword}
      />
    </StepForm>
  );
}
