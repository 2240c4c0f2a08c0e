import { ShoalError } from '@shoal/common';
import { getJson, listJson, numberKey, pagesUnder, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import { auditWrite } from '../../records/audit/audit.js';
import type { Run, RunNode } from './run.js';

const keptRuns = 20;

/** A run, and when it last changed, ms since the epoch. */
interface StoredRun<T = Header> {
  readonly run: T;
  readonly at: number;
}

/** Each node has a key of its own, because together they can exceed the store's limit for a value. */
type Header = Omit<Run, 'nodes'>;

async function withNodes(store: Store, header: Header): Promise<Run> {
  return { ...header, nodes: await listJson<RunNode>(store, keys.maintenanceNodes(header.id)) };
}

/**
 * The runs that are in progress, and those that have ended since the newest one started. So a result is reported until
 * somebody starts other maintenance, however long the runs beside it take. `runs`: oldest first.
 */
export function currentAmong<T extends Header>(runs: readonly T[]): T[] {
  const newest = runs.at(-1);
  return runs.filter(
    (run) => run === newest || run.endedAt === null || run.endedAt > (newest?.startedAt ?? 0),
  );
}

/** See `currentAmong`. Oldest first. */
export async function readCurrentRuns(store: Store): Promise<StoredRun<Run>[]> {
  const stored = await listJson<StoredRun>(store, keys.maintenanceRuns);
  const current = currentAmong(stored.map(({ run }) => run));
  return Promise.all(
    stored
      .filter(({ run }) => current.includes(run))
      .map(async ({ run, at }) => ({ run: await withNodes(store, run), at })),
  );
}

/** @throws ShoalError `not_found` */
export async function readRun(store: Store, id: number): Promise<Run> {
  const stored = await getJson<StoredRun>(store, keys.maintenanceRun(id));
  if (stored !== undefined) return withNodes(store, stored.value.run);
  throw new ShoalError('maintenance-unknown', `There is no maintenance run ${id}`, {
    hint: `The last ${keptRuns} are kept. Show the newest: shoal maintenance show`,
  });
}

/** Stores a run, with the nodes that differ from `before`. Its end is also recorded in the audit log. */
export async function storeRun(store: Store, run: Run, at: number, before?: Run): Promise<void> {
  const { id, kind, title, by, status, cause } = run;
  const { nodes, ...header } = run;
  const writes: Write[] = [putJson(keys.maintenanceRun(id), { run: header, at } satisfies StoredRun)];
  for (const [index, node] of nodes.entries()) {
    if (node !== before?.nodes[index])
      writes.push(putJson(keys.maintenanceNodes(id) + numberKey(index), node));
  }
  if (run.endedAt !== null) {
    const actor = { name: by, door: 'controller' } as const;
    const outcome = status === 'succeeded' ? 'ok' : `${status}: ${cause}`;
    writes.push(auditWrite({ at, actor, operation: 'maintenance.end', input: { id, kind, title }, outcome }));
    writes.push(...(await deletions(store, run)));
  }
  await store.transact({ writes });
}

/** Deletes the runs long before this one. One that was still in progress at its start may still be followed, and stays. */
async function deletions(store: Store, { id, startedAt }: Run): Promise<Write[]> {
  const all: string[] = [];
  for (const { run } of await listJson<StoredRun>(store, keys.maintenanceRuns)) {
    if (run.id > id - keptRuns || run.endedAt === null || run.endedAt > startedAt) continue;
    all.push(keys.maintenanceRun(run.id));
    for await (const page of pagesUnder(store, keys.maintenanceNodes(run.id)))
      all.push(...page.map(({ key }) => key));
  }
  return all.map((key) => ({ type: 'delete', key }));
}
