import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { Field } from '../../ui/field.js';
import { FormDialog } from '../../ui/form-dialog.js';

/** Asks for networks to block. */
export function AddBan({ onClose }: { onClose: (isAdded: boolean) => void }): JSX.Element {
  const [networks, setNetworks] = useState('');
  const [duration, setDuration] = useState('4h');
  const [reason, setReason] = useState('');
  const submit = async () => {
    await call('ban.add', { networks: networks.split(/[\s,]+/).filter(Boolean), duration, reason });
    onClose(true);
  };
  return (
    <FormDialog
      title="Ban clients"
      action="Ban"
      busyAction="Banning…"
      disabled={networks.trim() === ''}
      submit={submit}
      onClose={() => onClose(false)}
    >
      <Field
        label="Addresses"
        name="networks"
        value={networks}
        onInput={setNetworks}
        autocomplete="off"
        required
        hint="IP addresses, or networks such as 192.0.2.0/24"
      />
      <Field
        label="Duration"
        name="duration"
        value={duration}
        onInput={setDuration}
        autocomplete="off"
        required
        hint="Such as 30m or 7d; at most 90d"
      />
      <Field
        label="Reason"
        name="reason"
        value={reason}
        onInput={setReason}
        autocomplete="off"
        maxLength={200}
      />
    </FormDialog>
  );
}
