const pending = new Set<() => void>();
let installed = false;

/**
 * Calls `cleanUp` once when the process ends for any reason except SIGKILL. `cleanUp` must be synchronous.
 * After a SIGKILL, the next run cleans up.
 * @returns a function that calls `cleanUp` now, unless it was already called
 */
export function onExit(cleanUp: () => void): () => void {
  if (!installed) install();
  const once = (): void => {
    if (pending.delete(once)) cleanUp();
  };
  pending.add(once);
  return once;
}

function install(): void {
  installed = true;
  process.on('exit', callAll);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.once(signal, () => {
      callAll();
      process.kill(process.pid, signal);
    });
  }
}

function callAll(): void {
  for (const cleanUp of [...pending]) cleanUp();
}
