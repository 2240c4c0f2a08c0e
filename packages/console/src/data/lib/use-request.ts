import { useState } from 'preact/hooks';
import { ApiError } from '../api/api-error.js';

/** The state of a request that a dialog sends. */
export interface RequestState {
  readonly busy: boolean;
  readonly error: ApiError | undefined;
  /** Runs `request`. If that throws, `error` is set until the next run. */
  readonly run: (request: () => Promise<unknown>) => Promise<void>;
}

/** Runs one request at a time. */
export function useRequest(): RequestState {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<ApiError>();
  const run = async (request: () => Promise<unknown>) => {
    setBusy(true);
    setError(undefined);
    try {
      await request();
    } catch (thrown) {
      setError(ApiError.from(thrown));
    } finally {
      setBusy(false);
    }
  };
  return { busy, error, run };
}
