import type { JSX } from 'preact';
import { useDraftField } from '../data/drafts/dialog-draft.js';

interface SegmentsProps<T> {
  /** For screen readers only. */
  readonly label: string;
  readonly choices: readonly { readonly value: T; readonly label: string }[];
  readonly value: T;
  readonly onChange: (value: T) => void;
}

/** A row of buttons of which one is pressed. */
export function Segments<T extends string | number>(props: SegmentsProps<T>): JSX.Element {
  const { label, choices, value, onChange } = props;
  const choose = useDraftField(label, value, onChange);
  return (
    <fieldset class="segments">
      <legend class="visually-hidden">{label}</legend>
      {choices.map((choice) => (
        <button
          key={choice.value}
          type="button"
          aria-pressed={choice.value === value}
          onClick={() => choose(choice.value)}
        >
          {choice.label}
        </button>
      ))}
    </fieldset>
  );
}
