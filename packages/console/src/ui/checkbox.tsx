import type { ComponentChildren, JSX } from 'preact';
import { useDraftField } from '../data/drafts/dialog-draft.js';

interface CheckboxProps {
  readonly checked: boolean;
  readonly onChange: (checked: boolean) => void;
  /** Its name in a dialog's draft. A confirmation has none, so that it is asked again. */
  readonly draftName?: string;
  readonly children: ComponentChildren;
}

/** A checkbox, followed by its label. */
export function Checkbox({ checked, onChange, draftName, children }: CheckboxProps): JSX.Element {
  const change = useDraftField(draftName, checked, onChange);
  return (
    <label class="check">
      <input type="checkbox" checked={checked} onChange={(event) => change(event.currentTarget.checked)} />
      {children}
    </label>
  );
}
