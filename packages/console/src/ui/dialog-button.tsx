import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { FormDialog } from './form-dialog.js';
import { RowButton } from './row-button.js';

interface DialogButtonProps {
  /** Of the button that opens the dialog, and of the one that confirms it. */
  readonly label: string;
  /** What it acts on, for the dialog's title and for screen readers. */
  readonly subject: string;
  readonly submit: () => Promise<unknown>;
  /** The consequences, and any fields. */
  readonly children: ComponentChildren;
}

/** A button that asks before it acts. The dialog stays open if `submit` fails. */
export function DialogButton({ label, subject, submit, children }: DialogButtonProps): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const close = () => setOpen(false);
  return (
    <>
      <RowButton label={label} subject={subject} onClick={() => setOpen(true)} />
      {isOpen && (
        <FormDialog
          title={`${label} ${subject}`}
          action={label}
          submit={() => submit().then(close)}
          onClose={close}
        >
          {children}
        </FormDialog>
      )}
    </>
  );
}
