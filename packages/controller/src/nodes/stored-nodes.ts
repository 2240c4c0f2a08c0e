import type { Logger } from '@shoal/common';
import type { NodeRecord } from '../cluster/node-record.js';
import { listJson, putJson } from '../store/json.js';
import { keys } from '../store/keys.js';
import type { Store } from '../store/store.js';
import { type Entry, newEntry, type StoredReport } from './node-entry.js';

/** How many reports are stored in one transaction. */
const reportsAtOnce = 500;

/** Reads all nodes with their last reports. `now`: see `newEntry`. */
export async function readNodes(store: Store, now: number): Promise<Map<string, Entry>> {
  const entries = new Map<string, Entry>();
  for (const record of await listJson<NodeRecord>(store, keys.nodes))
    entries.set(record.name, newEntry(record, now));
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
  const changed = [...entries]
    .filter(([, entry]) => entry.dirty && entry.measured !== null)
    .slice(0, reportsAtOnce);
  if (changed.length === 0) return;
  for (const [, entry] of changed) entry.dirty = false;
  const writes = changed.map(([node, { facts, measured, lastSeenAt }]) =>
    putJson(keys.report(node), { node, facts, measured, at: lastSeenAt }),
  );
  try {
    await store.transact({ writes });
  } catch (error) {
    for (const [, entry] of changed) entry.dirty = true;
    logger.warn({ err: error }, 'reports not persisted');
  }
}
