/** The parts of a loop that follows files. */
interface Look {
  /** Reads what is there; true if there was something. */
  look(): Promise<boolean>;
  /** Waits until the next check; `wasNew`: there was new data, so more may follow soon. */
  rest(wasNew: boolean, hasFailed: boolean): Promise<void>;
  /** Called for the first of several failures in a row. */
  failed(error: unknown): void;
}

/** Repeats checks until the signal aborts, also after failures. */
export async function pollUntilAborted(signal: AbortSignal, { look, rest, failed }: Look): Promise<void> {
  let failing = false;
  while (!signal.aborted) {
    let wasNew = false;
    try {
      wasNew = await look();
      failing = false;
    } catch (error) {
      if (signal.aborted) return;
      if (!failing) failed(error);
      failing = true;
    }
    await rest(wasNew, failing);
  }
}
