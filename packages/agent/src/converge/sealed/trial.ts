import { counted, type SealedResult__Output } from '@shoal/common';
import { isAnswered } from '../rehearsal/compare.js';
import { NotTried } from './not-tried.js';
import { type CopyRehearsal, problemInCopy, visitCopy } from './rehearse-copy.js';
import type { Program, SealedCopy } from './sealed-copy.js';

/** What a migration is tried with. A release is absent if it serves no HTTP, or isn't on this host. */
export interface Trial {
  readonly migration: Program;
  readonly old: Program | undefined;
  readonly next: Program | undefined;
  /** With the replies of the real old release. */
  readonly rehearsal: CopyRehearsal;
  /** Gets what is happening now. */
  readonly report: (text: string) => void;
}

const networkError =
  /unreachable|refused|resol|not known|getaddrinfo|ENOTFOUND|EAI_AGAIN|no such host|connect/i;

const result = (outcome: string, text: string, output = ''): SealedResult__Output => ({
  outcome,
  text,
  output,
});

/**
 * Does in a copy what a rollout would do: the old release serves, the migration runs, and the new release starts. Then the
 * old one starts again, as in a rollback. Throws NotTried.
 */
export async function tryMigration(
  copy: Pick<SealedCopy, 'start'>,
  { migration, old, next, rehearsal: real, report }: Trial,
): Promise<SealedResult__Output> {
  if (old) report('starting the old release in a sealed copy');
  const serving = old && (await copy.start(old));
  const seen = serving === undefined || serving.failure ? [] : await visitCopy(serving, real);
  const isOldUsable = seen.some(({ after }) => isAnswered(after));
  // What the old release doesn't serve in the copy says nothing about the migration.
  const rehearsal = serving
    ? { ...real, requests: seen.map((one) => ({ ...one, before: one.after })) }
    : real;
  // Then an attempt to reach out is what this application always does, and explains no failure by itself.
  const alwaysReachesOut = isOldUsable && (await serving?.reachedOut()) === true;

  report('trying it on the copy');
  const migrated = await copy.start(migration);
  if (migrated.failure) {
    const output = await migrated.output();
    if (/No space left on device|disk is full/.test(output))
      throw new NotTried('it writes more than fits into a copy');
    if ((await migrated.reachedOut()) && (!alwaysReachesOut || networkError.test(output)))
      throw new NotTried('it needs something outside of the copy');
    return result('failed', migrated.failure, output);
  }
  const passed = 'it succeeded';
  if (next === undefined) return result('passed', `${passed}; there are no requests to rehearse`);
  if (serving && !isOldUsable)
    return result(
      'passed',
      `${passed}; the releases weren't tried, because the old one doesn't serve in a copy`,
    );

  report('rehearsing the releases on the migrated copy');
  const whileServing = serving && (await problemInCopy(serving, rehearsal));
  await serving?.stop();
  const started = await copy.start(next);
  const newProblem = await problemInCopy(started, rehearsal);
  if (newProblem && (alwaysReachesOut || !(await started.reachedOut())))
    return result('failed', `the new release doesn't work afterwards: ${newProblem}`, await started.output());
  await started.stop();
  const oldProblem = whileServing ?? (old && (await problemInCopy(await copy.start(old), rehearsal)));
  if (oldProblem) return result('old-broken', oldProblem);
  const served = counted(rehearsal.requests.filter(({ before }) => isAnswered(before)).length, 'request');
  const releases = [...(old ? ['the old'] : []), ...(newProblem ? [] : ['the new'])].join(' and ');
  const parts = [
    passed,
    ...(releases ? [`${releases} release then served ${served}`] : []),
    ...(newProblem ? ["the new release wasn't tried, because it needs something outside of the copy"] : []),
  ];
  return result('passed', parts.join('; '));
}
