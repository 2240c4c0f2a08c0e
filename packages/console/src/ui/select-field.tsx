import type { ComponentChildren, JSX } from 'preact';
import { useId } from 'preact/hooks';
import { useDraftField } from '../data/drafts/dialog-draft.js';
import { useMistake } from './form-mistakes.js';

interface SelectFieldProps {
  readonly label: string;
  readonly options: readonly (readonly [value: string, text: string])[];
  readonly value: string;
  readonly onChange: (value: string) => void;
  readonly hint?: ComponentChildren;
  /** It replaces the hint. */
  readonly error?: string | undefined;
  /** Its dotted key in the request. With it, the field shows what the controller finds wrong with its value. */
  readonly path?: string;
}

/** A labeled choice in a form. */
export function SelectField({
  label,
  options,
  value,
  onChange,
  hint,
  error: ownError,
  path,
}: SelectFieldProps): JSX.Element {
  const id = useId();
  const mistake = useMistake(path, label);
  const error = ownError ?? mistake;
  const choose = useDraftField(label, value, (chosen) => {
    // A draft may name an option that no longer exists.
    if (options.some(([option]) => option === chosen)) onChange(chosen);
  });
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <select
        id={id}
        aria-describedby={`${id}-hint`}
        aria-invalid={error !== undefined}
        value={value}
        onChange={(event) => choose(event.currentTarget.value)}
      >
        {options.map(([option, text]) => (
          <option key={option} value={option}>
            {text}
          </option>
        ))}
      </select>
      <p id={`${id}-hint`} class={error === undefined ? 'hint' : 'hint error'} hidden={!(error ?? hint)}>
        {error ?? hint}
      </p>
    </div>
  );
}
