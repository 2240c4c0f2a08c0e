import t, { type Test } from 'tap';
import { createUsers } from '../../people/access/users.js';
import { ApiTokens } from '../../people/api-tokens/api-tokens.js';
import { cluster, createFakeApi } from './fake-api.test.support.js';

async function setUp(t: Test) {
  const api = await createFakeApi(t, { heartbeatMs: 20 });
  const tokens = new ApiTokens({ store: api.store, cluster, audit: api.dispatcher.audit, now: Date.now });
  const { token } = await tokens.create(
    { name: 'ci', role: 'operator' },
    { name: 'ann', role: 'admin', door: 'grpc' },
  );
  return { api, tokens, headers: { authorization: `bearer ${token}` } };
}

t.test('a token needs no CSRF header, and revoking it ends its streams', async (t) => {
  const { api, tokens, headers } = await setUp(t);
  const drain = () => api.request('/api/v1/nodes/web1/drain', { method: 'POST', headers, csrf: false });
  t.equal((await drain()).status, 200);
  t.equal((await api.request('/metrics', { headers })).status, 200);
  const stream = await api.request('/api/v1/events', { headers });
  await tokens.revoke('ci');
  t.match(await stream.text(), /event: error\n.*unauthenticated/);
  t.match(await (await drain()).json(), { error: { reason: 'api-token-revoked' } });
});

t.test('a logout with a token ends nothing, so none is recorded', async (t) => {
  const { api, headers } = await setUp(t);
  t.equal((await api.request('/api/v1/logout', { method: 'POST', headers })).status, 200);
  t.same((await api.dispatcher.audit.search({ operation: 'session.logout' })).entries, []);
});

t.test("beside a cookie, an API token decides alone, and a proxy's own token is ignored", async (t) => {
  const { api, tokens, headers } = await setUp(t);
  const cookie = await api.cookieOf('admin');
  const whoami = async (request: object) => (await api.request('/api/v1/whoami', request)).json();
  t.match(await whoami({ cookie, headers }), { name: 'token:ci' });
  await tokens.revoke('ci');
  t.match(await whoami({ cookie, headers }), { error: { code: 'unauthenticated' } });
  const proxied = { cookie, headers: { authorization: 'Bearer from-the-proxy' } };
  t.match(await whoami(proxied), { name: 'admin-user' });
  t.equal((await api.request('/api/v1/tokens', { ...proxied, method: 'POST', csrf: false })).status, 403);
  t.match(await whoami({ headers: { authorization: 'Bearer ' } }), { error: { message: 'found nothing' } });
});

t.test('a stream closes when the rights of its user change, so that the console reconnects', async (t) => {
  const { api } = await setUp(t);
  const cookie = await api.cookieOf('viewer');
  const stream = await api.request('/api/v1/events', { cookie, signal: AbortSignal.timeout(30_000) });
  await createUsers(api.store).update({ name: 'viewer-user' }, (user) => ({
    ...user,
    scope: { sites: ['a'] },
  }));
  t.notMatch(await stream.text(), 'event: error');
});
