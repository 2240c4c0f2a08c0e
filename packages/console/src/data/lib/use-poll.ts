import { useLayoutEffect, useState } from 'preact/hooks';
import { ApiError } from '../api/api-error.js';
import { repeatWhileVisible } from './repeat.js';
import { useReload } from './use-query.js';

/** How often a list of stored things, such as users, is loaded, ms. */
export const listsEveryMs = 5000;

/** The newest result of a repeated request. */
export interface Poll<T> {
  /** The last successful result, also while newer ones fail. */
  readonly data: T | undefined;
  /**
   * Why the last attempt failed. undefined: it succeeded, or the connection is lost, for which there is a banner.
   */
  readonly error: ApiError | undefined;
}

/**
 * Repeats a request every `everyMs` while the page is visible. When one of `dependencies` changes, the last
 * result stays until there is a new one.
 */
export function usePoll<T>(
  load: (signal: AbortSignal) => Promise<T>,
  everyMs: number,
  dependencies: readonly unknown[],
): Poll<T> & { readonly reload: () => void } {
  const [round, reload] = useReload();
  const [state, setState] = useState<Poll<T>>({ data: undefined, error: undefined });
  // The controller works on the first request while the browser paints the empty page.
  useLayoutEffect(() => {
    const abort = new AbortController();
    const work = async () => {
      try {
        const data = await load(abort.signal);
        if (!abort.signal.aborted) setState({ data, error: undefined });
        return true;
      } catch (thrown) {
        if (abort.signal.aborted) return false;
        const error = ApiError.from(thrown);
        const isKnown = error.code === 'unavailable';
        setState(({ data }) => ({ data, error: isKnown && data !== undefined ? undefined : error }));
        return false;
      }
    };
    repeatWhileVisible(work, everyMs, abort.signal);
    return () => abort.abort();
  }, [...dependencies, everyMs, round]);
  return { ...state, reload };
}
