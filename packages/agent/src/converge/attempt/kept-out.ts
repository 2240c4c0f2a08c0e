import type { AttemptContext } from './attempt-context.js';
import { union } from './kept-version.js';

// Agents of version 0.2 stopped a service whose change failed after its task, and restored its old files.

/** Call it before a manifest is applied. A newer revision starts such services. */
export async function releaseKeptOut({ journal, host, drains }: AttemptContext): Promise<void> {
  const { keptOut = [], running } = host.state.current;
  const { purpose, revision } = journal.begin;
  if (keptOut.length === 0 || purpose !== 'manifest' || revision <= (running?.revision ?? 0)) return;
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
