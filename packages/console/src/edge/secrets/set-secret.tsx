import type { SecretView } from '@shoal/common';
import { listed } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { Checkbox } from '../../ui/checkbox.js';
import { Field } from '../../ui/field.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { Notice } from '../../ui/notice.js';
import { SecretValue } from './secret-value.js';

interface SetSecretProps {
  /** The secret that gets a new value. undefined: create one. */
  readonly secret: SecretView | undefined;
  readonly secrets: readonly SecretView[];
  readonly onClose: (set?: SecretView) => void;
}

function usersText({ usedBy }: SecretView): string {
  if (usedBy.length === 0) return 'No service uses it.';
  const services = usedBy.map(({ service }) => service);
  return `It is used by ${listed(services, 5)}. Nodes keep the current value until a spec is applied.`;
}

/**
 * Asks for a secret's value, and for the name of a new secret. The value exists only while the dialog is
 * open.
 */
export function SetSecret({ secret, secrets, onClose }: SetSecretProps): JSX.Element {
  const [name, setName] = useState(secret?.name ?? '');
  const [value, setValue] = useState('');
  const [unchanged, setUnchanged] = useState<string>();
  const [confirmed, setConfirmed] = useState(secret);
  const taken = secret === undefined ? secrets.find((one) => one.name === name) : undefined;
  const replaced = confirmed?.name === name ? confirmed : undefined;
  const submit = async () => {
    const set = await call('secret.set', { name, value, basedOn: replaced?.version ?? 'none' });
    if (set.isUnchanged) setUnchanged(value);
    else onClose(set);
  };
  return (
    <FormDialog
      title={secret === undefined ? 'Set a secret' : `Set a new value for ${secret.name}`}
      action="Set"
      busyAction="Saving…"
      disabled={value === '' || (taken !== undefined && replaced === undefined)}
      submit={submit}
      onClose={() => onClose()}
    >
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
      {taken && (
        <Notice tone="warn" title={`The secret ${name} exists already`}>
          <p>{usersText(taken)}</p>
          <Checkbox
            checked={replaced !== undefined}
            onChange={(isOn) => setConfirmed(isOn ? taken : undefined)}
          >
            Replace it
          </Checkbox>
        </Notice>
      )}
      <SecretValue value={value} onChange={setValue} />
      {secret && <p class="hint">{usersText(secret)}</p>}
      {unchanged === value && <p role="status">It has this value already. Nothing was changed.</p>}
    </FormDialog>
  );
}
