import type { ComponentChildren, JSX } from 'preact';
import { useId } from 'preact/hooks';

interface LinesFieldProps {
  readonly label: string;
  readonly value: string;
  readonly onInput: (value: string) => void;
  readonly hint: ComponentChildren;
  readonly error?: string | undefined;
  readonly rows: number;
}

/** A labeled input for several lines that aren't prose. */
export function LinesField({ label, value, onInput, hint, error, rows }: LinesFieldProps): JSX.Element {
  const id = useId();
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
        value={value}
        onInput={(event) => onInput(event.currentTarget.value)}
        aria-describedby={`${id}-hint`}
        aria-invalid={error !== undefined}
      />
      <p id={`${id}-hint`} class={error === undefined ? 'hint' : 'hint error'}>
        {error ?? hint}
      </p>
    </div>
  );
}
