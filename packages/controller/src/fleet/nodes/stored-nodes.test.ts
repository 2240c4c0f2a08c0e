import { createLogger } from '@shoal/common';
import t from 'tap';
import { listJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { type Entry, newEntry } from './node-entry.js';
import type { MeasuredState } from './report.js';
import { storeReports } from './stored-nodes.js';

t.test('the reports of all nodes are stored, however many are new', async (t) => {
  const entries = new Map<string, Entry>();
  for (let index = 0; index < 1200; index += 1) {
    const record = { name: `n${index}`, site: 'default', enrolledAt: 1, agentVersion: '1', certificates: [] };
    entries.set(record.name, { ...newEntry(record, 0), measured: {} as MeasuredState, dirty: true });
  }
  const store = new MemoryStore();
  await storeReports(entries, { store, logger: createLogger({ name: 'test', level: 'silent' }) });
  t.equal((await listJson(store, keys.reports)).length, 1200);
});
