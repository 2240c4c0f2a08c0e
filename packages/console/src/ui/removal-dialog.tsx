import type { ComponentChildren, JSX } from 'preact';
import type { RequestState } from '../data/lib/use-request.js';
import { Dialog, DialogActions } from './dialog.js';
import { ErrorNotice } from './notice.js';

interface RemovalDialogProps {
  readonly title: string;
  /** Label of the button that removes it. Default `Remove`. */
  readonly action?: string;
  readonly request: Pick<RequestState, 'busy' | 'error'>;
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
  request: { busy, error },
  disabled = false,
  remove,
  onClose,
  children,
}: RemovalDialogProps): JSX.Element {
  return (
    <Dialog title={title} onClose={onClose} closable={!busy}>
      {children}
      {error !== undefined && <ErrorNotice error={error} />}
      <DialogActions danger busy={busy} disabled={disabled} onAction={() => void remove()} onCancel={onClose}>
        {action}
      </DialogActions>
    </Dialog>
  );
}
