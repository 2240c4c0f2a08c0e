import t from 'tap';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { completeReports } from './reports.js';

t.test("an offline node's old report gets the fields that it lacks, and keeps its own", async (t) => {
  const store = new MemoryStore();
  const measured = { state: 'idle', draining: ['web'], tasks: { id: '1', kinds: ['upgrade'] } };
  await store.transact({ writes: [putJson(keys.report('a'), { node: 'a', measured })] });
  await completeReports(store);
  t.strictSame((await getJson(store, keys.report('a')))?.value, {
    node: 'a',
    measured: {
      ...measured,
      gossipKeys: null,
      drifts: [],
      lease: null,
      tasks: { ...measured.tasks, others: [] },
    },
  });
});
