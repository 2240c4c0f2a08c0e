import { cleanText } from '@shoal/common/words';
import type { ComponentChildren, JSX } from 'preact';
import { useId } from 'preact/hooks';
import { useDraftField } from '../data/drafts/dialog-draft.js';
import { isSecretName } from '../data/drafts/secret-text.js';
import { useMistake } from './form-mistakes.js';
import { type Clean, useCleanInput, verbatim } from './use-clean-input.js';

interface FieldProps {
  readonly label: string;
  readonly value: string;
  readonly onInput: (value: string) => void;
  readonly hint?: ComponentChildren;
  readonly error?: string | undefined;
  /** Its dotted key in the request. With it, the field shows what the controller finds wrong with its value. */
  readonly path?: string;
  readonly name?: string;
  /** Default `text`. */
  readonly type?: 'text' | 'password' | 'number';
  readonly autocomplete?: HTMLInputElement['autocomplete'];
  readonly required?: boolean;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly min?: number;
  readonly max?: number;
  readonly onKeyDown?: (event: KeyboardEvent) => void;
  /** Default: `cleanText`, except for a password. */
  readonly clean?: Clean;
  /** Keeps it out of a dialog's stored draft. Default: by its type and label. */
  readonly secret?: boolean;
}

/** A labeled input with a hint, which an error replaces. */
export function Field({
  label,
  value,
  onInput,
  hint,
  error: ownError,
  path,
  type = 'text',
  clean = type === 'password' ? verbatim : cleanText,
  secret = type === 'password' || isSecretName(label),
  ...input
}: FieldProps): JSX.Element {
  const id = useId();
  const mistake = useMistake(path, label);
  const error = ownError ?? mistake;
  // A proof of identity must be entered each time.
  const isProof = input.autocomplete === 'current-password' || input.autocomplete === 'one-time-code';
  const control = useCleanInput(
    value,
    useDraftField(isProof ? undefined : label, value, onInput, secret),
    clean,
  );
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <input
        {...input}
        // The types of the attributes differ by input type, but all of these have the ones used here.
        type={type as 'text'}
        id={id}
        {...control}
        aria-describedby={`${id}-hint`}
        aria-invalid={error !== undefined}
      />
      <p id={`${id}-hint`} class={error === undefined ? 'hint' : 'hint error'}>
        {error ?? hint}
      </p>
    </div>
  );
}
