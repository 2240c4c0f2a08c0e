import t from 'tap';
import { auditWrite } from './audit.js';
import { change, openLog, refusal } from './chain.test.support.js';

t.test('filters find their entries, also after the clock was set back', async (t) => {
  const { log, problems } = await openLog();
  await log.record(change(10, { actor: { name: 'Jörg', door: 'grpc' }, operation: 'secrets.x' }));
  await log.record(change(50));
  await log.record(refusal(20));
  const times = async (query: object) => (await log.search(query)).entries.map(({ at }) => at);
  t.same(await times({}), [20, 50, 10]);
  t.same(await times({ since: 30 }), [50]);
  t.same(await times({ until: 20 }), [20, 10]);
  t.same(await times({ user: 'JO\u0308RG' }), [10]);
  t.same(await times({ operation: 'secret' }), [50]);
  t.same(await times({ result: 'refused' }), [20]);
  t.same(await problems(), []);
});

t.test("a revoked token's calls are found by its name, but changes to it aren't", async (t) => {
  const { log } = await openLog();
  const input = { name: 'token:ci' };
  await log.record(change(1, { input }));
  await log.record({ ...refusal(2), actor: { name: '', door: 'grpc' }, operation: 'authenticate', input });
  t.match((await log.search({ user: 'token:ci' })).entries, { length: 1, 0: { at: 2, actor: /^$/ } });
});

t.test('pages show a start only if it has no outcome', async (t) => {
  const { log, problems } = await openLog();
  await log.record(change(1, { outcome: 'started' }));
  const id = await log.record(change(2, { outcome: 'started' }));
  await log.record(change(3));
  await log.record(change(4), id);
  const first = await log.search({ limit: 2 });
  const second = await log.search({ limit: 2, before: first.next ?? '' });
  t.same(
    [...first.entries, ...second.entries].map(({ at }) => at),
    [4, 3, 1],
  );
  t.equal(second.next, undefined);
  t.same(await problems(), []);
});

t.test('other work runs during a search and a check', async (t) => {
  const { store, log, problems } = await openLog();
  await store.transact({ writes: Array.from({ length: 600 }, (_, at) => auditWrite(change(at))) });
  for (const work of [problems, () => log.search({ user: 'nobody' })]) {
    const other = new Promise((resolve) => setImmediate(resolve, 'other'));
    t.equal(await Promise.race([work(), other]), 'other');
  }
});
