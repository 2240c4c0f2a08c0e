const cell = new Int32Array(new SharedArrayBuffer(4));

/** Blocks the process for this many milliseconds, for cleaning up in exit handlers. */
export function pauseSync(milliseconds: number): void {
  Atomics.wait(cell, 0, 0, milliseconds);
}
