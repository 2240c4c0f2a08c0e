import { type Scope, ShoalError } from '@shoal/common';
import { seededRandom } from '@shoal/gossip/sim';
import t, { type Test } from 'tap';
import type { Actor } from '../base/callers/actor.js';
import { admin, fixture, start } from '../controller.test.support.js';
import { callerOf } from '../safety.test.support.js';
import { countedCluster } from './counts.test.support.js';
import { serve } from './images/image-pins.test.support.js';

/** A registry that asks for a login, has every image, and keeps what it was sent. */
async function mockRegistry(t: Test): Promise<{ host: string; take(): string }> {
  const sent: string[] = [];
  const host = await serve(t, ({ url, headers }, response) => {
    const login = Buffer.from(headers.authorization?.replace('Basic ', '') ?? '', 'base64').toString();
    sent.push(JSON.stringify([url, headers, login]));
    if (login === '') return void response.writeHead(401, { 'www-authenticate': 'Basic realm="mock"' }).end();
    const mediaType = 'application/vnd.oci.image.manifest.v1+json';
    const manifests = [{ mediaType, platform: { os: 'linux', architecture: 'amd64' } }];
    response.end(JSON.stringify({ schemaVersion: 2, manifests }));
  });
  return { host, take: () => sent.splice(0).join('\n') };
}

interface Service {
  blueprint: string;
  nodes: unknown;
  params: object;
  perSite?: Record<string, object>;
  perNode?: Record<string, object>;
}
type Services = Record<string, Service>;

const [home, chosen] = [await mockRegistry(t), await mockRegistry(t)];
const login = (secret: string) => ({ registry: { insecure: true, username: 'u', password: { secret } } });
const container = (nodes: unknown, secret: string, host = home.host): Service => ({
  blueprint: 'container',
  nodes,
  params: { image: `${host}/app:1`, ...login(secret) },
});
const specOf = (services: Services) => JSON.stringify({ cluster: 'shoal', services }, null, 1);
const base = (): Services => ({
  app: { ...container(['b1'], 'shadowed'), perNode: { b1: login('app-key') } },
  db: container({ site: 'paris' }, 'db-key'),
  web: { ...container(['b1', 'p1'], 'web-berlin'), perSite: { paris: login('web-paris') } },
});
/** Who gets each secret in `base`. It shares no code with the controller. */
const users: Record<string, [service: string, site: string] | undefined> = {
  'app-key': ['app', 'berlin'],
  'db-key': ['db', 'paris'],
  'web-berlin': ['web', 'berlin'],
  'web-paris': ['web', 'paris'],
  shadowed: undefined,
  'other-team': undefined,
};
const names = Object.keys(users);
const markOf = (name: string) => `MARK_${name}_MARK`;
const marksIn = (text: string) => names.filter((name) => text.includes(markOf(name)));
const operator = (name: string, scope: Scope): Actor => ({ name, role: 'operator', door: 'grpc', scope });

const cluster = await countedCluster(t, { b1: 'berlin', p1: 'paris', gone: 'berlin' });
const call = callerOf(cluster.controller);
await call(admin, 'node.remove', { name: 'gone', keepGossipKey: true });
for (const name of names) await call(admin, 'secret.set', { name, value: markOf(name) });

async function reset(): Promise<void> {
  const { revision } = await call(admin, 'spec.apply', { spec: specOf(base()), confirmed: true });
  await cluster.settled(revision);
  for (const registry of [home, chosen]) registry.take();
}

/** The uses of secrets that the audit log has for a caller, as `NAME to HOST`. */
async function usesBy({ name }: Actor): Promise<string[]> {
  const { entries } = await call(admin, 'audit.list', { operation: 'secret.use', limit: 200 });
  const uses = entries
    .filter(({ actor }) => actor === name)
    .map(({ input }) => input as { name: string; to: string });
  return uses.map((use) => `${use.name} to ${use.to}`).sort();
}

t.test("a container without nodes can't send another team's secret to a registry", async (t) => {
  await reset();
  const bea = operator('bea', { services: ['app'] });
  for (const secret of ['other-team', 'db-key', 'shadowed']) {
    const spec = specOf({ ...base(), app: container([], secret, chosen.host) });
    const refusal = { code: 'permission_denied', message: `the change uses secret ${secret}` };
    await t.rejects(call(bea, 'spec.plan', { spec }), refusal);
    await t.rejects(call(bea, 'spec.apply', { spec, confirmed: true }), refusal);
  }
  t.same(marksIn(chosen.take() + home.take()), []);
  t.same(await usesBy(bea), []);
});

t.test(
  "a reference can't be left for an administrator's plan, or where the service doesn't run yet",
  async (t) => {
    const bea = operator('bea', { services: ['app'] });
    const app = base()['app'] as Service;
    for (const planted of [
      container([], 'other-team'),
      { ...app, perSite: { paris: login('other-team') } },
      { ...app, perNode: { ...app.perNode, p1: login('other-team') } },
    ]) {
      const spec = specOf({ ...base(), app: planted });
      await t.rejects(call(bea, 'spec.apply', { spec, confirmed: true }), {
        code: 'permission_denied',
        reason: 'outside-scope',
      });
    }
  },
);

t.test("a plan sends only the caller's own logins, and records each", async (t) => {
  await reset();
  const eve = operator('eve', { services: ['app'] });
  await call(eve, 'spec.plan', {
    spec: specOf({ ...base(), app: container(['b1'], 'app-key', chosen.host) }),
  });
  t.same([marksIn(chosen.take()), marksIn(home.take())], [['app-key'], []]);
  t.same(await usesBy(eve), [`app-key to ${chosen.host}`]);
  t.same(
    (await call(eve, 'spec.plan', { spec: specOf(base()) })).changes,
    [],
    "others' images keep their pins",
  );
});

t.test('only allowed registries are used, also with a digest', async (t) => {
  const ask = callerOf(await start(t, fixture(t), { images: { allowedRegistries: [home.host] } }));
  await ask(admin, 'secret.set', { name: 'app-key', value: markOf('app-key') });
  const plan = (image: string) =>
    ask(admin, 'spec.plan', {
      spec: specOf({ app: { blueprint: 'container', nodes: 'all', params: { image, ...login('app-key') } } }),
    });
  await plan(`${home.host}/app:1`);
  for (const image of ['app:1', `app@sha256:${'0'.repeat(64)}`])
    await t.rejects(plan(`${chosen.host}/${image}`), {
      reason: 'spec-image-unusable',
      message: /isn't allowed/,
    });
  t.equal(chosen.take(), '');
});

type Choose = <T>(from: readonly T[]) => T;

/** `base` with one service replaced or overridden. */
function generateSpec(pick: Choose, { services: own = ['app', 'db', 'web', 'new'] }: Scope): string {
  const services = base();
  const name = pick([...own, ...own, 'db']);
  const secret = pick(names);
  const nodes = pick<unknown>([
    [],
    [],
    ['b1'],
    ['p1'],
    ['gone'],
    'all',
    { site: 'berlin' },
    { site: 'rome' },
  ]);
  const old = services[name] ?? container(nodes, secret, chosen.host);
  const image = `${chosen.host}/app:${pick([1, 2])}`;
  const params = pick<object>([
    { image },
    login(secret),
    { image, ...login(secret) },
    { image, registry: { insecure: true, username: { secret } } },
    { secrets: { file: { secret } } },
  ]);
  services[name] = pick<Service>([
    container(nodes, secret, chosen.host),
    { ...old, nodes, params: { ...old.params, ...params } },
    { ...old, perSite: { ...old.perSite, [pick(['berlin', 'paris', 'rome'])]: params } },
    { ...old, perNode: { ...old.perNode, [pick(['b1', 'p1', 'gone'])]: params } },
  ]);
  return specOf(services);
}

/** Lets a generated caller plan and apply a generated spec. Returns what went wrong, and whether it was applied. */
async function tryOut(seed: number): Promise<{ faults: string[]; isApplied: boolean }> {
  const random = seededRandom(seed);
  const pick: Choose = <T>(from: readonly T[]) => from[Math.floor(random() * from.length)] as T;
  const [services, sites] = [
    pick([['app'], ['web'], ['app', 'new']]),
    pick([['berlin'], ['paris'], ['berlin', 'rome']]),
  ];
  const scope = pick<Scope>([{ services }, { services }, { sites }, { services, sites }]);
  const isForeign = (name: string): boolean => {
    const [service, site] = users[name] ?? [];
    return (
      !service ||
      !site ||
      scope.services?.includes(service) === false ||
      scope.sites?.includes(site) === false
    );
  };
  const [caller, spec] = [operator(`seed-${seed}`, scope), generateSpec(pick, scope)];
  const answers = await Promise.allSettled([
    call(caller, 'spec.plan', { spec, onNodes: true }),
    call(caller, 'secret.list', {}),
  ]);
  const [applied] = await Promise.allSettled([call(caller, 'spec.apply', { spec, confirmed: true })]);
  const shown = [...answers, applied].map((one) =>
    JSON.stringify(
      one.status === 'fulfilled' ? one.value : [ShoalError.from(one.reason), String(one.reason)],
    ),
  );
  const faults = marksIn(shown.join()).map((name) => `${name} is in an answer`);
  const recorded = await usesBy(caller);
  const sent = [home, chosen].flatMap(({ host, take }) =>
    marksIn(take()).map((name) => ({ name, use: `${name} to ${host}` })),
  );
  faults.push(...sent.filter(({ name }) => isForeign(name)).map(({ use }) => `sent ${use}`));
  faults.push(...sent.filter(({ use }) => !recorded.includes(use)).map(({ use }) => `not recorded: ${use}`));
  const isApplied = applied.status === 'fulfilled';
  if (isApplied) {
    await cluster.settled(applied.value.revision);
    await call(admin, 'spec.plan', { spec });
    faults.push(
      ...marksIn(chosen.take())
        .filter(isForeign)
        .map((name) => `an administrator's plan sent ${name}`),
    );
    await reset();
  }
  return { faults: faults.map((fault) => `seed ${seed}: ${fault}`), isApplied };
}

t.test("no secret outside the caller's scope is in an answer or an outgoing request", async (t) => {
  await reset();
  const seeds = Number(process.env['SHOAL_TEST_SEEDS'] ?? 60);
  const results: Awaited<ReturnType<typeof tryOut>>[] = [];
  for (let seed = 1; seed <= seeds; seed += 1) results.push(await tryOut(seed));
  t.same(
    results.flatMap(({ faults }) => faults),
    [],
  );
  const applied = results.filter(({ isApplied }) => isApplied).length;
  t.ok(applied > 0 && applied < seeds, `${applied} of ${seeds} specs were applied`);
});
