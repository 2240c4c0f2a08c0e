import { ShoalError } from '@shoal/common';
import { enrollOnce } from '../trust/enroll/enroll.js';
import { clearPendingKey, pendingKey } from '../trust/enroll/pending-key.js';
import type { ClusterOptions } from './options.js';

/**
 * Enrolls a node that has an identity which its controller doesn't know, because the controller was restored
 * from an older backup.
 */
export class EnrollAgain {
  readonly #options: ClusterOptions;
  readonly #enrolled: () => void;
  readonly #abort = new AbortController();
  #refusals = 0;
  #work: Promise<void> | undefined;

  constructor(options: ClusterOptions, enrolled: () => void) {
    this.#options = options;
    this.#enrolled = enrolled;
  }

  /** Call this whenever the link to this address has ended. */
  linkEnded({ reason }: ShoalError, controller: string): void {
    this.#refusals = reason === 'node-not-enrolled' ? this.#refusals + 1 : 0;
    // A node that is being removed can get this refusal once. It must not return with its old token.
    if (this.#refusals < 2 || this.#abort.signal.aborted) return;
    this.#work ??= this.#enroll(controller).finally(() => {
      this.#work = undefined;
    });
  }

  async stop(): Promise<void> {
    this.#abort.abort();
    await this.#work;
  }

  async #enroll(controller: string): Promise<void> {
    const { config, identity, logger } = this.#options;
    const cluster = { ...this.#options.cluster, controller };
    const node = { ...config.node, name: identity.enrolled.node };
    try {
      const key = () => pendingKey(config.dataDir);
      const enrolled = await enrollOnce({ node, cluster, logger, key, signal: this.#abort.signal });
      // Like a renewal, this keeps the gossip keys: the controller's may be outdated.
      await identity.renew(enrolled.identity);
      await clearPendingKey(config.dataDir);
      logger.info({ node: node.name }, 'enrolled again');
      this.#enrolled();
    } catch (thrown) {
      const hint = 'configure a new join token (`shoal token create`) and restart the agent';
      logger.error({ reason: ShoalError.from(thrown).message, hint }, 'enrolling again failed');
    }
  }
}
