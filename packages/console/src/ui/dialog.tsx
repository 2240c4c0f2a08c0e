import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { DialogDraft, DialogDraftContext, useDialogDone } from '../data/drafts/dialog-draft.js';
import { useStore } from '../data/state/store.js';
import { DraftNotice } from './draft-notice.js';

interface DialogProps {
  readonly title: string;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
  /** False while a request is in progress, so that Escape can't hide its outcome. */
  readonly closable?: boolean;
}

/**
 * A modal dialog. It keeps the focus inside, restores it afterwards, and closes on Escape. Its fields are kept as a
 * draft until it is closed. The page and the first title identify the draft.
 */
export function Dialog({ title, onClose, children, closable = true }: DialogProps): JSX.Element {
  const ref = useRef<HTMLDialogElement>(null);
  const id = useId();
  const [draft] = useState(() => new DialogDraft(title));
  useLayoutEffect(() => draft.open(), []);
  const found = useStore(draft.found);
  const conflicts = useStore(draft.conflicts);
  const discard = () => closable && onClose();
  useEffect(() => {
    const dialog = ref.current;
    const opener = document.activeElement;
    dialog?.showModal();
    // Enter must not discard the draft, whose button comes first.
    if (found) dialog?.querySelector<HTMLElement>('input:not([hidden]), textarea, select')?.focus();
    return () => {
      dialog?.close();
      if (opener instanceof HTMLElement && opener.isConnected) opener.focus();
    };
  }, []);
  const onCancel = (event: Event) => {
    // Closing a file chooser without a choice also sends a `cancel` event, which bubbles up from its field.
    if (event.target !== ref.current) return;
    event.preventDefault();
    if (closable) onClose();
  };
  // Browsers close a dialog at a repeated Escape, even if `cancel` is prevented.
  const reopen = () => ref.current?.isConnected && !closable && ref.current.showModal();
  return (
    <dialog ref={ref} class="dialog" aria-labelledby={id} onCancel={onCancel} onClose={reopen}>
      <h2 id={id}>{title}</h2>
      <DraftNotice restored={found && { hasGaps: found.hasGaps ?? false, discard }}>
        {conflicts.map(
          ([label, current]) =>
            ` ${label} was changed to “${current}” meanwhile. Your draft would replace that.`,
        )}
      </DraftNotice>
      <DialogDraftContext.Provider value={draft}>{children}</DialogDraftContext.Provider>
    </dialog>
  );
}

interface DialogActionsProps {
  /** The request is in progress, which disables both buttons. */
  readonly busy: boolean;
  readonly disabled?: boolean;
  readonly danger?: boolean;
  /** Without it, the button submits the form around it. */
  readonly onAction?: () => void;
  readonly onCancel: () => void;
  /** The label of the action. */
  readonly children: ComponentChildren;
}

/** A dialog's last row: Cancel, and its action. */
export function DialogActions(props: DialogActionsProps): JSX.Element {
  const { busy, disabled, danger, onAction, onCancel, children } = props;
  return (
    <div class="dialog-actions">
      <button type="button" class="button" onClick={onCancel} disabled={busy}>
        Cancel
      </button>
      <button
        type={onAction ? 'button' : 'submit'}
        class={danger ? 'button danger' : 'button primary'}
        onClick={onAction}
        disabled={busy || disabled}
      >
        {children}
      </button>
    </div>
  );
}

/** The last row of a dialog that only shows a result. */
export function DoneButton({ onClick }: { readonly onClick: () => void }): JSX.Element {
  useDialogDone();
  return (
    <div class="dialog-actions">
      <button type="button" class="button primary" onClick={onClick}>
        Done
      </button>
    </div>
  );
}
