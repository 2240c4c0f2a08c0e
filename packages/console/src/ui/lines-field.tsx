import type { ComponentChildren, JSX } from 'preact';
import { useId } from 'preact/hooks';
import { useDraftField } from '../data/drafts/dialog-draft.js';
import { isSecretName } from '../data/drafts/secret-text.js';
import { useMistake } from './form-mistakes.js';
import { type Clean, useCleanInput, verbatim } from './use-clean-input.js';

interface LinesFieldProps {
  readonly label: string;
  readonly value: string;
  readonly onInput: (value: string) => void;
  readonly hint: ComponentChildren;
  readonly error?: string | undefined;
  /** Its dotted key in the request. With it, the field shows what the controller finds wrong with its value. */
  readonly path?: string;
  readonly rows: number;
  /** Default: `verbatim`. */
  readonly clean?: Clean;
  /** Keeps it out of a dialog's stored draft. Default: by its label. */
  readonly secret?: boolean;
}

/** A labeled input for several lines that aren't prose. */
export function LinesField({
  label,
  value,
  onInput,
  hint,
  error: ownError,
  path,
  rows,
  clean = verbatim,
  secret = isSecretName(label),
}: LinesFieldProps): JSX.Element {
  const id = useId();
  const mistake = useMistake(path, label);
  const error = ownError ?? mistake;
  const control = useCleanInput(value, useDraftField(label, value, onInput, secret), clean);
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <textarea
        id={id}
        rows={rows}
        // Browsers may send checked text, such as a private key, to a server.
        spellcheck={false}
        autocomplete="off"
        autocapitalize="off"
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
