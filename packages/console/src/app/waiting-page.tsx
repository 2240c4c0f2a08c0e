import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { ApiError } from '../data/api/api-error.js';
import { withFullStop } from '../data/lib/format.js';
import { refreshSession } from '../data/state/session.js';
import { Notice } from '../ui/notice.js';

const retryMs = 2000;
/** A quick answer shouldn't be preceded by a message that flashes. */
const quietMs = 1000;

/** Waits for the controller's first answer. `error`: why the last attempt failed; undefined: the first is in progress. */
export function WaitingPage({ error }: { error: ApiError | undefined }): JSX.Element {
  const [isSlow, setSlow] = useState(false);
  useEffect(() => {
    const timer =
      error === undefined
        ? setTimeout(() => setSlow(true), quietMs)
        : setTimeout(() => void refreshSession(), retryMs);
    return () => clearTimeout(timer);
  }, [error]);
  if (error === undefined && !isSlow) return <div class="gate" />;
  return (
    <main class="gate">
      <h1 class="visually-hidden">Shoal</h1>
      <Notice tone="busy" urgent title="Waiting for the controller…">
        {error !== undefined && <p>{withFullStop(error.message)}</p>}
        <p>Services on the nodes keep running. This page opens as soon as the controller answers.</p>
      </Notice>
    </main>
  );
}
