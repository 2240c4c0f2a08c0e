import type { FactorProof, FactorSetupView } from '@shoal/common';
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { renderSVG } from 'uqr';
import { useRequest } from '../../data/lib/use-request.js';
import { CopyButton } from '../../ui/copy-button.js';
import { Field } from '../../ui/field.js';
import { createPasskey } from './passkeys.js';
import { RecoveryCodes } from './recovery-codes.js';
import { StepForm } from './step-form.js';

interface FinishSetupProps {
  readonly setup: FactorSetupView;
  readonly confirm: (proof: FactorProof) => Promise<{ readonly recoveryCodes?: readonly string[] }>;
  readonly onDone: () => void;
  readonly onCancel: () => void;
}

/** Sets up the app or passkey on the user's device. Then it shows the recovery codes, if there are new ones. */
export function FinishSetup({
  setup: { app, passkey },
  confirm,
  onDone,
  onCancel,
}: FinishSetupProps): JSX.Element {
  const [code, setCode] = useState('');
  const [codes, setCodes] = useState<readonly string[]>();
  const request = useRequest();
  const submit = async () => {
    const proof = app === null ? { passkey: await createPasskey(passkey) } : { code };
    const { recoveryCodes = [] } = await confirm(proof);
    if (recoveryCodes.length === 0) onDone();
    else setCodes(recoveryCodes);
  };
  if (codes !== undefined) return <RecoveryCodes codes={codes} onDone={onDone} />;
  return (
    <StepForm
      action={app === null ? 'Create passkey' : 'Verify'}
      request={request}
      submit={submit}
      onCancel={onCancel}
    >
      {app === null ? (
        <p>Your browser will ask where to save it: on this device, a phone or a security key.</p>
      ) : (
        <>
          <p>Scan the QR code with your authenticator app, or enter the key there.</p>
          <AppSecret {...app} />
          <Field
            label="Code"
            name="code"
            autocomplete="one-time-code"
            required
            value={code}
            onInput={setCode}
            hint="The six digits that the app shows"
          />
        </>
      )}
    </StepForm>
  );
}

function AppSecret({ secret, uri }: NonNullable<FactorSetupView['app']>): JSX.Element {
  const image = useMemo(() => encodeURIComponent(renderSVG(uri, { border: 4, ecc: 'M' })), [uri]);
  return (
    <div class="app-secret">
      <img src={`data:image/svg+xml,${image}`} alt="QR code with the key" width={220} height={220} />
      <code>{secret.replaceAll(/(.{4})(?=.)/g, '$1 ')}</code>
      <CopyButton text={secret} label="Copy key" />
    </div>
  );
}
