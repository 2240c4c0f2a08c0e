import { formatDuration, type Logger, redactTexts } from '@shoal/common';
import type { SecretStore } from '../../trust/secrets/secret-store.js';
import type { NodeSupply } from '../certificates/node-supply.js';
import type { AgentStop } from '../context/agent-stop.js';
import type { HostAccess } from '../context/host-access.js';
import type { Progress } from '../context/progress.js';
import type { ImageCleanup } from '../images/image-cleanup.js';
import type { Request } from '../model/part.js';
import type { RenderingCache } from '../render/rendering-cache.js';
import type { Workers } from '../workers/workers.js';
import { forgetMissingClaims } from '../written/claims.js';
import { deleteSecretFiles } from '../written/delete-secrets.js';
import type { ConvergeLoop } from './converge-loop.js';
import type { ScheduledRetry } from './retry-schedule.js';

interface Deps {
  readonly host: HostAccess;
  readonly secrets: SecretStore;
  readonly supply: NodeSupply;
  readonly workers: Workers;
  readonly renderings: RenderingCache;
  readonly images: ImageCleanup;
  readonly progress: Progress;
  readonly loop: Pick<ConvergeLoop, 'manifests' | 'postponed'>;
  readonly stop: AgentStop;
  readonly logger: Logger;
}

/** Deletes what the services in force no longer need. See `LoopOptions.cleanUp`. */
export async function cleanUp(deps: Deps, hasApplied: boolean): Promise<void> {
  const { host, supply, workers, renderings, images, loop } = deps;
  if (!host.state.current.isLost) await deleteSecrets(deps);
  if (hasApplied) await forgetMissingClaims(host, true);
  // A worker may use files that aren't in force yet. The last one to finish asks for another task.
  if (workers.isIdle && !deps.stop.stopping.aborted)
    await renderings.pause(async () => {
      await supply.tidy();
      await images.update(loop.postponed.length > 0);
    });
}

/** Reports the reason for a retry and its time to everyone who follows the rollout. */
export function reportRetry(
  { host, secrets, progress, logger }: Deps,
  { revision, hash }: Request,
  { failure, attempt, nextAt }: ScheduledRetry,
): void {
  const { service, step, message } = redactTexts(failure, secrets.redactor);
  const waitMs = Math.ceil((nextAt - host.clock.now()) / 1000) * 1000;
  const text = `${message} (attempt ${attempt} in ${formatDuration(waitMs)})`;
  logger.warn({ service, step, attempt, nextAt }, `retrying: ${message}`);
  progress.event({ revision, hash, service, step, kind: 'retrying', text });
}

/** Deletes the secret files of removed services, and values that neither the manifest in force nor an offered one needs. */
async function deleteSecrets({ host, secrets, loop, logger }: Deps): Promise<void> {
  await deleteSecretFiles(host).catch((error: unknown) => {
    logger.error({ err: error }, 'files with secrets of a removed service could not be deleted');
  });
  secrets.keepFor([host.state.current.manifest, ...loop.manifests]);
  await secrets.save().catch((error: unknown) => {
    logger.error({ err: error }, 'unused secrets could not be deleted; they stay encrypted on disk');
  });
}
