import type { Logger } from '@shoal/common';
import { listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { NodeRecord } from '../../records/cluster/node-record.js';
import { type Entry, newEntry, type StoredReport } from './node-entry.js';
import { startGraceMs } from './presence.js';

/** How many reports are stored in one transaction. */
const reportsAtOnce = 500;

/** Reads all nodes with their last reports. `now`: see `newEntry`. */
export async function readNodes(store: Store, now: number): Promise<Map<string, Entry>> {
  const entries = new Map<string, Entry>();
  const records = await listJson<NodeRecord>(store, keys.nodes);
  const awaySince = now + startGraceMs(records.length);
  for (const record of records) entries.set(record.name, newEntry(record, awaySince));
  for (const { node, facts, measured, at } of await listJson<StoredReport>(store, keys.reports)) {
    const entry = entries.get(node);
    if (entry !== undefined) Object.assign(entry, { facts, measured, lastSeenAt: at });
  }
  return entries;
}

/** Stores new reports. They are only used to show the last known state after a restart. */
export async function storeReports(
  entries: ReadonlyMap<string, Entry>,
  { store, logger }: { readonly store: Store; readonly logger: Logger },
): Promise<void> {
  const remaining = entries.values();
  for (;;) {
    const changed = takeChanged(remaining);
    if (changed.length === 0) return;
    const writes = changed.map(({ record: { name: node }, facts, measured, lastSeenAt }) =>
      putJson(keys.report(node), { node, facts, measured, at: lastSeenAt }),
    );
    try {
      await store.transact({ writes });
    } catch (error) {
      for (const entry of changed) entry.dirty = true;
      logger.warn({ err: error }, 'reports not persisted');
      return;
    }
  }
}

/** The next entries to store, which no longer count as changed. */
function takeChanged(remaining: Iterator<Entry>): Entry[] {
  const changed: Entry[] = [];
  while (changed.length < reportsAtOnce) {
    const { done, value: entry } = remaining.next();
    if (done === true) break;
    if (!entry.dirty || entry.measured === null) continue;
    entry.dirty = false;
    changed.push(entry);
  }
  return changed;
}
