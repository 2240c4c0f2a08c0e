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
import type { NodeTasks } from '../tasks/node-tasks.js';
import type { ServiceWatcher } from '../watcher/service-watcher.js';
import { forgetMissingClaims } from '../written/claims.js';
import { deleteSecretFiles } from '../written/delete-secrets.js';
import type { ScheduledRetry } from './retry-schedule.js';

interface Deps {
  readonly host: HostAccess;
  readonly secrets: SecretStore;
  readonly supply: NodeSupply;
  readonly drains: Drains;
  readonly tasks: NodeTasks;
  readonly images: ImageCleanup;
  readonly watcher: ServiceWatcher;
  readonly progress: Progress;
  readonly listener: ConvergeListener;
  readonly logger: Logger;
}

/**
 * Brings everything that depends on the services in force up to date after an attempt, and reports it. `outcome`:
 * undefined if there was nothing to do. `offered`: the last offered manifest. `postponed`: what will be retried.
 */
export async function afterAttempt(
  deps: Deps,
  outcome: Outcome | undefined,
  offered: Manifest | undefined,
  postponed: ScheduledRetry | undefined,
): Promise<void> {
  const { host, secrets, supply, drains, images, watcher, progress, listener, logger } = deps;
  progress.end();
  if (outcome?.kind === 'interrupted') return;
  drains.endAll();
  drains.stop(host.state.current.stopped ?? []);
  deps.tasks.watch();
  if (!host.state.current.isLost) await deleteSecrets(deps, offered);
  if (outcome?.kind === 'done') await forgetMissingClaims(host, true);
  if (outcome?.kind === 'failed') {
    logger.warn(redactTexts(outcome.failure, secrets.redactor), 'applying the configuration failed');
  }
  if (outcome?.kind === 'postponed' && postponed !== undefined) reportRetry(deps, postponed);
  const { services, running } = host.state.current;
  if (outcome?.kind === 'done') logger.info(running, 'configuration applied');
  await supply.tidy();
  if (outcome !== undefined) {
    await watcher.watch(services);
    listener.observedChanged(observedServices(host.state.current));
  }
  await images.update(postponed !== undefined);
  listener.reportChanged();
}

/** Reports the reason for a retry and its time to everyone who follows the rollout. */
function reportRetry(
  { host, secrets, progress, logger }: Deps,
  { offer, failure, attempt, nextAt }: ScheduledRetry,
): void {
  const { service, step, message } = redactTexts(failure, secrets.redactor);
  const waitMs = Math.ceil((nextAt - host.clock.now()) / 1000) * 1000;
  const text = `${message} (attempt ${attempt} in ${formatDuration(waitMs)})`;
  logger.warn({ service, step, attempt, nextAt }, `retrying: ${message}`);
  const { revision } = offer.manifest;
  progress.event({ revision, hash: offer.hash, service, step, kind: 'retrying', text });
}

/** Deletes the secret files of removed services, and values that neither the manifest in force nor the last offered one needs. */
async function deleteSecrets({ host, secrets, logger }: Deps, offered: Manifest | undefined): Promise<void> {
  await deleteSecretFiles(host).catch((error: unknown) => {
    logger.error({ err: error }, 'files with secrets of a removed service could not be deleted');
  });
  secrets.keepFor([host.state.current.manifest, offered]);
  await secrets.save().catch((error: unknown) => {
    logger.error({ err: error }, 'unused secrets could not be deleted; they stay encrypted on disk');
  });
}
