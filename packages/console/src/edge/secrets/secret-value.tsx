import type { ShoalError } from '@shoal/common';
import { decodeText } from '@shoal/common/decode-text';
import type { JSX } from 'preact';
import { useId, useState } from 'preact/hooks';
import { useDraftField } from '../../data/drafts/dialog-draft.js';
import { Field } from '../../ui/field.js';

/** The controller's limit for a value, in bytes. */
const maxBytes = 512 * 1024;

interface SecretValueProps {
  readonly value: string;
  readonly onChange: (value: string) => void;
}

/** Asks for a secret's value: one hidden line, or a file for values with several lines. */
export function SecretValue({ value, onChange }: SecretValueProps): JSX.Element {
  const id = useId();
  const [file, setFile] = useState<string>();
  const [error, setError] = useState<string>();
  const readFile = async (chosen: File | undefined) => {
    setFile(undefined);
    setError(undefined);
    onChange('');
    if (chosen === undefined) return;
    if (chosen.size > maxBytes) {
      return setError(`${chosen.name} is too large (${chosen.size} bytes). The limit is ${maxBytes} bytes.`);
    }
    try {
      onChange(decodeText(new Uint8Array(await chosen.arrayBuffer()), chosen.name));
      setFile(chosen.name);
    } catch (thrown) {
      const { message, hint } = thrown as ShoalError;
      setError(`${message}. ${hint ?? 'Encode binary values, for example as base64.'}`);
    }
  };
  const choose = useDraftField<File | undefined>('File', undefined, (chosen) => void readFile(chosen), true);
  const onPaste = (event: ClipboardEvent) => {
    if (!/\S\s*\n\s*\S/.test(event.clipboardData?.getData('text') ?? '')) return;
    event.preventDefault();
    setError('The pasted text has several lines, but this field can hold only one. Choose a file instead.');
  };
  return (
    <div class="secret-value" onPaste={onPaste}>
      {file === undefined ? (
        <Field
          label="Value"
          name="value"
          type="password"
          autocomplete="new-password"
          value={value}
          onInput={(typed) => {
            setError(undefined);
            onChange(typed);
          }}
          error={error}
          hint="At least 4 characters. It can’t be displayed later."
        />
      ) : (
        <p>
          Value from <code>{file}</code> ({value.length} characters)
        </p>
      )}
      <div class="field">
        <label for={id}>{file === undefined ? 'Or from a file' : 'From a file'}</label>
        <input id={id} type="file" onChange={(event) => choose(event.currentTarget.files?.[0])} />
      </div>
    </div>
  );
}
