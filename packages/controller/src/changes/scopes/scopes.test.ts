import { createBlueprintSet, type ParamValue, parseSpec, type Spec } from '@shoal/common';
import t from 'tap';
import { versionsOf } from '../../fleet/rollout/versions.test.support.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import { Scopes, type ScopesDeps } from './scopes.js';

const blueprints = createBlueprintSet([
  {
    name: 'app',
    version: '1.0.0',
    description: '',
    steps: [],
    process: {},
    directory: '',
    parameters: { environment: { type: 'object', description: '' } },
  },
  {
    ...{ name: 'plain', version: '1.0.0', description: '', steps: [], process: {}, directory: '' },
    parameters: {
      key: { type: 'string', description: '' },
      port: { type: 'integer', default: 0, description: '' },
    },
  },
]);
const wim = { name: 'wim', scope: { services: ['web'] } };
const place = { name: 'b1', site: 'berlin' };

/** A revision with the services web and db. Those in `users` get the secret `key`. */
function content(users: readonly string[], rest: Partial<Spec> = {}): RevisionContent {
  const service = (name: string) => ({
    blueprint: 'plain',
    nodes: ['b1'],
    params: users.includes(name) ? { key: { secret: 'key' } } : {},
  });
  const spec = { cluster: 'harbor', services: { web: service('web'), db: service('db') }, ...rest };
  return { spec, blueprints, secrets: users.length === 0 ? {} : { key: 'v1' } };
}

/** A cluster that runs this revision. Wim has set the secret `key`. */
function running(active: RevisionContent): Scopes {
  return new Scopes({
    manifests: { content: async () => active },
    nodes: { places: () => [place], place: () => place },
    targets: { get: () => undefined, revisions: () => [] },
    rollouts: { versions: versionsOf({ active: 1, latest: 1 }), current: [] },
    vault: { newest: () => 'v1', value: () => ({ createdBy: 'wim' }) },
  } as unknown as ScopesDeps);
}

t.test("the caller who set a secret can't start to use it while only others do", async (t) => {
  t.same(await running(content([])).admit(content(['web']), wim), { key: 'v1' }, 'nobody uses it');
  await t.rejects(running(content(['db'])).admit(content(['db', 'web']), wim), {
    reason: 'outside-scope',
    message: /the change uses secret key$/,
  });
});

t.test("a service can't admit itself to another team's closed service by calling it", async (t) => {
  const withKey = (key: ParamValue, reachableFrom: 'all' | 'callers') =>
    content([], {
      services: {
        db: { blueprint: 'plain', nodes: ['b1'], reachableFrom, params: { key: '', port: 80 } },
        web: { blueprint: 'plain', nodes: ['b1'], params: { key } },
      },
    });
  const change = (reachableFrom: 'all' | 'callers') =>
    running(withKey('', reachableFrom)).admit(withKey({ address: 'db', via: 'proxy' }, reachableFrom), wim);
  await t.resolves(change('all'));
  await t.rejects(change('callers'), { reason: 'outside-scope', message: /callers .* to service db/ });
});

t.test("a caller with a scope can't add, change or remove the cluster's signing keys", async (t) => {
  const without = content([]);
  const usual = content([], { signingKeys: { login: {} } });
  const other = content([], { signingKeys: { login: { algorithm: 'ES256' } } });
  const refusal = { reason: 'outside-scope', message: /affects the cluster's signing keys$/ };
  await t.resolves(running(usual).admit(usual, wim), 'unchanged');
  await t.rejects(running(without).admit(usual, wim), refusal, 'added');
  await t.rejects(running(usual).admit(other, wim), refusal, 'changed');
  await t.rejects(running(usual).admit(without, wim), refusal, 'removed');
});

t.test("a caller with a scope can't change the port in an address that others use", async (t) => {
  const listening = (port: number, key: object): RevisionContent => {
    const web = { blueprint: 'plain', nodes: ['b1'], params: { port } };
    const db = { blueprint: 'plain', nodes: ['b1'], params: { key } };
    return content([], { services: { web, db } as Spec['services'] });
  };
  const move = (key: object) => running(listening(80, key)).admit(listening(81, key), wim);
  await t.rejects(move({ address: 'web' }), { message: /affects an address in service db$/ });
  await t.resolves(move({ host: 'web' }));
});

t.test('"extends" gives no access to the secrets of others, nor to their workers', async (t) => {
  const revision = (services: object): RevisionContent => ({
    ...content(['db']),
    spec: parseSpec(JSON.stringify({ cluster: 'harbor', services }), 'cluster.yaml'),
  });
  const app = (KEY: unknown) => ({ blueprint: 'app', nodes: ['b1'], params: { environment: { KEY } } });
  const db = app({ secret: 'key' });
  await t.rejects(running(revision({ db })).admit(revision({ db, web: { extends: 'db' } }), wim), {
    message: /the change uses secret key$/,
  });
  const withWorker = (value: string) => revision({ web: app(value), jobs: { extends: 'web' } });
  await t.rejects(running(withWorker('1')).admit(withWorker('2'), wim), { message: /affects .*jobs/ });
});

t.test("a caller with a scope can't send another service's secret to a collector", async (t) => {
  const before = content(['db']);
  const logs = { otlp: { url: 'http://127.0.0.1:4318', token: { secret: 'key' } } };
  for (const nodes of [['b1'], []]) {
    const services = { ...before.spec.services, web: { blueprint: 'plain', nodes, logs } };
    await t.rejects(running(before).admit(content(['db'], { services }), wim), {
      message: /the change uses secret key$/,
    });
  }
});
