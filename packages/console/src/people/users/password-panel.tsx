import type { UserView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { Dialog } from '../../ui/dialog.js';
import { Field } from '../../ui/field.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { useFactorAgain } from '../second-factor/use-factor-again.js';
import { useNewPassword } from './new-password.js';

/** Lets people change their own password. */
export function PasswordPanel({ user, onChanged }: { user: UserView; onChanged: () => void }): JSX.Element {
  const [state, setState] = useState<'closed' | 'open' | 'changed'>('closed');
  if (user.provider !== null) {
    return (
      <Section title="Password">
        <p class="muted">You log in by single sign-on. Change your password at your provider.</p>
      </Section>
    );
  }
  const changed = () => {
    setState('changed');
    onChanged();
  };
  return (
    <Section
      title="Password"
      aside={
        <button type="button" class="button small" onClick={() => setState('open')}>
          Change password…
        </button>
      }
    >
      <p class="muted">Changing your password ends all your other sessions.</p>
      {state === 'changed' && <Notice tone="good" title="Your password was changed" urgent />}
      {state === 'open' && (
        <ChangePassword name={user.name} onChanged={changed} onClose={() => setState('closed')} />
      )}
    </Section>
  );
}

function ChangePassword(props: { name: string; onChanged: () => void; onClose: () => void }): JSX.Element {
  const [currentPassword, setCurrentPassword] = useState('');
  const { password: newPassword, isReady, fields } = useNewPassword(props.name, 'New password');
  const { submit, prompt } = useFactorAgain((proof) =>
    call('account.change-password', { ...proof, currentPassword, newPassword }).then(props.onChanged),
  );
  if (prompt !== undefined) {
    return (
      <Dialog title="Change your password" onClose={props.onClose}>
        {prompt}
      </Dialog>
    );
  }
  return (
    <FormDialog
      title="Change your password"
      action="Save"
      disabled={!isReady}
      submit={submit}
      onClose={props.onClose}
    >
      <input hidden readOnly name="username" autocomplete="username" value={props.name} />
      <Field
        label="Current password"
        type="password"
        autocomplete="current-password"
        required
        value={currentPassword}
        onInput={setCurrentPassword}
      />
      {fields}
    </FormDialog>
  );
}
