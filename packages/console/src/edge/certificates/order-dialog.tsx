import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { ApiError } from '../../data/api/api-error.js';
import { call } from '../../data/api/operations.js';
import { watchToEnd } from '../../data/api/watch.js';
import { Dialog } from '../../ui/dialog.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';

interface Order {
  readonly steps: readonly string[];
  readonly outcome: 'running' | 'issued' | ApiError;
}

/** A controller that stops also ends the stream. */
async function confirmIssued(name: string): Promise<void> {
  const { acme } = await call('certificate.get', { name });
  if (acme?.state !== 'scheduled')
    throw new Error('The result of the order isn’t known yet. Check the certificate’s page.');
}

function useOrder(name: string): Order {
  const [steps, setSteps] = useState<Order['steps']>([]);
  const [outcome, setOutcome] = useState<Order['outcome']>('running');
  useEffect(() => {
    const abort = new AbortController();
    const handlers = {
      onOpen: () => setSteps([]),
      onData: ({ text }: { readonly text: string }) => setSteps((before) => [...before, text]),
    };
    watchToEnd('certificate.watch-order', { name }, handlers, abort.signal)
      .then(() => confirmIssued(name))
      .then(
        () => setOutcome('issued'),
        (thrown) => setOutcome(ApiError.from(thrown)),
      );
    return () => abort.abort();
  }, [name]);
  return { steps, outcome };
}

interface OrderDialogProps {
  readonly name: string;
  readonly onClose: (isIssued: boolean) => void;
  /** Returns to the form after a failure. */
  readonly onBack?: () => void;
}

/** Follows the order of a certificate. Closing it doesn't stop the order. */
export function OrderDialog({ name, onClose, onBack }: OrderDialogProps): JSX.Element {
  const { steps, outcome } = useOrder(name);
  const isFailed = outcome instanceof ApiError;
  const close = () => onClose(outcome === 'issued');
  return (
    <Dialog title={`Order of ${name}`} onClose={close}>
      <div role="log" aria-label="Steps of the order">
        <ol class="order-steps">
          {steps.map((text, index) => (
            <li key={index}>{text}</li>
          ))}
        </ol>
      </div>
      <div role="status">
        {outcome === 'running' && (
          <Notice tone="busy" title="The order is in progress.">
            <p>It continues if you close this dialog.</p>
          </Notice>
        )}
        {outcome === 'issued' && (
          <Notice tone="good" title="The certificate was issued. Shoal will renew it." />
        )}
      </div>
      {isFailed && <ErrorNotice error={outcome} />}
      <div class="dialog-actions">
        {isFailed && onBack !== undefined && (
          <button type="button" class="button" onClick={onBack}>
            Change the order
          </button>
        )}
        <button type="button" class="button primary" onClick={close}>
          Close
        </button>
      </div>
    </Dialog>
  );
}
