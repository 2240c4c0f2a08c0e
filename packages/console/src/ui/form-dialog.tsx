import type { ComponentChildren, JSX } from 'preact';
import { useRequest } from '../data/lib/use-request.js';
import { Dialog, DialogActions } from './dialog.js';
import { DialogError } from './dialog-error.js';

interface FormDialogProps {
  readonly title: string;
  /** Label of the button that submits it. */
  readonly action: string;
  /** Its label during the request. Default: `action`. */
  readonly busyAction?: string;
  readonly disabled?: boolean;
  readonly submit: () => Promise<void>;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** A form in a dialog. It shows the error if `submit` fails. */
export function FormDialog({
  title,
  action,
  busyAction = action,
  disabled = false,
  submit,
  onClose,
  children,
}: FormDialogProps): JSX.Element {
  const { busy, error, run } = useRequest();
  const onSubmit = (event: Event) => {
    event.preventDefault();
    void run(submit);
  };
  return (
    <Dialog title={title} onClose={onClose} closable={!busy}>
      <form class="form" onSubmit={onSubmit}>
        {children}
        {error !== undefined && <DialogError error={error} onClose={onClose} />}
        <DialogActions busy={busy} disabled={disabled} onCancel={onClose}>
          {busy ? busyAction : action}
        </DialogActions>
      </form>
    </Dialog>
  );
}
