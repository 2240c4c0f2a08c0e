import t from 'tap';
import { putJson } from '../../base/store/json.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { giveAuditResults } from '../../recovery/migrations/audit-results.js';
import { auditWrite } from './audit.js';
import { change, fillDisk, openLog } from './chain.test.support.js';

t.test(
  'two controllers write one chain while it is checked, and failed comparisons add nothing',
  async (t) => {
    const first = await openLog();
    const second = await openLog(first.plain);
    const checks: Promise<string[]>[] = [];
    const attempts = Array.from({ length: 80 }, (_, index) => {
      const key = `thing/${index >> 1}`;
      checks.push(first.problems());
      const writes = [putJson(key, index), auditWrite(change(index))];
      return (index % 2 === 0 ? first : second).store.transact({
        compare: [{ key, modRevision: 0 }],
        writes,
      });
    });
    const lost = (await Promise.all(attempts)).flatMap((result) =>
      result.committed ? [] : [...result.entries.keys()],
    );
    t.equal(lost.length, 40, "only the caller's own comparison is returned");
    t.equal((await first.log.list(100)).length, 40);
    t.same((await Promise.all([...checks, second.problems()])).flat(), []);
  },
);

t.test('a full disk leaves no gap', async (t) => {
  const { plain, log, problems } = await openLog();
  await log.record(change(1));
  const free = fillDisk(plain);
  await t.rejects(log.record(change(2)), { code: 'resource_exhausted' });
  t.same(await (await openLog(plain)).problems(), []);
  free();
  await log.record(change(3));
  t.match(await log.list(9), [{ sequence: 2, at: 3 }, { sequence: 1 }]);
  t.same(await problems(), []);
});

t.test('entries of the released format are imported whole, also after an interruption', async (t) => {
  const plain = new MemoryStore();
  const released = Array.from({ length: 2100 }, (_, at) => ({
    id: `${String(at).padStart(13, '0')}-0001abcdef`,
    at,
    actor: 'jörg',
    door: 'grpc',
    operation: 'spec.apply',
    input: { reason: '理由' },
    outcome: ['ok', 'started', 'permission_denied: no'][at % 3],
  }));
  await plain.transact({ writes: released.map((entry) => putJson(`audit/${entry.id}`, entry)) });
  await giveAuditResults(plain);
  const free = fillDisk(plain, 1);
  t.same(await (await openLog(plain)).problems(), []);
  free();
  const { log, keeper } = await openLog(plain);
  const listed = (await log.list(3000)).map(({ result, sequence, hash, imported, ...entry }) => entry);
  t.equal(JSON.stringify(listed.reverse()), JSON.stringify(released));
  t.has(await keeper().verify(), { entries: 2100, imported: 2100 });
  t.same((await keeper().verify()).problems, []);
});
