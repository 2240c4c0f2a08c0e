import type { StatusView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { javaOptions, serveKeycloak } from '../../cluster/identity.js';
import { keycloakFiles } from '../../cluster/keycloak.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { ensureDirectoryLayers } from '../directory/directory-lab.js';
import { setLifetime } from './outage-lifetime.js';

// Services that boot with an expired certificate take the new one when the controller returns.

t.setTimeout(1_800_000);
const [database, { installed }] = [await ensurePostgresqlLayers(), await ensureDirectoryLayers()];
const layers = { id: database, n1: installed, n2: installed };
const cluster = await createCluster({
  nodes: Object.keys(layers),
  layers,
  binds: { '/mnt/mirror': (await keycloakFiles()).mirror },
});
const { lab, controller } = cluster;
t.teardown(async () => {
  if (!t.passing()) console.error(await cluster.journals());
  await cluster.destroy();
});
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 360_000, intervalMs: 2000 });

const spec = `cluster: shoal
rollout: { strategy: all-at-once, nodeDeadline: 15m, gate: { observe: 0s } }
create:
  secrets: [password]
  certificates:
    inner: { hosts: [openldap.internal, redis.internal, postgresql.internal, keycloak.internal] }
services:
  db:
    blueprint: postgresql
    nodes: [id]
    params:
      certificate: &inner { certificate: inner }
      databases: { keycloak: { password: &password { secret: password } } }
  id:
    blueprint: keycloak
    nodes: [id]
    params:
      version: 26.7.3
      downloadFrom: ${await serveKeycloak(cluster)}
      javaOptions: ${JSON.stringify(javaOptions)}
      publicUrl: https://id.shop.test
      certificate: *inner
      database: { address: { host: db }, port: 5432 }
      databasePassword: *password
      adminPassword: *password
      automationSecret: *password
  cache: { blueprint: redis, nodes: [n1, n2], params: { certificate: *inner, password: *password } }
  ldap: { blueprint: openldap, nodes: [n1, n2], params: { certificate: *inner, adminPassword: *password, suffix: o=shop } }
  haproxy:
    blueprint: haproxy
    nodes: [n1]
    params: &balancer
      backends:
        id: { service: id, port: 8443, tls: { ca: cluster, serverName: keycloak.internal, clientCertificate: *inner } }
      sites: [{ hosts: [keycloak.internal], tls: *inner, backend: id }]
  nginx: { blueprint: nginx-lb, nodes: [n2], params: *balancer }
`;
const ports = { id: [8443], n1: [443, 636, 6379, 26379], n2: [443, 636, 6379, 26379] };

/** Whether all certificates that the agents have expire within this time. */
async function endWithin(seconds: number): Promise<boolean> {
  const check = `for file in /etc/ssl/shoal/inner/*.pem; do openssl x509 -checkend ${seconds} -in $file; done; true`;
  const answers = await Promise.all(cluster.nodes.map((node) => node.exec(check)));
  return answers.every(({ stdout }) => !stdout.includes('will not expire'));
}

t.test('their certificates expire, and they reboot', { bail: true }, async (t) => {
  await cluster.apply(spec, 'a test', { timeoutMs: 900_000 });
  await controller.exec('systemctl stop shoal-controller');
  await setLifetime(controller, 'inner', 90 / 86_400);
  await controller.exec('systemctl start shoal-controller');
  await until('short certificates', () => endWithin(100));
  await controller.exec('systemctl stop shoal-controller');
  await t.resolves(until('their expiry', () => endWithin(0)));
  for (const node of cluster.nodes) await node.powerCut();
  await Promise.all(cluster.nodes.map((node) => node.boot()));
  for (const node of cluster.nodes)
    await until(`${node.name} to be unhealthy`, async () =>
      (await node.exec('shoal status --local', { check: false })).stdout.includes('unhealthy'),
    );
});

t.test('with the controller back, each serves a new one', async (t) => {
  await setLifetime(controller, 'inner', 400);
  await controller.exec('systemctl start shoal-controller');
  const began = performance.now();
  for (const [name, all] of Object.entries(ports).reverse()) {
    const host = lab.host(name);
    const verify =
      'openssl s_client -verify_return_error -CAfile /etc/ssl/shoal/_ca.pem -servername keycloak.internal';
    for (const port of all)
      await until(`port ${port} of ${name}`, () =>
        host.exec(`${verify} -connect ${host.address}:${port} < /dev/null`),
      );
    t.comment(`${name} after ${Math.round((performance.now() - began) / 1000)} s`);
  }
  await t.resolves(
    until('all nodes', async () => (await cluster.ask<StatusView>('status')).nodes['ok'] === 3),
  );
});
