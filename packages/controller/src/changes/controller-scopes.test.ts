import type { ClusterEvent, OperationInput, OperationName, OperationOutput, Scope } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import type { Actor } from '../base/callers/actor.js';
import { MemoryStore } from '../base/store/memory-store.js';
import { blueprint, ended, logger } from '../controller.test.support.js';
import { operations } from '../features.js';
import { createDispatcher } from '../serve/operations/dispatcher.js';
import {
  admin,
  type Cell,
  cells,
  type Draft,
  markOf,
  specChanging,
  specWith,
  twoSites,
} from '../two-sites.test.support.js';

const world = await twoSites(t);
const { parts } = world.controller;
const dispatcher = createDispatcher({ operations, parts, store: new MemoryStore(), logger, now: Date.now });
const operator = (name: string, scope: Scope): Actor => ({ name, role: 'operator', scope, door: 'grpc' });
const berlin = operator('bea', { sites: ['berlin'] });
const everySite = operator('eve', { sites: ['berlin', 'paris'] });
const web = operator('wim', { services: ['web', 'lb'] });
const [webB1, webP1, dbB1] = cells as unknown as [Cell, Cell, Cell];

function call<N extends OperationName>(
  actor: Actor,
  name: N,
  input: OperationInput<N>,
): Promise<OperationOutput<N>> {
  return dispatcher.call(name, input, actor, new AbortController().signal) as Promise<OperationOutput<N>>;
}
const outside = (message: RegExp) => ({ reason: 'outside-scope', message });
const applyAs = async (actor: Actor, spec: string) => call(actor, 'spec.apply', { spec, confirmed: true });
const marksIn = (value: unknown): string[] =>
  cells.map(markOf).filter((mark) => JSON.stringify(value).includes(mark));
const set = Object.assign;

t.beforeEach(() => world.rollOut(specWith()));

t.test('sums and the group "other" contain only requests in the scope', async (t) => {
  for (const [actor, expected] of [
    [berlin, 21],
    [web, 3],
    [everySite, 31],
  ] as const) {
    for (const by of ['all', 'service', 'node', 'route', 'backend'] as const) {
      const { groups } = await call(actor, 'traffic.query', { by, limit: 1 });
      t.equal(
        groups.reduce((sum, { total }) => sum + total.requests, 0),
        expected,
        `${actor.name} by ${by}`,
      );
    }
  }
  t.match((await call(berlin, 'service.list', {})).services, [
    { name: 'db', traffic: { requests: 20 } },
    { name: 'web', traffic: { requests: 1 } },
  ]);
});

t.test('limits count only what is in the scope', async (t) => {
  const actor = operator('both', { sites: ['berlin'], services: ['web'] });
  t.same(marksIn(await call(actor, 'log.search', { limit: 1 })), [markOf(webB1)]);
  t.same(marksIn(await call(actor, 'event.list', { limit: 1, kinds: ['service-restarted'] })), [
    markOf(webB1),
  ]);
  t.same(await call(actor, 'log.search', { grep: 'from_db', limit: 1 }), { lines: [], truncated: false });
  const { counts } = await call(actor, 'log.histogram', { grep: 'from_db', since: 0 });
  t.equal(Math.max(...counts), 0);
  const { lines } = await call(actor, 'log.search', {});
  t.match((await call(actor, 'log.usage', {})).sources, {
    length: 1,
    0: { service: 'web', lines: lines.length },
  });
  t.same(
    (await call(web, 'node.list', {})).nodes.map(({ name }) => name),
    ['b1', 'p1'],
    'b2 runs nothing of web',
  );
});

t.test('open streams get only new lines, steps and nodes in the scope', async (t) => {
  const abort = new AbortController();
  const follow = (name: string, input: object) => {
    const items: unknown[] = [];
    const done = (async () => {
      for await (const item of dispatcher.watch(name, input, web, abort.signal)) items.push(item);
    })();
    return { items, done };
  };
  const events = follow('event.watch', {});
  const streams = [
    events,
    follow('log.watch', { backlog: 0 }),
    follow('log.watch', { arrivedWithin: 600_000 }),
    follow('event.follow', { backlog: 0 }),
  ];
  await until(
    'all streams have news',
    async () => {
      await world.report();
      return streams.every(({ items }) => marksIn(items).length >= 2);
    },
    { intervalMs: 500 },
  );
  await world.rollOut(specWith(({ services }) => set(services.web, { nodes: 'all' })));
  await world.rollOut(specWith());
  await until('b2 has left the scope again', async () => {
    await world.report();
    return (events.items as ClusterEvent[]).some(
      (event) => event.type === 'node-removed' && event.name === 'b2',
    );
  });
  abort.abort();
  for (const { items, done } of streams) {
    await done;
    t.same(marksIn(items), [markOf(webB1), markOf(webP1)]);
  }
});

t.test('a spec is judged by its effect', async (t) => {
  const cache = (nodes: unknown) => ({ cache: { blueprint: 'web', nodes } });
  const changes: [Actor, (draft: Draft) => unknown, RegExp?][] = [
    [berlin, ({ services }) => set(services.db, { perSite: { berlin: { body: 'x' } } })],
    [berlin, ({ services }) => set(services, cache({ site: 'berlin' }))],
    [berlin, ({ services }) => set(services.web, { nodes: ['b1', 'b2', 'p1'] })],
    [web, ({ services }) => set(services.web, { nodes: 'all', params: { body: 'x' } })],
    [
      berlin,
      ({ services }) => set(services.web, { params: { body: 'x' } }),
      /bea \(location berlin\).*service web on node p1 \(location paris\)/,
    ],
    [berlin, ({ services }) => set(services.web, { drift: 'repair' }), /web on node p1/],
    [berlin, ({ services }) => set(services.web, { nodes: 'all' }), /web at location paris/],
    [everySite, ({ services }) => set(services, cache('all')), /cache at locations that are added later/],
    [
      berlin,
      ({ services }) =>
        set(services, { cache: { blueprint: 'web', nodes: ['b1'], perSite: { paris: { body: 'x' } } } }),
      /cache on node p1/,
    ],
    [
      berlin,
      (draft) => set(draft, { services: { db: draft.services.db, web: draft.services.web } }),
      /order of the services on node p1/,
    ],
    [web, ({ services }) => set(services, { db: undefined }), /affects service db$/],
    [web, ({ services }) => set(services, { other: { blueprint: 'web', nodes: ['b1'] } }), /service other/],
    [web, ({ services }) => set(services.db, { params: { body: 'hello' } }), /service db/],
    [web, (draft) => set(draft, { rollout: { onFailure: 'stop' } }), /rollout settings/],
    [web, (draft) => set(draft, { hostsFile: true }), /etc.hosts on all nodes/],
    [
      web,
      ({ services }) => set(services.web, { params: { body: { secret: 'db-b1-key' } } }),
      /uses secret db-b1-key/,
    ],
    [
      berlin,
      ({ services }) => set(services.web.perNode, { b1: { key: { secret: 'web-p1-key' } } }),
      /uses secret web-p1-key/,
    ],
  ];
  for (const [actor, change, refusal] of changes) {
    const spec = specWith(change);
    const planned = call(actor, 'spec.plan', { spec, onNodes: true });
    if (refusal === undefined) await t.resolves(planned);
    else {
      await t.rejects(planned, outside(refusal), `plan: ${refusal}`);
      await t.rejects(applyAs(actor, spec), outside(refusal), `apply: ${refusal}`);
    }
  }
});

t.test("a load balancer can't make another team's service trust it", async (t) => {
  const site = { blueprint: 'nginx', nodes: ['p1'], params: { port: 8080 } };
  const lb = { blueprint: 'haproxy', nodes: ['b1'], params: { service: 'site', port: 8080 } };
  await world.rollOut(specWith(({ services }) => set(services, { site })));
  await t.rejects(
    applyAs(
      web,
      specWith(({ services }) => set(services, { site, lb })),
    ),
    outside(/load balancers in front of service site/),
  );
});

t.test("another team's rollout can't be completed, reverted or steered", async (t) => {
  const theirs = await world.rollOut(specChanging(dbB1), 'hold');
  await t.rejects(applyAs(web, specChanging(webB1)), {
    ...outside(/service db/),
    hint: `revision show ${theirs}`,
  });
  await t.rejects(call(web, 'rollout.abort', {}), outside(/rollout of revision \d+ affects service db/));
  t.same((await call(web, 'rollout.get', {})).possible, []);
  t.ok((await call(berlin, 'rollout.get', {})).possible.includes('pause'));
  t.equal((await call(berlin, 'rollout.pause', {})).status, 'paused');
  const { revision } = await applyAs(web, specChanging(webB1, dbB1));
  t.same((await call(web, 'rollout.get', { revision })).services, ['web']);
  t.equal((await parts.rollouts.get(theirs)).status, 'paused');
});

t.test("a change at one location can't replace the service's rollout at another", async (t) => {
  const { revision } = await applyAs(berlin, specChanging(webB1));
  t.same((await parts.rollouts.get(revision)).services, ['web'], 'alone, it is rolled out');
  await world.rollOut(specChanging(webP1), 'hold');
  await t.rejects(applyAs(berlin, specChanging(webP1, webB1)), {
    ...outside(/web on node p1/),
    hint: /wait for its rollout/,
  });
});

t.test("another team's failed change is neither shown nor applied again", async (t) => {
  await world.rollOut(specChanging(webP1), 'fail');
  for (const name of ['rollout.get', 'rollout.list', 'status.get', 'node.list'] as const) {
    t.match(JSON.stringify(await call(web, name, {})), 'nginx -t failed', name);
    for (const actor of [berlin, operator('dan', { services: ['db'] })])
      t.notMatch(JSON.stringify(await call(actor, name, {})), /nginx/, name);
  }
  await t.rejects(applyAs(berlin, specChanging(webP1, webB1)), outside(/web on node p1/));
  await t.resolves(call(berlin, 'spec.plan', { spec: specChanging(webB1) }));
});

t.test('of two teams that apply at once, the second does not revert the first', async (t) => {
  const results = await Promise.allSettled([
    call(web, 'spec.apply', { spec: specChanging(webP1), confirmed: true }),
    call(berlin, 'spec.apply', { spec: specChanging(dbB1), confirmed: true }),
  ]);
  t.same(
    results.flatMap((result) => (result.status === 'rejected' ? result.reason.reason : [])),
    ['outside-scope'],
  );
});

t.test("another team's new secret value stays pending", async (t) => {
  await parts.secrets.set('db-b1-key', 'a new value', admin);
  await call(web, 'secret.set', { name: 'web-b1-key', value: 'a new value' });
  t.same((await call(web, 'spec.plan', { spec: specWith() })).secrets, [
    { name: 'web-b1-key', services: ['web'] },
  ]);
  await ended(world.controller, (await applyAs(web, specWith())).revision);
  t.same(
    (await parts.secrets.list()).filter(({ isPending }) => isPending).map(({ name }) => name),
    ['db-b1-key'],
  );
});

t.test('an unused secret belongs to the caller who set it, a shared one to no scope', async (t) => {
  const using = (secret: string, names = ['web']) =>
    specWith(({ services }) =>
      names.map((name) => set(services[name] ?? {}, { params: { body: { secret } } })),
    );
  await call(berlin, 'secret.set', { name: 'new', value: 'a value' });
  await t.rejects(
    call(web, 'secret.set', { name: 'new', value: 'mine now' }),
    outside(/someone else has set/),
  );
  await t.rejects(applyAs(web, using('new')), outside(/secret new/));
  await call(web, 'secret.set', { name: 'own', value: 'a value' });
  await t.resolves(applyAs(web, using('own')));
  await world.rollOut(using('own', ['web', 'db']));
  await t.rejects(call(web, 'secret.remove', { name: 'own', force: true }), outside(/by service db/));
  t.same(
    (await call(web, 'secret.list', {})).secrets.map(({ name, isShared }) => [name, isShared]),
    [
      ['own', true],
      ['web-b1-key', undefined],
      ['web-p1-key', undefined],
    ],
  );
});

t.test('whole hosts need a scope without services', async (t) => {
  await t.rejects(call(web, 'node.drain', { name: 'b1' }), {
    ...outside(/whole node b1/),
    hint: /--service web/,
  });
  await t.rejects(call(web, 'node.undrain', { name: 'b1' }), outside(/whole node/));
  await t.rejects(call(web, 'drift.repair', { node: 'b1' }), outside(/whole node/));
  await t.rejects(call(berlin, 'node.drain', { name: 'b9' }), { code: 'not_found' });
  t.same(
    (await call(berlin, 'system-update.plan', {})).nodes.map(({ node }) => node),
    ['b1', 'b2'],
  );
  await t.rejects(
    call(operator('rita', { sites: ['rome'] }), 'system-update.start', {}),
    outside(/all nodes/),
  );
});

t.test("a newer blueprint doesn't reach other services with a scoped change", async (t) => {
  const other = (version: string) => ({
    files: { 'blueprint.yaml': blueprint.replace('web', 'other').replace('1.0.0', version) },
  });
  const spec = specWith(({ services }) => set(services, { cache: { blueprint: 'other', nodes: ['b2'] } }));
  await call(admin, 'blueprint.add', other('1.0.0'));
  await world.rollOut(spec);
  await call(admin, 'blueprint.add', other('1.1.0'));
  await t.rejects(applyAs(web, spec), outside(/the blueprint of service cache/));
});

t.test('no other secret is suggested for a missing one, inside or outside the scope', async (t) => {
  const using = (secret: string) =>
    specWith(({ services }) => set(services.web.perNode, { b1: { key: { secret } } }));
  await parts.secrets.set('payment-provider', 'a value', admin);
  for (const name of ['spec.plan', 'spec.apply'] as const) {
    const refused = (actor: Actor, secret: string, message: RegExp) =>
      t.rejects(call(actor, name, { spec: using(secret) }), { message });
    await refused(web, 'payment-providr', /"payment-providr"; set it first/);
    await refused(web, 'web-b1-kye', /"web-b1-kye"; set it first/);
    await refused(admin, 'payment-providr', /"payment-providr"; set it first/);
  }
  const removal = (actor: Actor, name: string, hint: string) =>
    t.rejects(call(actor, 'secret.remove', { name }), { code: 'not_found', hint });
  await removal(web, 'payment-providr', 'List them: shoal secret ls');
  await removal(web, 'web-b1-kye', 'List them: shoal secret ls');
  await removal(admin, 'payment-providr', 'List them: shoal secret ls');
});

t.test("a scope's status has no notices about API tokens", async (t) => {
  const gone: Actor = { name: 'gus', role: 'admin', door: 'http', credential: { kind: 'session', id: '1' } };
  for (const name of ['gus', 'stays']) await call(admin, 'user.add', { name, role: 'admin' });
  await call(gone, 'api-token.create', { name: 'deploy-prod', role: 'viewer' });
  await call(admin, 'user.remove', { name: 'gus' });
  t.match(JSON.stringify(await call(admin, 'status.get', {})), 'deploy-prod is suspended, because gus');
  t.notMatch(JSON.stringify(await call(web, 'status.get', {})), /deploy-prod|gus/);
});
