import { isOutdated } from '@shoal/common/outdated';
import type { JSX } from 'preact';
import type { ApiError } from '../data/api/api-error.js';
import { reloadQueries } from '../data/lib/use-query.js';
import { readNewestRevision } from '../data/state/cluster.js';
import { ErrorNotice } from './notice.js';

/** In a long form, the error is below the fold. */
const reveal = (button: HTMLElement | null): void => button?.scrollIntoView({ block: 'nearest' });

/** Why a dialog's request failed. If its base was outdated, a button closes it and loads the current state. */
export function DialogError({ error, onClose }: { error: ApiError; onClose: () => void }): JSX.Element {
  const showCurrent = () => {
    onClose();
    reloadQueries();
    // A lost connection has its own banner.
    readNewestRevision().catch(() => undefined);
  };
  return (
    <ErrorNotice error={error}>
      {isOutdated(error) && (
        <button ref={reveal} type="button" class="button small" onClick={showCurrent}>
          Show the current state
        </button>
      )}
    </ErrorNotice>
  );
}
