import t from 'tap';
import type { Actor } from '../base/callers/actor.js';
import { admin } from '../controller.test.support.js';
import { countedCluster } from './counts.test.support.js';

const app = `name: app
version: 1.0.0
description: a service with files
parameters:
  key: { type: string, secret: true, default: '', description: any secret }
  offSite:
    type: object
    properties: { secretKey: { type: string, secret: true }, key: { type: string, secret: true } }
    default: {}
    description: its backups
steps: [{ type: service, id: service }]
process: { unit: "{{ service.name }}.service" }
`;
const cluster = await countedCluster(t, { a: 'here' }, { app });
const { planner, scopes, secrets, specChanges } = cluster.controller.parts;
const wim: Actor = { name: 'wim', role: 'operator', scope: { services: ['wiki', 'blog'] }, door: 'grpc' };

const specOf = (params = '', more = '') => `cluster: shoal
rollout: { watch: 0s }
offSite: { url: "https://127.0.0.1:1/bucket", accessKeyId: id, secretKey: { secret: bucket } }
services:
  shop: { blueprint: app, nodes: [a] }
  wiki: { blueprint: app, nodes: [a], params: { ${params} } }
${more}`;
const plan = (spec: string, by = admin) => planner.plan({ spec, file: 'cluster.yaml', onNodes: false }, by);

t.test("the bucket's secret must exist, and each service's key is created", async (t) => {
  await t.rejects(plan(specOf()), /cluster.yaml:3:.*unknown secret "bucket"/);
  await secrets.set('bucket', 'a-secret-value', admin);
  t.same((await plan(specOf())).create?.secrets, ['shop.backup-key', 'wiki.backup-key']);
});

t.test(
  "a scope can add a service, but gets neither the bucket's key nor that of another service",
  async (t) => {
    const applied = await specChanges.apply({ spec: specOf(), file: 'cluster.yaml', reason: '' }, admin);
    await cluster.settled(applied.revision);
    await t.resolves(plan(specOf('', '  blog: { blueprint: app, nodes: [a] }'), wim));
    for (const name of ['bucket', 'shop.backup-key']) {
      await t.rejects(plan(specOf(`key: { secret: ${name} }`), wim), new RegExp(`secret "?${name}`));
      await t.rejects(scopes.checkSecret(name, wim), /a use of secret/);
    }
    await t.rejects(plan(specOf().replace('/bucket', '/mine'), wim), /the cluster's off-site backups/);
  },
);
