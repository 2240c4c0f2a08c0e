import type { JSX } from 'preact';

interface RowButtonProps {
  readonly label: string;
  /** Follows the label for screen readers, which can't tell the rows apart otherwise. */
  readonly subject: string;
  readonly quiet?: boolean;
  readonly onClick: () => void;
}

/** A small button that opens a dialog for one row of a list. */
export function RowButton({ label, subject, quiet, onClick }: RowButtonProps): JSX.Element {
  return (
    <button type="button" class={quiet ? 'button small quiet' : 'button small'} onClick={onClick}>
      <span>
        {label}
        <span class="visually-hidden"> {subject}</span>…
      </span>
    </button>
  );
}
