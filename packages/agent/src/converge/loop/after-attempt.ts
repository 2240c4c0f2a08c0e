import { formatDuration, type Logger, type Manifest, redactTexts } from '@shoal/common';
import type { SecretStore } from '../../trust/secrets/secret-store.js';
import { observedServices } from '../attempt/observed-changes.js';
import type { NodeSupply } from '../certificates/node-supply.js';
import type { HostAccess } from '../context/host-access.js';
import type { ConvergeListener } from '../context/listener.js';
import type { Progress } from '../context/progress.js';
import type { Drains } from '../drain/drains.js';
import type { ImageCleanup } from '../images/image-cleanup.js';
import type { Outcome } from '../model/outcome.js';
import type { ServiceWatcher } from '../watcher/service-watcher.js';
import { deleteSecretFiles } from '../written/delete-secrets.js';
import type { Postponed } from './postponement.js';

export interface AfterAttemptOptions {
  readonly host: HostAccess;
  readonly secrets: SecretStore;
  readonly supply: NodeSupply;
  readonly drains: Drains;
  readonly images: ImageCleanup;
  readonly watcher: ServiceWatcher;
  readonly progress: Progress;
  readonly listener: ConvergeListener;
  readonly logger: Logger;
}

/** What the loop knows when an attempt has ended. */
export interface Waiting {
  /** The last offered manifest. */
  readonly offered: Manifest | undefined;
  /** The attempt that will be retried. */
  readonly postponed: Postponed | undefined;
}

/** Brings everything that depends on the services in force up to date after an attempt, and reports it. */
export class AfterAttempt {
  readonly #options: AfterAttemptOptions;

  constructor(options: AfterAttemptOptions) {
    this.#options = options;
  }

  /** `outcome`: undefined if there was nothing to do. */
  async update(outcome: Outcome | undefined, { offered, postponed }: Waiting): Promise<void> {
    const { host, secrets, drains, watcher, progress, listener, logger } = this.#options;
    progress.end();
    if (outcome?.kind === 'interrupted') return;
    drains.endAll();
    await this.#deleteSecrets(offered);
    if (outcome?.kind === 'failed') {
      logger.warn(redactTexts(outcome.failure, secrets.redactor), 'applying the configuration failed');
    }
    if (outcome?.kind === 'postponed' && postponed !== undefined) this.#reportRetry(postponed);
    const { services, running } = host.state.current;
    if (outcome?.kind === 'done') logger.info(running, 'configuration applied');
    await this.#options.supply.tidy();
    if (outcome !== undefined) {
      await watcher.watch(services);
      listener.observedChanged(observedServices(services));
    }
    await this.#options.images.update(postponed !== undefined);
    listener.reportChanged();
  }

  /** Reports the reason for a retry and its time to everyone who follows the rollout. */
  #reportRetry({ offer, failure, attempt, nextAt }: Postponed): void {
    const { host, secrets, progress, logger } = this.#options;
    const { service, step, message } = redactTexts(failure, secrets.redactor);
    const waitMs = Math.ceil((nextAt - host.clock.now()) / 1000) * 1000;
    const text = `${message} (attempt ${attempt} in ${formatDuration(waitMs)})`;
    logger.warn({ service, step, attempt, nextAt }, `retrying: ${message}`);
    const { revision } = offer.manifest;
    progress.event({ revision, hash: offer.hash, service, step, kind: 'retrying', text });
  }

  /** Deletes the secret files of removed services, and values that neither the manifest in force nor the last offered one needs. */
  async #deleteSecrets(offered: Manifest | undefined): Promise<void> {
    const { host, secrets, logger } = this.#options;
    await deleteSecretFiles(host).catch((error: unknown) => {
      logger.error({ err: error }, 'files with secrets of a removed service could not be deleted');
    });
    secrets.keepFor([host.state.current.manifest, offered]);
    await secrets.save().catch((error: unknown) => {
      logger.error({ err: error }, 'unused secrets could not be deleted; they stay encrypted on disk');
    });
  }
}
