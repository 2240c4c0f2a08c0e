import t from 'tap';
import { addUser, createFakeApi, type FakeApi, password } from './fake-api.test.support.js';

const logIn = (api: FakeApi, headers: Record<string, string>) =>
  api.request('/api/v1/login', { method: 'POST', body: { name: 'ann', password }, headers });

t.test('with a public URL, only its origin may log in, and browsers must keep using TLS', async (t) => {
  const publicUrl = 'https://shoal.example';
  const api = await createFakeApi(t, { publicUrl });
  await addUser(api.store, 'ann', 'admin');
  const { headers } = await logIn(api, { origin: publicUrl });
  t.match(headers.get('set-cookie'), '; Secure');
  t.equal(headers.get('strict-transport-security'), 'max-age=31536000');
  const stream = await api.request('/api/v1/events', { cookie: await api.cookieOf('viewer') });
  t.match(stream.headers.get('content-type'), 'text/event-stream');
  t.equal(stream.headers.get('strict-transport-security'), 'max-age=31536000');
  await stream.body?.cancel();
  for (const origin of ['http://shoal.example', 'https://shoal.example:8443', 'https://shoal.example.test']) {
    t.equal((await logIn(api, { origin, 'x-forwarded-host': new URL(origin).host })).status, 403, origin);
  }
  t.equal((await logIn(api, { origin: publicUrl, 'sec-fetch-site': 'same-site' })).status, 403);
  t.match(await api.dispatcher.audit.list(1), [
    { input: { route: 'POST /api/v1/login' }, outcome: 'another site' },
  ]);
});

t.test(
  'without a public URL, the browser must confirm the origin, or the error names the setting',
  async (t) => {
    const api = await createFakeApi(t, {});
    await addUser(api.store, 'ann', 'admin');
    t.match(await (await logIn(api, { origin: 'http://shoal.example' })).json(), {
      error: { hint: 'http.publicUrl' },
    });
    const { headers } = await logIn(api, {
      origin: 'https://shoal.example',
      'sec-fetch-site': 'same-origin',
    });
    t.match(headers.get('set-cookie'), '; Secure');
    t.equal(headers.get('strict-transport-security'), null);
  },
);
