import { formatDuration, type Logger, type Manifest, redactTexts } from '@shoal/common';
import type { SecretStore } from '../../trust/secrets/secret-store.js';
import type { NodeSupply } from '../certificates/node-supply.js';
import type { AgentStop } from '../context/agent-stop.js';
import type { HostAccess } from '../context/host-access.js';
import type { ConvergeListener } from '../context/listener.js';
import type { Progress } from '../context/progress.js';
import type { ImageCleanup } from '../images/image-cleanup.js';
import type { Outcome } from '../model/outcome.js';
import type { RenderingCache } from '../render/rendering-cache.js';
import type { Workers } from '../workers/workers.js';
import { forgetMissingClaims } from '../written/claims.js';
import { deleteSecretFiles } from '../written/delete-secrets.js';
import type { ScheduledRetry } from './retry-schedule.js';

interface Deps {
  readonly host: HostAccess;
  readonly secrets: SecretStore;
  readonly supply: NodeSupply;
  readonly workers: Workers;
  readonly renderings: RenderingCache;
  readonly images: ImageCleanup;
  readonly progress: Progress;
  readonly listener: ConvergeListener;
  readonly stop: AgentStop;
  readonly logger: Logger;
}

/**
 * Deletes what the services in force no longer need after a task of the loop, and reports the result. `outcome`:
 * undefined if there was nothing to do. `offered`: the last offered manifest. `postponed`: what will be retried.
 */
export async function afterAttempt(
  deps: Deps,
  outcome: Outcome | undefined,
  offered: Manifest | undefined,
  postponed: ScheduledRetry | undefined,
): Promise<void> {
  const { host, supply, workers, renderings, images, progress, listener } = deps;
  progress.endRevision();
  if (outcome?.kind === 'interrupted') return;
  if (!host.state.current.isLost) await deleteSecrets(deps, offered);
  if (outcome?.kind === 'done') await forgetMissingClaims(host, true);
  if (outcome?.kind === 'postponed' && postponed !== undefined) reportRetry(deps, postponed);
  // A worker may use files that aren't in force yet. The last one to finish asks for another task.
  if (workers.isIdle && !deps.stop.stopping.aborted)
    await renderings.pause(async () => {
      await supply.tidy();
      await images.update(postponed !== undefined);
    });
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
