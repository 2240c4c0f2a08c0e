/** The pause after a failure, ms: a controller in trouble shouldn't get more requests. */
const pauseAfterFailureMs = 5_000;

/**
 * Runs `work` now and every `everyMs` until `signal` aborts, but never twice at a time, and not while the page
 * is hidden. `work` resolves to false after a failure.
 */
export function repeatWhileVisible(work: () => Promise<boolean>, everyMs: number, signal: AbortSignal): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let running = false;
  const run = async (): Promise<void> => {
    if (running || document.hidden || signal.aborted) return;
    clearTimeout(timer);
    running = true;
    const startedAt = performance.now();
    const succeeded = await work();
    running = false;
    if (signal.aborted) return;
    const pause = succeeded ? everyMs : Math.max(everyMs, pauseAfterFailureMs);
    timer = setTimeout(() => void run(), Math.max(pause - (performance.now() - startedAt), everyMs / 4));
  };
  const onVisibility = () => void run();
  document.addEventListener('visibilitychange', onVisibility);
  signal.addEventListener('abort', () => {
    clearTimeout(timer);
    document.removeEventListener('visibilitychange', onVisibility);
  });
  void run();
}
