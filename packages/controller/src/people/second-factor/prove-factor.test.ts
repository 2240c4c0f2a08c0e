import { ShoalError } from '@shoal/common';
import t from 'tap';
import { checkAppCode, countAttempt } from './app-codes.js';
import { createWorld, refused } from './factors.test.support.js';

const wrong = refused('second-factor-wrong');
const used = refused('second-factor-used');

async function outcomes(times: number, attempt: () => Promise<unknown>): Promise<string[]> {
  const results = await Promise.allSettled(Array.from({ length: times }, attempt));
  return results.map((r) => (r.status === 'fulfilled' ? 'ok' : ShoalError.from(r.reason).reason)).sort();
}

t.test('the example of RFC 6238 is accepted 30 seconds before and after its period', async (t) => {
  const view = { id: '1', kind: 'app', label: '', createdAt: 0, usedAt: null } as const;
  const app = { ...view, sealedSecret: '', lastStep: 0, earlySteps: [] };
  const acceptedAfter = (seconds: number) =>
    !checkAppCode(app, 'GEZDGNBVGY3TQOJQ'.repeat(2), '005924', (1_234_567_890 + seconds) * 1000).refusal;
  t.same([-31, -30, 0, 59, 60].map(acceptedAfter), [false, true, true, true, false]);
});

t.test('each code works once, also if it arrives several times at once', async (t) => {
  const { addApp, pass } = await createWorld();
  const {
    code,
    codes: [recovery = ''],
  } = await addApp();
  await t.rejects(pass({ code: code(-30_000) }), used, 'the code of the setup');
  t.same(await outcomes(3, () => pass({ code: code() })), ['ok', used.reason, used.reason]);
  t.same(await outcomes(3, () => pass({ code: recovery })), ['ok', wrong.reason, wrong.reason]);
});

t.test('a clock that is two minutes off is named as the cause', async (t) => {
  const { addApp, pass, clock } = await createWorld();
  const { code } = await addApp();
  await t.rejects(pass({ code: code(-120_000) }), { message: /clock is about 2 minutes behind/ });
  await t.rejects(pass({ code: code(120_000) }), { message: /2 minutes ahead/, hint: /12:00:30 UTC/ });
  await t.resolves(pass({ code: code() }), 'after correcting the clock');
  clock.now += 120_000;
  await t.rejects(pass({ code: code() }), used, 'the early code never becomes valid');
});

t.test('codes are accepted as people type and paste them', async (t) => {
  const { addApp, pass } = await createWorld();
  const { code, codes } = await addApp();
  await t.resolves(pass({ code: ` ${code().replace(/.../, '$&\u00a0')}\u200b\n` }));
  await t.resolves(
    pass({ code: code(30_000).replace(/./g, (d) => '０１２３４５６７８９'.charAt(Number(d))) }),
  );
  await t.resolves(pass({ code: String(codes[0]).toUpperCase().replaceAll('-', '–') }));
  for (const code of ['', '12345', '1234567', 'ééé', '\0', 'x'.repeat(1024)])
    await t.rejects(pass({ code }), wrong);
});

t.test('wrong codes are limited, but never block a recovery code', async (t) => {
  const { addApp, pass, clock } = await createWorld();
  const {
    code,
    codes: [recovery = ''],
  } = await addApp();
  const attempt = () => pass({ code: code(-300_000) });
  const limited = (await outcomes(8, attempt)).filter((reason) => reason === 'second-factor-rate-limited');
  t.equal(limited.length, 3);
  await t.rejects(pass({ code: code() }), { name: 'ShoalError', hint: /in 30 seconds/ });
  clock.now += 30_000;
  await t.rejects(attempt());
  await t.rejects(pass({ code: code() }), { name: 'ShoalError', hint: /in 60 seconds/ });
  await t.resolves(pass({ code: recovery }));
  await t.resolves(pass({ code: code() }), 'a success ends the wait');
  t.throws(() => countAttempt({ count: 5000, at: 0 }, 0), { name: 'ShoalError', hint: /in 3600 seconds/ });
});

t.test('the store has no readable secret, and recovery codes outlast the key', async (t) => {
  const { addApp, pass, parts } = await createWorld();
  const { secret, code, codes } = await addApp();
  const stored = JSON.stringify(await parts.users.list())
    .toUpperCase()
    .replaceAll('-', '');
  for (const text of [secret, ...codes]) t.notOk(stored.includes(text.toUpperCase().replaceAll('-', '')));
  t.equal(new Set(codes.filter((text) => /^([a-z2-7]{6}-?){4}$/.test(text))).size, 10);
  parts.sealingKey = Buffer.alloc(32);
  await t.rejects(pass({ code: code() }), refused('second-factor-unreadable'));
  t.match(await pass({ code: String(codes[0]) }), { factor: 'recovery-code' });
});
