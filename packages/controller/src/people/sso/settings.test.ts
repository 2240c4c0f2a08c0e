import { t } from 'tap';
import { readControllerConfig } from '../../config.js';

const valid = { issuer: 'https://id.example/realms/a', clientId: 'shoal', defaultRole: 'viewer' } as const;
const read = async (changes: object) =>
  (await readControllerConfig({ config: { sso: { ...valid, ...changes } } })).sso;

t.test('single sign-on is off by default, and needs few settings', async (t) => {
  t.equal((await readControllerConfig({ config: {} })).sso, undefined);
  t.has(await read({}), { ...valid, roleClaim: 'groups', gracePeriodMs: 3_600_000 });
});

t.test("settings that can't work are refused", async (t) => {
  const mistakes: [object, RegExp][] = [
    [{ issuer: 'http://id.example' }, /an https address/],
    [{ issuer: 'http://127.0.0.1.example' }, /an https address/],
    [{ issuer: 'https://id.example/.well-known/openid-configuration' }, /without \/.well-known/],
    [{ clientId: undefined }, /expected clientId/],
    [{ register: true }, /found both/],
    [{ registrationTokenFile: '/a' }, /only used with register/],
    [{ defaultRole: undefined }, /nobody can log in/],
    [{ roles: [{ value: 'a', role: 'admin', sites: ['b'] }] }, /can't be limited to locations/],
    [{ gracePeriod: '1s' }, /at least 30s/],
    [{ checkEvery: '1s' }, /checkEvery: expected at least 10s/],
    [{ checkEvery: '1h' }, /checkEvery: expected less than gracePeriod \(1h\)/],
    [{ checkEvery: '30d', gracePeriod: '90d' }, /checkEvery: expected at most 1d/],
    [{ loginParameters: { scope: 'a' } }, /loginParameters: Shoal sets scope itself/],
    [{ loginParameters: { response_mode: 'form_post' } }, /Shoal sets response_mode itself/],
  ];
  for (const [changes, message] of mistakes) await t.rejects(read(changes), { message });
});
