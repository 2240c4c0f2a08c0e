import { needs } from '@shoal/common/testing/needs';
import { t } from 'tap';
import { admin } from '../../controller.test.support.js';
import { callerOf } from '../../safety.test.support.js';
import { enroll } from '../../serve/link/fake-agent.test.support.js';
import { following, settled } from '../git/git.test.support.js';
import { cluster, file } from '../service-releases.test.support.js';
import { app, database, edge, specWith } from './renames.test.support.js';

const refused = {
  reason: 'service-replaced',
  message:
    /services\.memo: it replaces notes, and would start empty\. The data of notes stays on n1, in \/var\/lib\/shoal-data\/notes\./,
};

t.test('a service with data is not replaced unasked, at any door', async (t) => {
  const c = await cluster(t, { notes: app() });
  const call = callerOf(c.controller);
  const spec = specWith({ memo: app() });
  const uploads = { memo: await c.upload('memo', 'm1') };
  await t.rejects(call(admin, 'spec.plan', { spec }), refused);
  await t.rejects(call(admin, 'spec.apply', { spec, confirmed: true }), refused);
  await t.rejects(call(admin, 'spec.apply', { spec, confirmed: true, uploads }), refused);
  await t.rejects(call(admin, 'spec.apply', { spec, confirmed: true, editOf: 1 }), refused);
  t.equal(c.rollouts.versions.latest, 1);
});

t.test('with startsEmpty it is, and every undo of that passes', async (t) => {
  const c = await cluster(t, { notes: app() });
  const apply = (services: object) =>
    c.specChanges.apply({ spec: specWith(services), file, reason: '', confirmed: true }, admin);
  const replacement = { memo: { ...app(), startsEmpty: true } };
  const applied = await apply(replacement);
  t.match(applied.warnings?.join(), /starts empty\. The data of notes stays on n1.*purge notes/);
  await c.done(applied);
  t.match(await c.done(c.specChanges.restore({ revision: 1 }, admin)), { status: 'succeeded' });
  await c.done(apply(replacement));
  t.match(await c.done(apply({ notes: app() })), { status: 'succeeded' }, 'also by the earlier file');
});

t.test('routes count as much as nodes and ports, and a database as much as files', async (t) => {
  const c = await cluster(t);
  const create = { secrets: ['db-password'], certificates: { db: { hosts: ['postgresql.internal'] } } };
  const text = (services: object) => specWith(services, { create });
  const before = { notes: app(), edge: edge('notes'), db: database() };
  await c.done(c.specChanges.apply({ spec: text(before), file, reason: '' }, admin));
  const plan = (services: object) => c.planner.plan({ spec: text(services), file, onNodes: false }, admin);
  const elsewhere = { ...app({ port: 7001 }), nodes: ['n2'] };
  await t.rejects(plan({ memo: elsewhere, edge: edge('memo'), db: database() }), refused);
  await t.rejects(plan({ notes: app(), edge: edge('notes'), pg: database() }), {
    message: /it replaces db.* in \/var\/lib\/postgresql\/shoal-db\./,
  });
  await t.resolves(plan({ memo: elsewhere, db: database() }), 'an unrelated service');
  await t.resolves(plan({ ...before, memo: elsewhere, edge: edge('memo') }), 'the old one stays');
});

t.test('an application without dataPaths has data unless its nodes find none', async (t) => {
  const c = await cluster(t, { notes: app({ dataPaths: [] }) });
  const spec = specWith({ memo: app({ dataPaths: [] }) });
  await t.resolves(c.planner.plan({ spec, file, onNodes: false }, admin));
  await c.nodes[0].close();
  await t.rejects(c.planner.plan({ spec, file, onNodes: false }, admin), {
    message: /stays on n1, in \/var\/lib\/shoal-app\/notes/,
  });
});

t.test('the helpers of a load balancer have no data to lose', async (t) => {
  const helper = (blueprint: string, params: object) => ({ blueprint, nodes: ['n3'], params });
  const services = (suffix: string) => ({
    notes: app(),
    edge: edge('notes'),
    [`address${suffix}`]: helper('keepalived', { service: 'edge', addresses: ['192.0.2.200'] }),
    [`dns${suffix}`]: helper('dns-failover', {
      service: 'edge',
      names: ['notes.example'],
      command: '/bin/true',
    }),
    [`guard${suffix}`]: helper('blocklist', {}),
  });
  const c = await cluster(t, services(''));
  t.equal(c.rollouts.versions.wanted, 1);
  await t.resolves(c.planner.plan({ spec: specWith(services('2')), file, onNodes: false }, admin));
});

t.test('a commit that replaces one is refused, and cannot be approved', { skip: needs('git') }, async (t) => {
  const { controller, work } = await following(t, { 'cluster.yaml': specWith({ notes: app() }) });
  const commit = work.commit('Rename', { 'cluster.yaml': specWith({ memo: app() }) });
  t.match((await settled(controller)).waiting, { reason: 'refused', text: refused.message });
  await callerOf(controller)(admin, 'git.approve', { commit }).catch(() => {});
  await settled(controller);
  t.equal(controller.parts.rollouts.versions.latest, 1);
});

t.test(
  'so is a commit that moves it away from its data, or splits that',
  { skip: needs('git') },
  async (t) => {
    const { controller, work } = await following(t, { 'cluster.yaml': specWith({ notes: app() }) });
    const { token } = await controller.parts.tokens.create({ ttlMs: 60_000, uses: 1, createdBy: 'ann' });
    await enroll(controller.addresses.grpc, token, 'n2');
    for (const [nodes, text] of [
      [['n2'], /its data is on n1, so it would start empty on n2/],
      [['n1', 'n2'], /2 nodes would each have their own files/],
    ] as const) {
      const commit = work.commit('Move', { 'cluster.yaml': specWith({ notes: { ...app(), nodes } }) });
      t.match((await settled(controller)).waiting, { commit: { id: commit }, reason: 'refused', text });
    }
    t.equal(controller.parts.rollouts.versions.latest, 1);
  },
);
