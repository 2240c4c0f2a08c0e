import type { SecretView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { useRequest } from '../../data/lib/use-request.js';
import { Dialog, DialogActions } from '../../ui/dialog.js';
import { Field } from '../../ui/field.js';
import { ErrorNotice } from '../../ui/notice.js';
import { SecretValue } from './secret-value.js';

interface SetSecretProps {
  /** The secret that gets a new value. undefined: create one. */
  readonly secret: SecretView | undefined;
  readonly onClose: (set?: SecretView) => void;
}

/**
 * Asks for a secret's value, and for the name of a new secret. The value exists only while the dialog is
 * open.
 */
export function SetSecret({ secret, onClose }: SetSecretProps): JSX.Element {
  const [name, setName] = useState(secret?.name ?? '');
  const [value, setValue] = useState('');
  const [unchanged, setUnchanged] = useState<string>();
  const { busy, error, run } = useRequest();
  const submit = (event: Event) => {
    event.preventDefault();
    void run(async () => {
      const set = await call('secret.set', { name, value });
      if (set.isUnchanged) setUnchanged(value);
      else onClose(set);
    });
  };
  const isUsed = secret !== undefined && secret.usedBy.length > 0;
  return (
    <Dialog
      title={secret === undefined ? 'Set a secret' : `Set a new value for ${secret.name}`}
      onClose={() => onClose()}
      closable={!busy}
    >
      <form class="form" autocomplete="off" onSubmit={submit}>
        {secret === undefined && (
          <Field
            label="Name"
            name="name"
            value={name}
            onInput={setName}
            autocomplete="off"
            required
            maxLength={63}
            hint={
              <>
                Specs refer to it as <code>{`{ secret: ${name || 'NAME'} }`}</code>
              </>
            }
          />
        )}
        <SecretValue value={value} onChange={setValue} />
        {isUsed && <p class="hint">Nodes keep the current value until a spec is applied.</p>}
        {unchanged === value && <p role="status">It has this value already. Nothing was changed.</p>}
        {error !== undefined && <ErrorNotice error={error} />}
        <DialogActions busy={busy} disabled={value === ''} onCancel={() => onClose()}>
          {busy ? 'Saving…' : 'Set'}
        </DialogActions>
      </form>
    </Dialog>
  );
}
