import t from 'tap';
import type { Write } from '../../base/store/store.js';
import { auditWrite } from './audit.js';
import { auditChainKey } from './chain.js';
import { change, openLog, refusal } from './chain.test.support.js';
import { keyOf } from './entries.js';

const admin = { name: 'ann', role: 'admin', door: 'grpc' } as const;
const put = (key: string, text: string): Write => ({ type: 'put', key, value: Buffer.from(text) });
const remove = (...numbers: number[]) => numbers.map((n): Write => ({ type: 'delete', key: keyOf(n) }));

/** Entries 1 to 6 are changes, 7 and 8 refusals. */
async function written(key?: Buffer) {
  const opened = await openLog(undefined, key);
  for (let at = 1; at <= 8; at += 1) await opened.log.record(at <= 6 ? change(at) : refusal(at));
  const texts = (await opened.plain.list('audit/')).map(({ value }) => Buffer.from(value).toString());
  return { ...opened, text: (n: number) => texts[n - 1] ?? '' };
}

const [foreign, otherHistory] = [await written(Buffer.alloc(32, 8)), await written()];
const damages: [string, (text: (n: number) => string) => Write[], string[]][] = [
  ['a changed entry', (text) => [put(keyOf(3), text(3).replace('ann', 'bob'))], ['changed 3-3']],
  ['garbage', () => [put(keyOf(3), ''), put(keyOf(4), 'null')], ['changed 3-4']],
  ['an entry signed with another key', () => [put(keyOf(3), foreign.text(3))], ['changed 3-3']],
  ['an entry of another history', () => [put(keyOf(3), otherHistory.text(3))], ['changed 2-3']],
  ['a removed entry', () => remove(3), ['removed 3-3']],
  ['a removed refusal', () => remove(8), ['removed 8-8']],
  ['a removed beginning', () => remove(1, 2), ['removed 1-2']],
  ['a removed end', () => remove(6, 7, 8), ['removed 6-6', 'removed 1-8']],
  [
    'a removed end and state',
    () => [...remove(6, 7, 8), { type: 'delete', key: auditChainKey }],
    ['end 0-5'],
  ],
  ['a forged state', () => [put(auditChainKey, '{"sequence":8}')], ['end 0-8']],
  ['swapped entries', (text) => [put(keyOf(2), text(3)), put(keyOf(3), text(2))], ['moved 2-3']],
  ['an entry inserted in between', (text) => [put(`${keyOf(3)}a`, text(3))], ['inserted 0-0']],
  ['an entry inserted at the end', (text) => [put(keyOf(10), text(3))], ['inserted 0-0']],
  ['an entry inserted in the released format', () => [auditWrite(change(3))], ['inserted 0-0']],
];

for (const [name, damage, expected] of damages) {
  t.test(`${name}: reported until it is accepted`, async (t) => {
    const { plain, text } = await written();
    await plain.transact({ writes: damage(text) });
    const damaged = await openLog(plain);
    t.same(await damaged.problems(), expected);
    await damaged.log.record(change(9));
    const { log, problems, keeper } = await openLog(plain);
    t.same(await problems(), expected, 'also after more entries and a restart');
    t.same((await keeper().accept('a test', admin)).problems, []);
    t.equal((await log.search({ operation: 'audit.damage' })).entries.length, 1);
    await plain.transact({ writes: [put(keyOf(5), '{}')] });
    t.equal((await problems())[0], 'changed 5-5', 'new damage is reported');
  });
}

t.test('an earlier copy of the store is found by the running controller, or by a noted head', async (t) => {
  const { plain, log, keeper, problems } = await written();
  const earlier = Buffer.from((await plain.get(auditChainKey))?.value ?? []).toString();
  await log.record(change(9));
  const { head } = await keeper().verify();
  t.same((await keeper().verify(head)).problems, []);
  await plain.transact({ writes: [...remove(9), put(auditChainKey, earlier)] });
  t.same(await problems(), ['removed 7-9']);
  const restarted = await openLog(plain);
  await restarted.log.record(change(10));
  t.same(await restarted.problems(), []);
  t.match((await restarted.keeper().verify(head)).problems, [{ kind: 'head' }]);
  await t.rejects(restarted.keeper().verify('9'), { code: 'invalid_input' });
  await t.rejects(restarted.keeper().accept('', admin), { code: 'failed_precondition' });
});
