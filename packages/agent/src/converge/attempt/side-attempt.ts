import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Logger, listIfExists } from '@shoal/common';
import type { HostAccess } from '../context/host-access.js';
import { Interrupted, Superseded } from '../context/signals.js';
import type { Encryption } from '../model/encryption.js';
import type { Outcome } from '../model/outcome.js';
import type { RenderedService } from '../model/rendered.js';
import { isInForce } from '../model/state.js';
import { StepFailed } from '../model/step-failed.js';
import type { Rendering } from '../render/host-rendering.js';
import { withWritten } from '../written/written-files.js';
import { followService } from './attempt.js';
import type { AttemptContext } from './attempt-context.js';
import { cleanUpAfter } from './clean-up.js';
import { Journal } from './journal.js';
import { serviceInForce } from './new-state.js';
import { undoAttempt } from './undo.js';

/** Puts a new rendering of one service in force, or rolls it back, while the loop does other work. */
export async function runSideAttempt(
  service: RenderedService,
  { services: rendered, pools, ports, proxies }: Rendering,
  attempt: AttemptContext,
  logger: Logger,
): Promise<Outcome> {
  const { journal, host } = attempt;
  try {
    const rejection = await followService(service, attempt);
    if (rejection !== undefined) throw rejection;
    await host.state.update((state) => ({
      services: state.services.map((one) => (one.name === service.name ? serviceInForce(service) : one)),
      ...(state.written && { written: withWritten(state.written, [service], attempt.redactor()) }),
      ...{ ports, proxies },
      // The controller asks which pools are in use, and another service may have failed to follow them.
      ...(rendered.every((one) => one === service || isInForce(one, state)) && { pools }),
    }));
    await cleanUpAfter(journal, logger);
    return { kind: 'done' };
  } catch (thrown) {
    if (thrown instanceof Interrupted) {
      await journal.close();
      return { kind: 'interrupted' };
    }
    const cause = StepFailed.of(service.name, 'commit', thrown).failure;
    const failure = await undoAttempt({ ...cause, undone: false }, attempt);
    await journal.end();
    return thrown instanceof Superseded ? { kind: 'superseded' } : { kind: 'failed', failure };
  }
}

/** Those of an earlier agent aren't resumed. Their services count as outdated, so they are applied again. */
export async function dropSideAttempts(
  { state, paths }: Pick<HostAccess, 'state' | 'paths'>,
  encryption: Encryption,
  logger: Logger,
): Promise<void> {
  for (const name of await listIfExists(paths.sideAttempts)) {
    const directory = join(paths.sideAttempts, name);
    await state.remember(({ services }) => ({
      services: services.map((one) => (one.name === name ? { ...one, digest: '' } : one)),
    }));
    const journal = await Journal.open(directory, () => ({ encryption, services: new Set() })).catch(
      () => {},
    );
    if (journal) await cleanUpAfter(journal, logger);
    else await rm(directory, { recursive: true, force: true }).catch(() => {});
  }
}
