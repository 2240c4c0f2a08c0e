import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import { ApiTokens } from '../../people/api-tokens/api-tokens.js';
import { createFakeParts } from '../operations/fake-parts.test.support.js';
import { cluster, createFakeApi } from './fake-api.test.support.js';
import { NodeMetrics } from './node-metrics.js';

async function setUp(t: Test, options: { readonly publicUrl?: string } = {}) {
  const api = await createFakeApi(t, options);
  const token = (await readFile(join(api.dataDir, 'metrics-token'), 'utf8')).trim();
  const get = (path: string, headers: Record<string, string> = {}) =>
    api.request(path, { headers: { authorization: `Bearer ${token}`, ...headers } });
  return { api, get };
}

t.test("service discovery lists a page with each node's metrics", async (t) => {
  const { get } = await setUp(t);
  const found = await get('/metrics/targets');
  t.match(found.headers.get('content-type'), /^application\/json/);
  t.match(await found.json(), [
    {
      targets: [new URL(found.url).host],
      labels: { __metrics_path__: '/metrics/nodes/web1', instance: 'web1', node: 'web1', site: String },
    },
  ]);
  const text = await (await get('/metrics/nodes/web1')).text();
  t.match(text, /^shoal_agent_sample\{metric="cpu.used"\} 0.5$/m);
  t.match(text, /^shoal_agent_link_up 1$/m);
  t.equal((await get('/metrics/nodes/web2')).status, 404);
});

t.test('behind a proxy, targets have the public address', async (t) => {
  const { get } = await setUp(t, { publicUrl: 'https://shoal.example' });
  const proxied = await get('/metrics/targets', { 'x-forwarded-for': '192.0.2.1' });
  t.match(await proxied.json(), [{ targets: ['shoal.example'] }]);
  const direct = await get('/metrics/targets');
  t.match(await direct.json(), [{ targets: [new URL(direct.url).host] }]);
});

t.test('callers without a token or with a scope get nothing, not even which nodes exist', async (t) => {
  const { api, get } = await setUp(t);
  const tokens = new ApiTokens({ store: api.store, cluster, audit: api.dispatcher.audit, now: Date.now });
  const { token } = await tokens.create(
    { name: 'team', role: 'viewer', scope: { services: ['web'] } },
    { name: 'ann', role: 'admin', door: 'grpc' },
  );
  for (const path of ['/metrics', '/metrics/targets', '/metrics/nodes/web1', '/metrics/nodes/web2']) {
    t.equal((await api.request(path)).status, 401, path);
    t.equal((await get(path, { authorization: `Bearer ${token}` })).status, 403, path);
  }
});

t.test("as data, metrics have their node's labels, and an offline node has no old values", (t) => {
  const { nodes, stats } = createFakeParts();
  const series = (connected: boolean) => {
    const views = () => nodes.views().map((view) => ({ ...view, site: 'eu', connected }));
    const families = new NodeMetrics({ ...nodes, views }, stats).all();
    return Object.fromEntries(families.map(({ name, values }) => [name, values]));
  };
  t.strictSame(series(true)['shoal_agent_sample'], [
    { labels: { node: 'web1', site: 'eu', metric: 'cpu.used' }, value: 0.5 },
  ]);
  t.strictSame(series(false)['shoal_agent_sample'], []);
  t.strictSame(series(false)['shoal_agent_link_up'], [{ labels: { node: 'web1', site: 'eu' }, value: 0 }]);
  t.end();
});
