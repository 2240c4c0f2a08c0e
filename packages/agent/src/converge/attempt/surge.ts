import { coded, type Logger, type SurgePorts } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { HostAccess } from '../context/host-access.js';
import type { RenderedDrain, RenderedHealth, RenderedService, RenderedSurge } from '../model/rendered.js';
import type { Workers } from '../workers/workers.js';
import type { AttemptContext } from './attempt-context.js';
import { isServedElsewhere } from './drain.js';
import { passGate } from './gate.js';
import type { Journal } from './journal.js';
import { rehearse } from './rehearse.js';
import { validateService } from './step-context.js';

/** Name of the step in events. */
const step = 'surge';

/** Whether a second copy should serve while this instance restarts, because no other does. */
export async function needsSurge(
  { name, drain }: RenderedService,
  attempt: AttemptContext,
): Promise<boolean> {
  if (drain?.surge === undefined || attempt.drains.isAsked(name)) return false;
  return !(await isServedElsewhere(name, drain, attempt)) && attempt.drains.reserveSurge(name);
}

/**
 * Starts a copy from the new files beside the running process, checks it, and announces it. Throws StepError
 * or StepFailed if the copy is refused; it then never got a request. `endSurge` ends it.
 */
export async function surgeService(
  service: RenderedService,
  drain: RenderedDrain,
  attempt: AttemptContext,
): Promise<void> {
  const { name } = service;
  const { surge } = drain;
  // The copy of an earlier agent may be serving.
  if (surge === undefined || attempt.drains.surges.has(name)) return;
  await validateService(service, step, attempt);
  await startCopy(service, drain, surge, attempt);
  await rehearse(service, attempt, (origin) => atCopy(origin, surge));
  attempt.progress.event(name, step, 'done', `the copy on port ${surge.port} takes over`);
  attempt.drains.surge(name, surge);
}

async function startCopy(
  { name, process: own, health }: RenderedService,
  drain: RenderedDrain,
  surge: RenderedSurge,
  attempt: AttemptContext,
): Promise<void> {
  const { journal, host, progress } = attempt;
  const process = { ...own, unit: surge.unit };
  await journal.append({ kind: 'surge', service: name, process, drain });
  progress.event(name, step, 'started', `starting a second copy on port ${surge.port}`);
  const copy = {
    name,
    process,
    supervised: true,
    health: health && healthAtCopy(health, surge),
    ports: [{ name: step, protocol: 'tcp', address: '0.0.0.0', port: surge.port }] as const,
  };
  try {
    await host.supervisor.restart(process);
    // The node's health is still that of the old process.
    await passGate(copy, { ...attempt, watcher: { gateSaw: () => {} } });
  } catch (thrown) {
    if (!(thrown instanceof StepError)) throw thrown;
    const failure = coded('copy-failed', { port: surge.port }, thrown);
    throw new StepError(failure, thrown.output.split('\n').filter(Boolean));
  }
}

/**
 * Stops the copies that none of the `left` journals knows. Version 0.3 deletes the workers' journals if an upgrade returns
 * to it. Never rejects.
 */
export async function stopOrphanedCopies(
  left: readonly Journal[],
  {
    host,
    workers,
    logger,
  }: { readonly host: HostAccess; readonly workers: Workers; readonly logger: Logger },
): Promise<void> {
  const { state, supervisor } = host;
  // Only systemd tells a copy from the service's own process.
  if (supervisor.kind !== 'systemd') return;
  const known = left.flatMap((journal) => journal.surges()).map(({ service }) => service);
  const stops = state.current.services.map(async ({ name, process, drain }) => {
    if (drain?.surge === undefined || known.includes(name)) return;
    const copy = { ...process, unit: drain.surge.unit };
    // In the worker, so that no change starts a new copy meanwhile.
    await workers
      .of(name)
      .run(async () => {
        if ((await supervisor.status(copy)).state !== 'stopped') await supervisor.stop(copy);
        return undefined;
      })
      .catch((err: unknown) =>
        logger.warn({ err, service: name }, 'a leftover second copy could not be stopped'),
      );
  });
  await Promise.all(stops);
}

/** Without the check's unit, which would look at the old process. */
function healthAtCopy({ unit: _unit, ...health }: RenderedHealth, surge: SurgePorts): RenderedHealth {
  return { ...health, url: atCopy(health.url, surge) ?? health.url, probes: [] };
}

/** The same URL at the copy; undefined if the copy doesn't stand in for its port. */
function atCopy(url: string, { port, replaces }: SurgePorts): string | undefined {
  const own = new RegExp(`^(\\w+://[^/]+):${replaces}(?=/|$)`);
  return own.test(url) ? url.replace(own, `$1:${port}`) : undefined;
}
