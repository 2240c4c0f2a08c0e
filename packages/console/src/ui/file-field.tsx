import type { JSX } from 'preact';
import { useId, useRef } from 'preact/hooks';
import { useDraftField } from '../data/drafts/dialog-draft.js';

interface FileFieldProps {
  readonly label: string;
  readonly accept?: string;
  readonly multiple?: boolean;
  readonly hint?: string;
  /** It replaces the hint. */
  readonly error?: string | undefined;
  readonly onChange: (first: File | undefined, all: readonly File[]) => void;
}

/** A labeled input for one file, or several. */
export function FileField({
  label,
  accept,
  multiple = false,
  hint,
  error,
  onChange,
}: FileFieldProps): JSX.Element {
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  const show = (files: readonly File[] = []) => {
    const transfer = new DataTransfer();
    for (const file of files) transfer.items.add(file);
    if (input.current) input.current.files = transfer.files;
    onChange(files[0], files);
  };
  const choose = useDraftField<readonly File[] | undefined>(label, undefined, show, true);
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <input
        id={id}
        type="file"
        accept={accept}
        multiple={multiple}
        ref={input}
        aria-describedby={`${id}-hint`}
        aria-invalid={error !== undefined}
        // Allows choosing the same file again after it was corrected.
        onClick={() => choose(undefined)}
        onChange={(event) => choose([...(event.currentTarget.files ?? [])])}
      />
      <p id={`${id}-hint`} class={error === undefined ? 'hint' : 'hint error'} hidden={!(error ?? hint)}>
        {error ?? hint}
      </p>
    </div>
  );
}
