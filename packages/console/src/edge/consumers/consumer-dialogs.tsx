import type { ConsumerChange } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { CopyButton } from '../../ui/copy-button.js';
import { Dialog, DoneButton } from '../../ui/dialog.js';
import { Field } from '../../ui/field.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { Notice } from '../../ui/notice.js';
import { RemovalDialog } from '../../ui/removal-dialog.js';
import { Scrollable } from '../../ui/scrollable.js';
import { SelectField } from '../../ui/select-field.js';

interface DialogProps {
  /** Undefined: nothing was changed. */
  readonly onClose: (change?: ConsumerChange) => void;
}

const overlaps = [
  ['0s', 'Not at all'],
  ['1h', '1 hour'],
  ['1d', '1 day'],
  ['7d', '7 days'],
  ['30d', '30 days'],
] as const;

/** Asks for the name of a new consumer. */
export function CreateConsumer({ onClose }: DialogProps): JSX.Element {
  const [name, setName] = useState('');
  const submit = async () => onClose(await call('consumer.create', { names: [name.trim()] }));
  return (
    <FormDialog
      title="Create a consumer"
      action="Create"
      disabled={name.trim() === ''}
      submit={submit}
      onClose={() => onClose()}
    >
      <Field
        label="Name"
        name="name"
        value={name}
        onInput={setName}
        autocomplete="off"
        required
        maxLength={100}
        hint="Such as partner-a. Backends and figures show this name."
      />
    </FormDialog>
  );
}

/** Asks how long the old key should still work. */
export function RotateKey({ name, onClose }: DialogProps & { readonly name: string }): JSX.Element {
  const [overlap, setOverlap] = useState('7d');
  const submit = async () => onClose(await call('consumer.rotate', { name, overlap }));
  return (
    <FormDialog title={`Give ${name} a new key`} action="Rotate" submit={submit} onClose={() => onClose()}>
      <SelectField
        label="The old key still works for"
        options={overlaps}
        value={overlap}
        onChange={setOverlap}
      />
    </FormDialog>
  );
}

/** Confirms the end of a consumer's keys. */
export function RevokeKeys({ name, onClose }: DialogProps & { readonly name: string }): JSX.Element {
  const remove = async () => onClose(await call('consumer.revoke', { name }));
  return (
    <RemovalDialog
      title={`Revoke the keys of ${name}?`}
      action="Revoke"
      remove={remove}
      onClose={() => onClose()}
    >
      <p>
        Load balancers refuse its requests within seconds. This can’t be undone, but you can create a new key.
      </p>
    </RemovalDialog>
  );
}

/** Shows a new key once, and the nodes that lack a change. */
export function ChangeResult({
  change,
  onClose,
}: {
  readonly change: ConsumerChange;
  readonly onClose: () => void;
}): JSX.Element {
  const [made] = change.keys;
  return (
    <Dialog title={made ? `New key of ${made.name}` : 'Not revoked everywhere yet'} onClose={onClose}>
      {made && (
        <>
          <p>
            <strong>Copy it now. It won’t be shown again.</strong> Clients send it in the header{' '}
            <code>X-Api-Key</code>.
          </p>
          <Scrollable class="snippet wrap" label="API key">
            {made.key}
          </Scrollable>
          <CopyButton text={made.key} label="Copy key" />
        </>
      )}
      {change.unconfirmed.length > 0 && (
        <Notice tone="warn" title={`Not confirmed by ${change.unconfirmed.join(', ')}`}>
          <p>
            Each node gets the change as soon as it can be reached. Until then, it goes by the former keys.
          </p>
        </Notice>
      )}
      <DoneButton onClick={onClose} />
    </Dialog>
  );
}
