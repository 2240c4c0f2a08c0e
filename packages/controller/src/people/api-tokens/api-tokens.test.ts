import { encodeApiToken, parseApiToken, ShoalError } from '@shoal/common';
import t from 'tap';
import type { Actor } from '../../base/callers/actor.js';
import { listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import type { AuditRecord } from '../../records/audit/audit.js';
import type { User } from '../access/users.js';
import { ApiTokens } from './api-tokens.js';
import { tokenNotices } from './token-notices.js';

const hour = 3_600_000;
const day = 24 * hour;
const ann: Actor = { name: 'ann', role: 'admin', door: 'http', credential: { kind: 'session', id: 's' } };
const from = { door: 'http', address: '192.0.2.7' } as const;
const cluster = { id: 'c'.repeat(20), authority: { fingerprint: 'f'.repeat(64) } };
const ci = { name: 'ci', role: 'operator', scope: { services: ['web'] } } as const;

async function setUp() {
  const store = new MemoryStore();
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
  const notices = async (issuer: Partial<User> | null = {}) => {
    const user: User | null = issuer && { id: 'u', name: 'ann', role: 'admin', createdAt: 0, ...issuer };
    return (await tokenNotices(store, { get: async () => user ?? undefined }, clock.now)).map(
      ({ code }) => code,
    );
  };
  return { store, clock, records, tokens, token, outcome, notices };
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

t.test('notices warn about a former administrator and a restore, until the token is rotated', async (t) => {
  const { store, clock, tokens, notices } = await setUp();
  for (const issuer of [null, { disabled: true }, { role: 'operator' }, { createdAt: 2 * day }] as const) {
    t.same(await notices(issuer), ['api-token-orphaned'], JSON.stringify(issuer));
  }
  clock.now += day;
  await store.transact({ writes: [putJson(keys.restored, { at: clock.now, backupAt: day + hour })] });
  t.same(await notices(), ['api-tokens-restored']);
  await tokens.rotate({ name: 'ci' }, { ...ann, credential: { kind: 'certificate', id: '1' } });
  t.same(await notices(null), []);
});
