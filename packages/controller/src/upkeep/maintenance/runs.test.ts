import { isDeepStrictEqual } from 'node:util';
import t from 'tap';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import type { Run, RunNode } from './run.js';
import { readCurrentRuns, readRun, storeRun } from './runs.js';

function runOf(id: number, length: number): Run {
  const nodes = Array.from({ length }, (_, index) => ({ node: `web${index}`, output: 'x'.repeat(4000) }));
  return {
    id,
    kind: 'system-update',
    by: 'ann',
    status: 'failed',
    startedAt: id,
    endedAt: id,
    nodes,
  } as unknown as Run;
}

t.test('a run can be larger than a value of the store, and only changed nodes are written', async (t) => {
  const store = new MemoryStore();
  const before = runOf(1, 1100);
  await storeRun(store, before, 1);
  const run = { ...before, nodes: before.nodes.with(7, { node: 'web7', status: 'done' } as RunNode) };
  await storeRun(store, run, 2, before);
  t.ok(isDeepStrictEqual(await readCurrentRuns(store), [{ run, at: 2 }]));
  const revision = await store.revision();
  const entries = await store.list(keys.maintenanceNodes(1));
  t.equal(entries.filter(({ modRevision }) => modRevision === revision).length, 1);
});

t.test('old runs are deleted with their nodes', async (t) => {
  const store = new MemoryStore();
  for (let id = 1; id <= 21; id++) await storeRun(store, runOf(id, 2), id);
  await t.rejects(readRun(store, 1), /no maintenance run 1/);
  t.same(await store.list(keys.maintenanceNodes(1)), []);
  t.same(await readRun(store, 2), runOf(2, 2));
});

t.test(
  'a run in progress outlasts any number of later ones, and is deleted some time after its end',
  async (t) => {
    const store = new MemoryStore();
    const current = async () => (await readCurrentRuns(store)).map(({ run }) => run.id);
    await storeRun(store, { ...runOf(1, 2), endedAt: null }, 1);
    for (let id = 2; id <= 30; id++) await storeRun(store, runOf(id, 2), id);
    t.same(await current(), [1, 30]);
    await storeRun(store, { ...runOf(1, 2), endedAt: 31 }, 31);
    t.same(await current(), [1, 30], 'its result is still reported');
    await storeRun(store, runOf(32, 2), 32);
    t.same(await current(), [32]);
    await t.rejects(readRun(store, 1), /no maintenance run 1/);
  },
);
