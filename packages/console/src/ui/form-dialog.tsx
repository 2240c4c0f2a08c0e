import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useRequest } from '../data/lib/use-request.js';
import { Dialog, DialogActions } from './dialog.js';
import { DialogError } from './dialog-error.js';
import { FormMistakesContext, withoutFieldMistakes } from './form-mistakes.js';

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

/** A form in a dialog. If `submit` fails, it shows the error, and its problems beside the fields with their `path`. */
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
  const [labels] = useState(() => new Map<string, string>());
  const onSubmit = (event: Event) => {
    event.preventDefault();
    void run(submit);
  };
  return (
    <Dialog title={title} onClose={onClose} closable={!busy}>
      <form class="form" onSubmit={onSubmit}>
        <FormMistakesContext.Provider value={{ labels, problems: error?.problems ?? [] }}>
          {children}
        </FormMistakesContext.Provider>
        {error !== undefined && <DialogError error={withoutFieldMistakes(error, labels)} onClose={onClose} />}
        <DialogActions busy={busy} disabled={disabled} onCancel={onClose}>
          {busy ? busyAction : action}
        </DialogActions>
      </form>
    </Dialog>
  );
}
