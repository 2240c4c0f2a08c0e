import { createNotice, type Logger, messageOf, type Notice, ShoalError } from '@shoal/common';

/** Keeps a failure in one source of notices or alerts from hiding all others. */
export class ContainedFailures {
  readonly #logger: Logger;
  /** The last message by source, because callers ask every few seconds. */
  readonly #logged = new Map<string, string>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /**
   * The result of `read`, or undefined after an exception, which is logged.
   * @throws ShoalError `permission_denied` and `unauthenticated`: a refusal stays one
   */
  async attempt<T>(source: string, read: () => T | Promise<T>): Promise<{ readonly value: T } | undefined> {
    try {
      const value = await read();
      this.#logged.delete(source);
      return { value };
    } catch (thrown) {
      if (['permission_denied', 'unauthenticated'].includes(ShoalError.from(thrown).code)) throw thrown;
      const message = messageOf(thrown);
      if (this.#logged.get(source) !== message) this.#logger.error({ err: thrown, source }, 'check failed');
      this.#logged.set(source, message);
      return undefined;
    }
  }

  /** The notices of a source, or one notice about its failure. @throws ShoalError like `attempt` */
  async notices(
    source: string,
    read: () => readonly Notice[] | Promise<readonly Notice[]> | undefined,
  ): Promise<readonly Notice[]> {
    const result = await this.attempt(source, read);
    return result === undefined ? [failureNotice(source)] : (result.value ?? []);
  }
}

/** It leaves out the exception's message, which may contain anything. */
export function failureNotice(source: string): Notice {
  return createNotice({
    code: 'check-failed',
    subject: { kind: 'controller', name: '' },
    text: `The controller couldn't check ${source}, so warnings may be missing. Its log has the cause: journalctl -u shoal-controller`,
  });
}
