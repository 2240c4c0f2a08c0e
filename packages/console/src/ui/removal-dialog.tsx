import type { ComponentChildren, JSX } from 'preact';
import { type RequestState, useRequest } from '../data/lib/use-request.js';
import { Dialog, DialogActions } from './dialog.js';
import { DialogError } from './dialog-error.js';

interface RemovalDialogProps {
  readonly title: string;
  /** Label of the button that removes it. Default `Remove`. */
  readonly action?: string;
  /** Runs `remove`, for a caller that needs its error. */
  readonly request?: RequestState;
  /** The user has to confirm something first. */
  readonly disabled?: boolean;
  readonly remove: () => Promise<void>;
  readonly onClose: () => void;
  /** The consequences. */
  readonly children: ComponentChildren;
}

/** Confirms a removal, and shows the error if it fails. */
export function RemovalDialog({
  title,
  action = 'Remove',
  request,
  disabled = false,
  remove,
  onClose,
  children,
}: RemovalDialogProps): JSX.Element {
  const own = useRequest();
  const { busy, error, run } = request ?? own;
  return (
    <Dialog title={title} onClose={onClose} closable={!busy}>
      {children}
      {error !== undefined && <DialogError error={error} onClose={onClose} />}
      <DialogActions
        danger
        busy={busy}
        disabled={disabled}
        onAction={() => void run(remove)}
        onCancel={onClose}
      >
        {action}
      </DialogActions>
    </Dialog>
  );
}
