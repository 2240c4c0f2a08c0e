import type { AuditEntry } from '@shoal/common';
import t from 'tap';
import { change, fillDisk, openLog, refusal } from './chain.test.support.js';

const attempts = (entries: readonly AuditEntry[]) => entries.reduce((sum, { count = 1 }) => sum + count, 0);

t.test('a flood from one address becomes a count, and hides nobody else', async (t) => {
  const { log, keeper } = await openLog();
  for (let at = 0; at < 5000; at += 1) await log.record(refusal(at));
  await log.record(refusal(5000, '192.0.2.10'));
  await keeper().stop();
  const entries = await log.list(100);
  t.equal(entries.length, 12);
  t.match(entries, [{ count: 4990, address: '192.0.2.9' }, { address: '192.0.2.10' }]);
  await log.record(refusal(60_000));
  t.match(await log.list(1), [{ at: 60_000 }], 'single entries again after a minute');
});

t.test(
  'a flood from many addresses is bounded, and callers with a credential are still listed',
  async (t) => {
    const { log } = await openLog();
    for (let at = 0; at < 9000; at += 1) await log.record(refusal(at, `2001:db8::${at}`));
    await log.flush();
    const entries = await log.list(9000);
    t.same([entries.length, attempts(entries)], [2051, 9000]);
    const actor = { name: 'bob', door: 'http', credential: { kind: 'session', id: 's' } } as const;
    await log.record(change(9000, { actor, input: 'x'.repeat(99_000), outcome: 'permission_denied: no' }));
    t.match(await log.list(1), [{ actor: 'bob', input: { truncated: /^.{1000}$/ } }]);
  },
);

t.test('refusals on a full disk are written later', async (t) => {
  const { plain, log } = await openLog();
  const free = fillDisk(plain);
  for (const at of [1, 2, 3]) await log.record(refusal(at));
  await log.flush();
  free();
  await log.flush();
  t.equal(attempts(await log.list(10)), 3);
});
