import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { RequestState } from '../../data/lib/use-request.js';
import { DialogActions } from '../../ui/dialog.js';
import { ErrorNotice } from '../../ui/notice.js';

interface StepFormProps {
  /** Label of the button that submits. */
  readonly action: string;
  readonly request: RequestState;
  readonly submit: () => Promise<void>;
  readonly onCancel: () => void;
  readonly children: ComponentChildren;
}

/** One of several steps, with its error and buttons. It takes the focus from the previous step. */
export function StepForm({ action, request, submit, onCancel, children }: StepFormProps): JSX.Element {
  const ref = useRef<HTMLFormElement>(null);
  useEffect(() => ref.current?.querySelector<HTMLElement>('input, .primary')?.focus(), []);
  const onSubmit = (event: Event) => {
    event.preventDefault();
    void request.run(submit);
  };
  return (
    <form ref={ref} class="factor-step" onSubmit={onSubmit}>
      {children}
      {request.error !== undefined && <ErrorNotice error={request.error} />}
      <DialogActions busy={request.busy} onCancel={onCancel}>
        {action}
      </DialogActions>
    </form>
  );
}
