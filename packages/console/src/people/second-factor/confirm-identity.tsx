import type { IdentityProof } from '@shoal/common';
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useRequest } from '../../data/lib/use-request.js';
import { Field } from '../../ui/field.js';
import { StepForm } from './step-form.js';
import { useFactorAgain } from './use-factor-again.js';

interface ConfirmIdentityProps {
  readonly action: string;
  readonly change: (proof: IdentityProof) => Promise<void>;
  readonly onCancel: () => void;
  /** What will happen. */
  readonly children: ComponentChildren;
}

/** Asks for the password before a change, and for the second factor if the controller needs it. */
export function ConfirmIdentity({ action, change, onCancel, children }: ConfirmIdentityProps): JSX.Element {
  const [password, setPassword] = useState('');
  const request = useRequest();
  const { submit, prompt } = useFactorAgain((proof) => change({ ...proof, password }));
  if (prompt !== undefined) return prompt;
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
