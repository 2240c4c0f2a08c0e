import { useCallback, useEffect, useState } from 'preact/hooks';
import { ApiError } from '../api/api-error.js';

const reloads = new Set<() => void>();

/** Sends the requests of the whole page again. */
export function reloadQueries(): void {
  for (const reload of reloads) reload();
}

/** A number that rises when a request should be sent again, and a function that raises it. */
export function useReload(): readonly [round: number, reload: () => void] {
  const [round, setRound] = useState(0);
  const reload = useCallback(() => setRound((value) => value + 1), []);
  useEffect(() => {
    reloads.add(reload);
    return () => reloads.delete(reload);
  }, []);
  return [round, reload];
}

/** The result of a request. While it reloads, `data` keeps the previous result. */
export interface Query<T> {
  readonly data: T | undefined;
  readonly error: ApiError | undefined;
  readonly loading: boolean;
  /** Sends the request again. */
  readonly reload: () => void;
}

/**
 * Sends a request when the component appears, and whenever one of `dependencies` changes. Outdated results
 * are ignored.
 */
export function useQuery<T>(
  load: (signal: AbortSignal) => Promise<T>,
  dependencies: readonly unknown[],
): Query<T> {
  const [state, setState] = useState<{ data?: T; error?: ApiError; loading: boolean }>({ loading: true });
  const [round, reload] = useReload();
  useEffect(() => {
    const abort = new AbortController();
    setState(({ data }) => ({ ...(data === undefined ? {} : { data }), loading: true }));
    load(abort.signal).then(
      (data) => {
        if (!abort.signal.aborted) setState({ data, loading: false });
      },
      (thrown) => {
        if (!abort.signal.aborted) setState({ error: ApiError.from(thrown), loading: false });
      },
    );
    return () => abort.abort();
  }, [...dependencies, round]);
  return { data: state.data, error: state.error, loading: state.loading, reload };
}
