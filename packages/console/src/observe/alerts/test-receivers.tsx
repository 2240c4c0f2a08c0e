import type { ReceiverTestView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { useRequest } from '../../data/lib/use-request.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';

/** Sends a test message, and shows which receivers accepted it. */
export function TestReceivers(): JSX.Element {
  const [results, setResults] = useState<readonly ReceiverTestView[]>([]);
  const { busy, error, run } = useRequest();
  const test = async () => {
    setResults([]);
    setResults((await call('alert.test', {})).receivers);
  };
  return (
    <>
      <div class="actions">
        <button type="button" class="button small" disabled={busy} onClick={() => void run(test)}>
          Send a test message
        </button>
      </div>
      {error !== undefined && <ErrorNotice error={error} />}
      {results.map(({ receiver, error }) => (
        <Notice
          key={receiver}
          urgent
          tone={error === null ? 'good' : 'bad'}
          title={error === null ? `${receiver} accepted the message` : `${receiver} failed: ${error}`}
        />
      ))}
    </>
  );
}
