/** Tells everything that runs in the converger that the agent stops. */
export class AgentStop {
  readonly #stopping = new AbortController();
  readonly #ending = new AbortController();
  #grace: NodeJS.Timeout | undefined;

  /** The agent is stopping: an attempt ends between two steps, and the next agent resumes it. */
  get stopping(): AbortSignal {
    return this.#stopping.signal;
  }

  /** The agent can't wait any longer: running commands are terminated. */
  get ending(): AbortSignal {
    return this.#ending.signal;
  }

  /** `graceMs`: how long the current step may take until `ending` aborts, in milliseconds. */
  begin(graceMs: number): void {
    this.#stopping.abort();
    this.#grace = setTimeout(() => this.#ending.abort(), graceMs);
  }

  /** Nothing is running any more. */
  done(): void {
    clearTimeout(this.#grace);
  }
}
