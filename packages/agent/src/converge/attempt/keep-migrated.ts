import { failedAfter, failedChange, keptOf } from '../model/failures.js';
import { union } from '../model/part.js';
import { mixManifests } from '../model/running.js';
import type { Failure } from '../model/state.js';
import type { HostRendering } from '../render/host-rendering.js';
import { decideAction, wantedOf } from '../steps/service-action.js';
import { withWritten } from '../written/written-files.js';
import type { AttemptContext } from './attempt-context.js';
import { forgetSteps } from './clean-up.js';
import { withKept } from './kept-version.js';
import { serviceInForce } from './new-state.js';
import { retireTasks } from './retire-tasks.js';
import { retireUnits } from './retire-units.js';

/** Call it before a rollback. Puts in force what must not be undone, and takes it out of the journal. */
export async function keepMigrated(
  failure: Failure,
  attempt: AttemptContext,
  rendering: HostRendering,
): Promise<void> {
  const { journal, host, drains, watcher, workers } = attempt;
  const { by, byParts = [] } = host.state.current.kept ?? {};
  // An earlier agent may have put them in force already.
  const saved = [by, ...byParts].find((one) => one?.attempt === journal.begin.id)?.services;
  const migrated: string[] = [];
  for (const { service } of saved ? [] : journal.migrated())
    if (await isSwitched(service, attempt)) migrated.push(service);
  const order = journal.begin.manifest.services.map(({ name }) => name);
  const last = failure.service || (order.findLast((name) => journal.hasBegun(name)) ?? '');
  const passed = order.slice(0, Math.max(0, order.indexOf(last))).filter((name) => journal.hasBegun(name));
  const names = migrated.length > 0 ? union(passed, migrated) : (saved ?? []);
  // The next agent must continue the rollback, not the change.
  if (migrated.length > 0 && journal.failure() === undefined)
    await journal.append({ kind: 'undoing', failure }).catch(() => {});
  // What is kept is their old version from now on.
  await workers.withFiles(names, 'restore', async () => {
    if (migrated.length > 0) await putInForce({ names, migrated, last }, failure, attempt, rendering);
    await forgetSteps(journal.release(names)).catch(() => {});
    drains.distrust(workers.names);
    await watcher.watch(host.state.current.services, (name) => names.includes(name));
  });
}

/** `last`: the service at which the attempt has ended. */
async function putInForce(
  { names, migrated, last }: { names: readonly string[]; migrated: readonly string[]; last: string },
  failure: Failure,
  attempt: AttemptContext,
  rendering: HostRendering,
): Promise<void> {
  const { journal, host, scope } = attempt;
  const { id, manifest } = journal.begin;
  const all =
    attempt.rendering.current ??
    (await rendering.render(mixManifests(manifest, host.state.current.manifest, scope.changes)));
  const services = all.services.filter(({ name }) => names.includes(name));
  for (const service of services.filter(({ name }) => name === last)) {
    await retireTasks(service, attempt).catch(() => {});
    await retireUnits(service, attempt).catch(() => {});
  }
  // A new rendering may differ from the files.
  const inForce = services.map((one) =>
    serviceInForce(attempt.rendering.current ? one : { ...one, digest: '' }),
  );
  await host.state.remember((before) => {
    const stillRefused = before.kept?.refused.filter((name) => !names.includes(name));
    const by = { attempt: id, services: names };
    const byOthers = before.kept?.byParts?.filter((one) => !one.services.some((name) => scope.has(name)));
    const kept = {
      ...before.kept,
      migrated: union(before.kept?.migrated, migrated),
      refused: union(stillRefused, migrated.includes(last) ? [last] : []),
      answers: { ...before.kept?.answers, [last]: journal.oldAnswers(last) },
      byParts: [...(byOthers ?? []), by],
    };
    const own = keptOf({ ...before, kept }, (name) => scope.has(name)) ?? kept;
    return {
      ...scope.runningWith(names, before),
      services: [...new Map([...before.services, ...inForce].map((one) => [one.name, one])).values()],
      written: withWritten(before.written ?? {}, services, attempt.redactor()),
      pools: {
        ...before.pools,
        ...(attempt.rendering.current ? attempt.rendering.poolsIn(before) : all.pools),
      },
      evidence: before.evidence?.filter(({ service }) => !scope.has(service)) ?? [],
      kept,
      // Without it, the controller could take the new hash for a success.
      ...(!failure.passing && {
        failed: failedAfter(
          before,
          (name) => scope.has(name),
          failedChange(journal.begin, scope.changes, withKept(failure, own)),
        ),
      }),
    };
  });
}

/** False if the old process was never replaced. Then a rollback only restores its files. */
async function isSwitched(name: string, { journal, host }: AttemptContext): Promise<boolean> {
  const { state, supervisor } = host;
  const old = state.current.services.find((one) => one.name === name);
  if (old === undefined || !journal.hasBegunProcess(name)) return false;
  const status = await supervisor.status(old.process).catch(() => undefined);
  const isOld = status?.state === 'running' && (status.startedAt ?? 0) <= (journal.begin.at ?? 0);
  const wanted = wantedOf(old.process, old.files, supervisor.kind);
  return decideAction(isOld, state.current.applied[name], wanted).action !== 'none';
}
