import { isDiskFull, type Logger, ShoalError } from '@shoal/common';
import type { ClusterConfig } from '../../host/config.js';
import { readableToken } from './configured-token.js';
import { IdentityFile, type KnownController, type NodeIdentity } from './stored-identity.js';

/**
 * This node's identity while the agent runs. Its gossip keys, seeds and certificate change only here, in
 * memory and on disk.
 */
export class IdentityKeeper {
  readonly #file: IdentityFile;
  readonly #logger: Logger;
  /** Whether the node had left this cluster, and returned with the identity that it had. */
  readonly hasReturned: boolean;
  #current: NodeIdentity | undefined;
  #isRemoved = false;
  #retry: NodeJS.Timeout | undefined;

  private constructor(
    file: IdentityFile,
    logger: Logger,
    current: NodeIdentity | undefined,
    hasReturned: boolean,
  ) {
    this.#file = file;
    this.#logger = logger;
    this.#current = current;
    this.hasReturned = hasReturned;
  }

  /**
   * Loads the stored identity. If no cluster is configured any more, it is put aside. If there is one again,
   * it is restored, unless the join token is for another cluster. Throws `failed_precondition` for a damaged
   * file.
   */
  static async open(
    dataDir: string,
    cluster: ClusterConfig | undefined,
    logger: Logger,
  ): Promise<IdentityKeeper> {
    const file = new IdentityFile(dataDir);
    const stored = await file.load();
    if (cluster === undefined) {
      if (stored !== undefined) {
        const { clusterName } = stored;
        logger.info({ cluster: clusterName }, 'no cluster is configured any more; leaving the previous one');
        await file.putAside();
      }
      return new IdentityKeeper(file, logger, undefined, false);
    }
    if (stored !== undefined) return new IdentityKeeper(file, logger, stored, false);
    const token = await readableToken(cluster);
    const restored = await file.restore(token?.clusterId, Date.now());
    return new IdentityKeeper(file, logger, restored, restored !== undefined);
  }

  /** The identity; undefined if the node isn't enrolled. A removed node keeps it until the agent stops. */
  get current(): NodeIdentity | undefined {
    return this.#current;
  }

  /** Whether the node has no identity because its file was damaged. */
  get isLost(): boolean {
    return this.#file.isLost;
  }

  /** The identity of a node that is known to be enrolled. */
  get enrolled(): NodeIdentity {
    if (this.#current === undefined) throw new ShoalError('internal', 'this node has no identity yet');
    return this.#current;
  }

  /** Saves the identity that an enrollment returned. Rejects if that fails. */
  async accept(identity: NodeIdentity): Promise<void> {
    await this.#file.save(identity);
    this.#current = identity;
    await this.#file.forgetAside();
  }

  /** Saves changed gossip keys, the primary first. Rejects if that fails. */
  async saveGossipKeys(keys: readonly Buffer[]): Promise<void> {
    await this.#change({ gossipKeys: keys.map((key) => key.toString('base64')) });
  }

  /** The controller's present seeds, for the next start. A failure is logged. */
  async saveSeeds(gossipSeeds: readonly string[]): Promise<void> {
    const isKnown = JSON.stringify(gossipSeeds) === JSON.stringify(this.#current?.gossipSeeds);
    if (gossipSeeds.length > 0 && !isKnown) await this.#changeOrLog({ gossipSeeds });
  }

  /** Where the controller is, for the next start. A failure is logged. */
  async saveController(controller: KnownController): Promise<void> {
    await this.#changeOrLog({ controller });
  }

  /** Uses and saves a renewed certificate. A failure to save it is logged. */
  async renew(renewed: NodeIdentity): Promise<void> {
    // The link may have delivered newer gossip keys than the renewal.
    const { gossipKeys: _, ...changes } = renewed;
    const { node } = this.enrolled;
    await this.#changeOrLog(renewed.node === node ? changes : { ...changes, formerNode: node });
  }

  /** Saves the address that an operator chose; empty: automatic. Rejects if that fails, and keeps the old one. */
  async saveAddress(chosenAddress: string): Promise<void> {
    const before = this.enrolled.chosenAddress ?? '';
    await this.#change({ chosenAddress }).catch((thrown: unknown) => {
      this.#current = { ...this.enrolled, chosenAddress: before };
      throw thrown;
    });
  }

  /** Deletes the stored identity of a removed node. Later changes have no effect. */
  async remove(): Promise<void> {
    this.#isRemoved = true;
    await this.#file.remove();
  }

  async #change(changes: Partial<NodeIdentity>): Promise<void> {
    if (this.#current === undefined || this.#isRemoved) return;
    this.#current = { ...this.#current, ...changes };
    await this.#file.save(this.#current);
  }

  async #changeOrLog(changes: Partial<NodeIdentity>): Promise<void> {
    await this.#change(changes).catch((thrown: unknown) => {
      this.#logger.error({ reason: ShoalError.from(thrown).message }, 'storing the identity failed');
      // Otherwise a restart weeks later would find an expired certificate.
      clearTimeout(this.#retry);
      if (isDiskFull(thrown)) this.#retry = setTimeout(() => void this.#changeOrLog({}), 60_000).unref();
    });
  }
}
