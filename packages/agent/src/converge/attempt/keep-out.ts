import type { Manifest } from '@shoal/common';
import { type ConvergeState, type Failure, isStopped } from '../model/state.js';
import type { AttemptContext } from './attempt-context.js';
import type { AttemptBegin } from './journal.js';

// After a migration, the old version of a service may harm the data. Where a rollback would start it, it stays stopped.

type Parts = Pick<AttemptContext, 'journal' | 'host' | 'drains'>;

/** Call it before a manifest is applied: it starts what was kept out, unless the controller is rolling back. */
export async function decideKeptOut(attempt: Parts): Promise<void> {
  const { journal, host, drains } = attempt;
  const { manifest, gate, purpose, revision } = journal.begin;
  const state = host.state.current;
  if (purpose !== 'manifest') return;
  const { keptOut = [] } = state;
  const asked = (gate?.keepOut ?? []).filter(
    (name) =>
      keptOut.includes(name) ||
      (!isStopped(name, state) && versions(name, state.manifest) !== versions(name, manifest)),
  );
  const staying = revision < (state.failed?.revision ?? 0) ? [...keptOut, ...asked] : asked;
  const released = keptOut.filter((name) => !staying.includes(name) && isStopped(name, state));
  for (const service of released) {
    await journal.append({ kind: 'draining', service });
    drains.begin(service);
  }
  if (staying.length + released.length > 0) await mark(staying, released, attempt);
}

function versions(service: string, manifest: Manifest | null): string {
  const { tasks = [] } = manifest?.services.find(({ name }) => name === service) ?? {};
  return tasks.flatMap(({ version }) => version ?? []).join();
}

/** Call it before a rollback. Returns the services that it leaves stopped. */
export async function keepOutAfterFailure(attempt: Parts): Promise<readonly string[]> {
  const { journal, host } = attempt;
  const { keptOut = [] } = host.state.current;
  const isSwitched = (name: string) =>
    journal.begun().some(({ service, type }) => service === name && type === 'service');
  const names = [
    ...new Set([
      ...keptOut,
      ...journal
        .migrated()
        .map(({ service }) => service)
        .filter(isSwitched),
    ]),
  ];
  if (names.length > 0) await mark(names, [], attempt);
  return names;
}

/** The released ones stay in `keptOut` until the attempt has succeeded. */
async function mark(
  names: readonly string[],
  released: readonly string[],
  { host, drains }: Parts,
): Promise<void> {
  const { keptOut = [], stopped: before = [] } = host.state.current;
  const stopped = [...new Set([...before, ...names])].filter((name) => !released.includes(name));
  await host.state.remember({ stopped, keptOut: [...new Set([...keptOut, ...names])] });
  drains.stop(stopped);
}

/** The failure of a node that keeps these services out. As it isn't undone, the next rollout gives the node a turn. */
export function withKeptOut(failure: Failure, names: readonly string[]): Failure {
  if (names.length === 0) return failure;
  const { untouched: _, ...rest } = failure;
  const why = `${names.join(', ')} stays stopped on this node, because the old version may not work after its task`;
  return { ...rest, undone: false, message: `${failure.message.replace(/\.$/, '')}. ${why}` };
}

/** What changes in the state when an attempt succeeds. `stopped`: the services that are stopped then. */
export function stillKeptOut(
  { purpose, hash, revision, attempt = 0 }: AttemptBegin,
  { keptOut: before = [], failed }: ConvergeState,
  stopped: readonly string[] = [],
): Partial<Pick<ConvergeState, 'keptOut' | 'failed'>> {
  const keptOut = before.filter((name) => stopped.includes(name));
  const [service] = keptOut;
  if (service === undefined) return before.length === 0 ? {} : { keptOut, failed: null };
  if (purpose !== 'manifest') return { keptOut };
  const refused = { service, step: 'gate', message: 'its change was refused', output: '', undone: false };
  const earlier =
    failed?.failure.undone === false ? failed : { revision, failure: withKeptOut(refused, keptOut) };
  // With this hash, the controller doesn't wait for the rollback any longer.
  return { keptOut, failed: { ...earlier, hash, attempt } };
}
