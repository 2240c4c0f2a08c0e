import { ShoalError } from '@shoal/common';
import { auditWrite } from '../audit/audit.js';
import { decodeJson, getJson, putJson } from '../store/json.js';
import { keys } from '../store/keys.js';
import type { Store, Write } from '../store/store.js';
import type { Run } from './run.js';

const keptRuns = 20;

/** A run, and when it last changed, ms since the epoch. */
interface StoredRun {
  readonly run: Run;
  readonly at: number;
}

/** The newest run; undefined if there is none. */
export async function readNewestRun(store: Store): Promise<StoredRun | undefined> {
  const [entry] = await store.list(keys.maintenanceRuns, { limit: 1, reverse: true });
  return entry === undefined ? undefined : decodeJson<StoredRun>(entry);
}

/** @throws ShoalError `not_found` */
export async function readRun(store: Store, id: number): Promise<Run> {
  const stored = await getJson<StoredRun>(store, keys.maintenanceRun(id));
  if (stored !== undefined) return stored.value.run;
  throw new ShoalError('maintenance-unknown', `There is no maintenance run ${id}`, {
    hint: `The last ${keptRuns} are kept. Show the newest: shoal maintenance show`,
  });
}

/** Stores a run. Its end is also recorded in the audit log. */
export async function storeRun(store: Store, run: Run, at: number): Promise<void> {
  const { id, kind, title, by, status, cause } = run;
  const writes: Write[] = [putJson(keys.maintenanceRun(id), { run, at } satisfies StoredRun)];
  if (run.endedAt !== null) {
    const actor = { name: by, door: 'controller' } as const;
    const outcome = status === 'succeeded' ? 'ok' : `${status}: ${cause}`;
    writes.push(auditWrite({ at, actor, operation: 'maintenance.end', input: { id, kind, title }, outcome }));
    if (id > keptRuns) writes.push({ type: 'delete', key: keys.maintenanceRun(id - keptRuns) });
  }
  await store.transact({ writes });
}
