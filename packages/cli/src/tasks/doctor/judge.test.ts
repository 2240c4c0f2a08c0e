import { t } from 'tap';
import { judgeCertificate, judgeClock, judgeDisk, judgeVersion } from './judge.js';

const day = 86_400_000;

t.test("a slow answer isn't a wrong clock", async (t) => {
  t.equal(judgeClock({ before: 0, remote: 60_000, after: 120_000 }).status, 'ok');
  t.match(judgeClock({ before: 0, remote: day, after: 50 }), { status: 'warning', text: /24 h behind/ });
  t.equal(judgeClock(undefined).status, 'skipped');
});

t.test('a certificate is a warning in its last week, and a problem outside its period', async (t) => {
  const on = (days: number) =>
    judgeCertificate('It', { from: day, until: 90 * day }, days * day, 'Renew').status;
  t.same([0, 82, 84, 91].map(on), ['problem', 'ok', 'warning', 'problem']);
});

t.test('a large disk is only a warning below 1 GiB', async (t) => {
  const free = (mib: number) => judgeDisk('/data', { totalBytes: 2 ** 40, freeBytes: mib * 2 ** 20 }).status;
  t.same([2000, 1000, 15].map(free), ['ok', 'warning', 'problem']);
});

t.test('another version is a warning that names both', async (t) => {
  t.match(judgeVersion('The agent', '0.1.0', '0.2.0', 'Upgrade'), {
    status: 'warning',
    text: /0.1.0.*0.2.0/,
  });
});
