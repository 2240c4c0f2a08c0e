import t from 'tap';
import { address, outcomes, password, refusal, Team } from './access.test.support.js';
import { addressGroup } from './address-group.js';

const limited = refusal('login-rate-limited');

async function fail(team: Team, name: string, from: (attempt: number) => string, times = 10): Promise<void> {
  await team.logIn(name);
  for (let attempt = 0; attempt < times; attempt += 1)
    await outcomes(team.checkLogin(name, 'wrong', from(attempt)));
}

t.test("failures don't lock out others, and a login doesn't reset them", async (t) => {
  const team = new Team();
  await team.logIn('own');
  for (const name of 'abcdefghi') await fail(team, name, () => address);
  await t.resolves(team.checkLogin('own', password, address));
  await t.rejects(team.checkLogin('A', password, address), limited, '10 for a name from one address');
  await fail(team, 'j', () => address);
  await t.rejects(team.checkLogin('own', password, address), limited, '100 from one address');
  await fail(team, 'k', (attempt) => `198.51.100.${attempt}`, 50);
  await t.rejects(team.checkLogin('k', password, '192.0.2.2'), limited, '50 for one name');
});

t.test('an IPv6 network counts as one address', async (t) => {
  const team = new Team();
  await fail(team, 'ann', (attempt) => `2001:db8::${attempt}:1`);
  await t.rejects(team.checkLogin('ann', password, '2001:0DB8:0:0:1:2:3:4'), limited);
  t.same(['2001:db8::1:2:3:4:5', '::ffff:192.0.2.1', 'fe80::1%eth0', '::', ''].map(addressGroup), [
    '2001:db8:0:1::/64',
    '192.0.2.1/32',
    'fe80::/64',
    '::/64',
    '',
  ]);
});

t.test('a login replaces a weak hash', async (t) => {
  const team = new Team();
  await team.logIn('ann');
  await t.resolves(
    team.sessions.create(await team.checkLogin('ann', password, address), { kind: 'browser' }),
  );
  t.has((await team.checkLogin('ann', password, address)).password, { cost: 2 ** 15, parallelization: 3 });
});
