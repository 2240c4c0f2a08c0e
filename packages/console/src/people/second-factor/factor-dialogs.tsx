import type { FactorKind, FactorSetupView, FactorView, IdentityProof } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { Dialog } from '../../ui/dialog.js';
import { Field } from '../../ui/field.js';
import { ConfirmIdentity } from './confirm-identity.js';
import { FinishSetup } from './finish-setup.js';
import { RecoveryCodes } from './recovery-codes.js';

interface Closable {
  readonly onClose: () => void;
}

/** Adds a passkey, or sets up an authenticator app. */
export function AddFactor({ kind, onClose }: Closable & { kind: FactorKind }): JSX.Element {
  const [label, setLabel] = useState('');
  const [setup, setSetup] = useState<FactorSetupView>();
  const add = async (proof: IdentityProof) =>
    setSetup(await call('account.factor.add', { ...proof, kind, label }));
  return (
    <Dialog
      title={kind === 'app' ? 'Set up an authenticator app' : 'Add a passkey'}
      onClose={onClose}
      closable={setup === undefined}
    >
      {setup === undefined ? (
        <ConfirmIdentity action="Continue" change={add} onCancel={onClose}>
          <p>When you finish, your other sessions will end.</p>
          {kind === 'passkey' && (
            <Field
              label="Name"
              autocomplete="off"
              maxLength={64}
              value={label}
              onInput={setLabel}
              hint="For example: work laptop"
            />
          )}
        </ConfirmIdentity>
      ) : (
        <FinishSetup
          setup={setup}
          confirm={(proof) => call('account.factor.confirm', proof)}
          onDone={onClose}
          onCancel={onClose}
        />
      )}
    </Dialog>
  );
}

/** Removes an app or a passkey. */
export function RemoveFactor({
  factor,
  isLast,
  onClose,
}: Closable & { factor: FactorView; isLast: boolean }): JSX.Element {
  const remove = (proof: IdentityProof) =>
    call('account.factor.remove', { ...proof, id: factor.id }).then(onClose);
  return (
    <Dialog title={`Remove “${factor.label}”?`} onClose={onClose}>
      <ConfirmIdentity action="Remove" change={remove} onCancel={onClose}>
        <p>{isLast && 'Your password alone will be enough to log in. '}Your other sessions will end.</p>
      </ConfirmIdentity>
    </Dialog>
  );
}

/** Replaces the recovery codes. */
export function RenewCodes({ onClose }: Closable): JSX.Element {
  const [codes, setCodes] = useState<readonly string[]>();
  const renew = async (proof: IdentityProof) =>
    setCodes((await call('account.factor.renew-codes', proof)).recoveryCodes);
  return (
    <Dialog title="New recovery codes" onClose={onClose} closable={codes === undefined}>
      {codes === undefined ? (
        <ConfirmIdentity action="Create codes" change={renew} onCancel={onClose}>
          <p>Your current recovery codes will stop working.</p>
        </ConfirmIdentity>
      ) : (
        <RecoveryCodes codes={codes} onDone={onClose} />
      )}
    </Dialog>
  );
}
