import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../api/operations.js';
import { useRequest } from '../lib/use-request.js';
import { Dialog } from '../ui/dialog.js';
import { Field } from '../ui/field.js';
import { ErrorNotice } from '../ui/notice.js';

/** Asks for networks to block. */
export function AddBan({ onClose }: { onClose: (isAdded: boolean) => void }): JSX.Element {
  const [networks, setNetworks] = useState('');
  const [duration, setDuration] = useState('4h');
  const [reason, setReason] = useState('');
  const { busy, error, run } = useRequest();
  const submit = (event: Event) => {
    event.preventDefault();
    void run(async () => {
      await call('ban.add', { networks: networks.split(/[\s,]+/).filter(Boolean), duration, reason });
      onClose(true);
    });
  };
  return (
    <Dialog title="Ban clients" onClose={() => onClose(false)} closable={!busy}>
      <form class="form" autocomplete="off" onSubmit={submit}>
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
        {error !== undefined && <ErrorNotice error={error} />}
        <div class="dialog-actions">
          <button type="button" class="button" onClick={() => onClose(false)} disabled={busy}>
            Cancel
          </button>
          <button type="submit" class="button primary" disabled={busy || networks.trim() === ''}>
            {busy ? 'Banning…' : 'Ban'}
          </button>
        </div>
      </form>
    </Dialog>
  );
}
