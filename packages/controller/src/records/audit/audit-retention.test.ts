import t from 'tap';
import { auditWrite } from './audit.js';
import { pruneAudit } from './audit-retention.js';
import { change, fillDisk, openLog, refusal, type TestLog } from './chain.test.support.js';
import { keyOf } from './entries.js';
import type { Links } from './links.js';
import { verifyChain } from './verify.js';

const prune = async ({ chain }: TestLog, ageMs: number, bytes: number) =>
  pruneAudit(chain, { retention: { ageMs, bytes }, bytes: (await verifyChain(chain)).bytes, now: 2000 });
const writes = (length: number, record: (at: number) => ReturnType<typeof change>) => ({
  writes: Array.from({ length }, (_, index) => auditWrite(record(1000 + index))),
});

t.test('old audit records are deleted, and the oldest ones if there are too many', async (t) => {
  const audit = await openLog();
  await audit.log.record(change(1));
  const { head } = await audit.keeper().verify();
  await audit.store.transact(writes(900, change));
  t.equal(await prune(audit, 700, 1e9), 301);
  const { main } = (await verifyChain(audit.chain)).bytes;
  t.equal(await prune(audit, 700, main / 2), 300);
  t.equal(await prune(audit, 700, main / 2), 0);
  t.equal((await audit.log.list(1000)).at(-1)?.at, 1600);
  t.same(await audit.problems(), []);
  await t.rejects(audit.keeper().verify(head), { message: /^Retention has deleted entry 1,/ });
  const free = fillDisk(audit.plain, 1);
  await t.rejects(prune(audit, 1, 1e9));
  t.same(await audit.problems(), [], 'after an interruption');
  free();
  await prune(audit, 1, 1e9);
  await audit.log.record(change(2000));
  t.same(await audit.problems(), [], 'after everything was deleted');
});

t.test('refusals and forged entries push out no other entry', async (t) => {
  const audit = await openLog();
  await audit.store.transact(writes(10, change));
  await audit.store.transact(writes(500, refusal));
  await audit.plain.transact({ writes: [{ type: 'put', key: keyOf(5), value: Buffer.alloc(50_000) }] });
  t.ok((await prune(audit, 1e9, 8000)) > 490);
  t.equal((await audit.log.search({ result: 'ok' })).entries.length, 9);
  t.same(await audit.problems(), ['changed 5-5']);
});

t.test('accepted damage stays accepted when the entries around it are deleted', async (t) => {
  const audit = await openLog();
  for (const record of [change(1900), refusal(1), change(1901), change(1902)]) await audit.log.record(record);
  await audit.plain.transact({ writes: [{ type: 'put', key: keyOf(3), value: Buffer.of() }] });
  await audit.keeper().accept('', { name: 'ann', role: 'admin', door: 'grpc' });
  for (const ageMs of [500, 100, 1]) {
    t.ok(await prune(audit, ageMs - 1, 1e9));
    t.same(await audit.problems(), []);
  }
});

t.test("a viewer's requests push out no entry of anyone else, also in a log of 0.4.0", async (t) => {
  const first = await openLog();
  await first.store.transact(writes(5, change));
  await first.store.transact(writes(2, refusal));
  const state = await first.chain.state();
  const twoLanes = ({ main, attempts }: Links) => ({ main, attempts }) as Links;
  await first.chain.commit({ writes: [] }, [], {
    pruned: twoLanes(state.pruned),
    newest: twoLanes(state.newest),
  });
  const audit = await openLog(first.plain);
  const actor = { name: 'vera', role: 'viewer', door: 'http' } as const;
  for (const outcome of ['started', 'ok', 'not_found: No such session', 'permission_denied: No'])
    await audit.store.transact(writes(100, (at) => change(at, { actor, outcome })));
  t.ok((await prune(audit, 1e9, 8000)) > 390);
  const entries = await audit.log.list(100);
  t.equal(entries.filter((entry) => entry.actor !== 'vera').length, 7);
  t.notMatch(JSON.stringify(entries), 'byViewer');
  t.same(await audit.problems(), []);
  await audit.plain.transact({ writes: [{ type: 'delete', key: keyOf(407) }] });
  t.same(await audit.problems(), ['removed 407-407'], "a viewer's entries are protected too");
});
