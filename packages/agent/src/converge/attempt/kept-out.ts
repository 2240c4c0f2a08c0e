import { union } from '../model/part.js';
import { revisionOf } from '../model/running.js';
import type { AttemptContext } from './attempt-context.js';

// Agents of version 0.2 stopped a service whose change failed after its task, and restored its old files.

/** Call it before a manifest is applied. A newer revision starts such services. */
export async function releaseKeptOut({ journal, host, drains, scope }: AttemptContext): Promise<void> {
  const state = host.state.current;
  const { purpose, revision } = journal.begin;
  const keptOut = scope.changes.filter(
    (name) => state.keptOut?.includes(name) && revision > revisionOf(name, state),
  );
  if (keptOut.length === 0 || purpose !== 'manifest') return;
  for (const service of keptOut) {
    await journal.append({ kind: 'draining', service });
    drains.begin(service);
  }
  await host.state.remember(({ stopped = [] }) => ({
    stopped: stopped.filter((name) => !keptOut.includes(name)),
  }));
  drains.stop(host.state.current.stopped ?? []);
}

/** Call it before a rollback, which must not start their old version. */
export async function keepOutAgain({ host, drains, workers }: AttemptContext): Promise<void> {
  const { keptOut: before = [], kept } = host.state.current;
  if (before.length === 0) return;
  const keptOut = before.filter((name) => !kept?.migrated.includes(name));
  const own = keptOut.filter((name) => workers.has(name));
  await host.state.remember(({ stopped }) => ({ stopped: union(stopped, own), keptOut }));
  drains.stop(host.state.current.stopped ?? []);
}
