import type { JSX } from 'preact';
import { useId } from 'preact/hooks';

interface FileFieldProps {
  readonly label: string;
  readonly accept?: string;
  readonly multiple?: boolean;
  readonly onChange: (first: File | undefined, all: readonly File[]) => void;
}

/** A labeled input for one file, or several. */
export function FileField({ label, accept, multiple = false, onChange }: FileFieldProps): JSX.Element {
  const id = useId();
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <input
        id={id}
        type="file"
        accept={accept}
        multiple={multiple}
        onClick={(event) => {
          // Allows choosing the same file again after it was corrected.
          event.currentTarget.value = '';
          onChange(undefined, []);
        }}
        onChange={(event) => onChange(event.currentTarget.files?.[0], [...(event.currentTarget.files ?? [])])}
      />
    </div>
  );
}
