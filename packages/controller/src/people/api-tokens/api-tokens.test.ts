import { encodeApiToken, parseApiToken, ShoalError } from '@shoal/common';
import t from 'tap';
import type { Actor } from '../../base/callers/actor.js';
import { listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { AuditRecord } from '../../records/audit/audit.js';
import { refusal, root, Team } from '../access/access.test.support.js';
import { ApiTokens } from './api-tokens.js';
import { tokenNotices } from './token-notices.js';

const hour = 3_600_000;
const day = 24 * hour;
const ann: Actor = { name: 'ann', role: 'admin', door: 'http', credential: { kind: 'session', id: 's' } };
const from = { door: 'http', address: '192.0.2.7' } as const;
const cluster = { id: 'c'.repeat(20), authority: { fingerprint: 'f'.repeat(64) } };
const ci = { name: 'ci', role: 'operator', scope: { services: ['web'] } } as const;

async function setUp() {
  const team = new Team();
  const { store, people } = team;
  await team.logIn('ann', 'admin');
  const bob = await team.logIn('bob', 'admin');
  const clock = { now: day };
  const records: AuditRecord[] = [];
  const audit = { record: async (record: AuditRecord) => String(records.push(record)) };
  const tokens = new ApiTokens({ store, cluster, audit, now: () => clock.now });
  const { token } = await tokens.create(ci, ann);
  const outcome = (text: string) =>
    tokens.verify(text, from).then(
      () => 'ok',
      (error: ShoalError) => error.reason,
    );
  const notices = async () => (await tokenNotices(store, clock.now)).map(({ code }) => code);
  return { team, people, bob, store, clock, records, tokens, token, outcome, notices };
}

t.test('a token acts with its rights until it expires, and its secret is not stored', async (t) => {
  const { store, clock, records, tokens, token, outcome } = await setUp();
  t.match(await tokens.verify(`${token}\r\n`, from), { ...ci, ...from, name: 'token:ci' });
  const { secret, caFingerprint } = parseApiToken(token);
  t.equal(caFingerprint, cluster.authority.fingerprint);
  t.notMatch(JSON.stringify(await listJson(store, keys.apiTokens)), new RegExp(`${secret}|shoal_api_`));
  clock.now += 90 * day - 1;
  t.equal(await outcome(token), 'ok');
  clock.now += 1;
  t.equal(await outcome(token), 'api-token-expired');
  t.match(records, [{ actor: { name: 'token:ci', ...from }, outcome: /^unauthenticated/ }]);
  t.equal(await outcome((await tokens.rotate({ name: 'ci' }, ann)).token), 'ok');
  t.equal(await outcome(token), 'api-token-expired', "the grace period doesn't revive it");
});

t.test('the last use is stored once a minute, and a full disk refuses nobody', async (t) => {
  const { store, clock, tokens, token, outcome } = await setUp();
  await outcome(token);
  clock.now += 59_000;
  await outcome(token);
  t.match(await tokens.list(), [{ lastUse: { at: day, address: from.address } }]);
  clock.now += hour;
  store.transact = () => Promise.reject(new ShoalError('controller-disk-full', 'No space left'));
  t.equal(await outcome(token), 'ok');
});

t.test('after a rotation, the old value works for the grace period', async (t) => {
  const { clock, tokens, token, outcome } = await setUp();
  const second = await tokens.rotate({ name: 'ci' }, ann);
  t.equal(await outcome(token), 'ok');
  t.match(await tokens.list(), [{ ...ci, lastUse: null, previous: { lastUse: { at: day } } }]);
  clock.now += hour;
  t.same([await outcome(token), await outcome(second.token)], ['api-token-expired', 'ok']);
  const third = await tokens.rotate({ name: 'ci', grace: '0s' }, ann);
  t.same([await outcome(second.token), await outcome(third.token)], ['api-token-revoked', 'ok']);
});

t.test(
  'a revoked token stays revoked if it is in use at that moment, or its name is used again',
  async (t) => {
    const { tokens, token, outcome } = await setUp();
    const second = await tokens.rotate({ name: 'ci' }, ann);
    await Promise.all([tokens.revoke('ci'), outcome(token)]);
    t.same(await tokens.list(), []);
    await tokens.create(ci, ann);
    for (const text of [token, second.token]) t.equal(await outcome(text), 'api-token-revoked');
  },
);

t.test('damaged, guessed and foreign tokens are refused and recorded without their text', async (t) => {
  const { records, token, outcome } = await setUp();
  const changed = (fields: object) => encodeApiToken({ ...parseApiToken(token), ...fields });
  const damaged = [...token].flatMap((letter, at) => [
    token.slice(0, at),
    token.slice(0, at) + (letter === 'A' ? 'B' : 'A') + token.slice(at + 1),
  ]);
  damaged.push(`"${token}"`, token + token, changed({ name: 'a\0' }), changed({ name: 'a'.repeat(2000) }));
  t.same(new Set(await Promise.all(damaged.map(outcome))), new Set(['api-token-malformed']));
  t.equal(await outcome(changed({ secret: '0'.repeat(64) })), 'api-token-revoked');
  t.equal(await outcome(changed({ clusterId: 'd'.repeat(20) })), 'api-token-foreign');
  t.equal(records.filter(({ actor }) => actor.name === '').length, damaged.length + 2);
  t.notMatch(JSON.stringify(records), token.slice(70, 90));
  t.throws(() => parseApiToken('shoal1.a.b'), /found a join token/);
});

t.test('invalid requests change nothing', async (t) => {
  const { tokens, token } = await setUp();
  const program = await tokens.verify(token, from);
  const before = await tokens.list();
  const other = { ...ci, name: 'other' };
  await t.rejects(tokens.create(ci, ann), { code: 'conflict' });
  await t.rejects(tokens.create({ ...other, role: 'admin' }, ann), { code: 'invalid_input' });
  for (const ttl of ['0s', '731d', 'never'])
    await t.rejects(tokens.create({ ...other, ttl }, ann), { code: 'invalid_input' });
  await t.rejects(tokens.rotate({ name: 'ci', grace: '31d' }, ann), /grace: expected 0s to 30d/);
  await t.rejects(tokens.revoke('cj'), { code: 'not_found', message: /token cj$/ });
  await t.rejects(tokens.create(other, program), { code: 'permission_denied' });
  await t.rejects(tokens.rotate({ name: 'ci' }, program), { code: 'permission_denied' });
  t.same(await tokens.list(), before);
});

t.test('notices warn before and after the expiry, except for short-lived tokens', async (t) => {
  const { clock, tokens, notices } = await setUp();
  await tokens.create({ ...ci, name: 'short', ttl: '1d' }, ann);
  const byDay = { 2: [], 75: [], 76: ['api-token-expiring'], 90: ['api-token-expired'], 98: [] };
  for (const [days, expected] of Object.entries(byDay)) {
    clock.now = day + Number(days) * day;
    t.same(await notices(), expected, `after ${days} days`);
  }
});

const departures: Record<string, (team: Team) => Promise<unknown>> = {
  removed: ({ people }) => people.remove('ann', root),
  disabled: ({ people }) => people.disable('ann', root),
  demoted: ({ people }) => people.setRole({ name: 'ann', role: 'operator' }, root),
  'replaced by another ann': async (team) => {
    await team.people.remove('ann', root);
    await team.logIn('ann', 'admin');
  },
  'disabled, and enabled again': async ({ people }) => {
    await people.disable('ann', root);
    await people.enable('ann', root);
  },
};

for (const [what, depart] of Object.entries(departures)) {
  t.test(`a token is suspended when its admin is ${what}, and so are its invitations`, async (t) => {
    const { team, people, bob, tokens, token, outcome, notices } = await setUp();
    const invitation = await people.add({ name: 'eve', role: 'admin' }, await tokens.verify(token, from));
    const others = [
      await tokens.create({ ...ci, name: 'of-bob' }, bob),
      await tokens.create({ ...ci, name: 'of-root' }, root),
    ];
    await depart(team);
    t.equal(await outcome(token), 'api-token-suspended');
    t.match(await tokens.list(), [{ state: 'suspended' }, { state: 'active' }, { state: 'active' }]);
    t.same(await notices(), ['api-token-orphaned']);
    for (const other of others) t.equal(await outcome(other.token), 'ok');
    await t.rejects(team.accept(invitation), refusal('invitation-invalid'));
    const rotated = await tokens.rotate({ name: 'ci' }, bob);
    t.same([await outcome(token), await outcome(rotated.token)], ['api-token-revoked', 'ok']);
    t.same(await notices(), []);
  });
}

t.test("a rotation's old value ends with its admin, and the new one stays", async (t) => {
  const { people, bob, tokens, token, outcome } = await setUp();
  const rotated = await tokens.rotate({ name: 'ci' }, bob);
  await people.remove('ann', root);
  t.same([await outcome(token), await outcome(rotated.token)], ['api-token-suspended', 'ok']);
  t.match(await tokens.list(), [{ state: 'active', previous: null }]);
});

t.test('an admin who resumes the token of a former one becomes its owner', async (t) => {
  const { team, people, bob, tokens, token, outcome } = await setUp();
  const program = await tokens.verify(token, from);
  await people.remove('ann', root);
  await t.rejects(tokens.resume('ci', program), refusal('api-token-needs-person'));
  await t.rejects(tokens.resume('cj', bob), refusal('api-token-unknown'));
  t.match(await tokens.resume('ci', bob), { state: 'active', issuedBy: 'ann' });
  t.equal(await outcome(token), 'ok');
  await team.logIn('cleo', 'admin');
  await people.remove('bob', root);
  t.equal(await outcome(token), 'api-token-suspended');
});

t.test('a restore suspends each token until it is resumed, and it keeps its owner', async (t) => {
  const { people, store, clock, tokens, token, outcome, notices } = await setUp();
  const rotated = await tokens.rotate({ name: 'ci', grace: '30d' }, ann);
  await store.transact({ writes: [putJson(keys.restored, { at: clock.now, backupAt: day })] });
  const later = await tokens.create({ ...ci, name: 'later' }, ann);
  clock.now += 8 * day;
  for (const text of [token, rotated.token]) t.equal(await outcome(text), 'api-token-suspended');
  t.equal(await outcome(later.token), 'ok');
  t.same(await notices(), ['api-tokens-restored']);
  await tokens.resume('ci', root);
  t.same([await outcome(token), await outcome(rotated.token)], ['api-token-revoked', 'ok']);
  t.same(await notices(), []);
  await people.remove('ann', root);
  t.equal(await outcome(rotated.token), 'api-token-suspended');
});
