import type { Params } from '@shoal/common';
import { TestAuthority } from '@shoal/controller/testing/openssl';
import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import type { CommandResult } from '../../machine/command.js';
import { copyToController } from './edge-cluster.js';

// What a user can get wrong about sites and certificates, through the real command. Faults of an ACME server, of
// clocks and of several controllers are tested in packages/controller/src/edge/acme.

const cluster = await createCluster({ nodes: [], license: null });
t.teardown(() => cluster.destroy());
const ca = new TestAuthority(t.testdir());
ca.issue('shop');
ca.issue('other', { hosts: ['other.example'] });
ca.issue('many', { hosts: Array.from({ length: 4096 }, (_, index) => `h${index}.example`) });
ca.openssl(
  'x509 -x509toreq -in shop.pem -key shop.key -copy_extensions copy -ext subjectAltName -out shop.csr',
);
ca.openssl(
  'x509 -req -in shop.csr -copy_extensions copy -CA intermediate.pem -CAkey intermediate.key -days 0 -out expired.pem',
);

async function add(name: string, files: string, ...flags: string[]): Promise<CommandResult> {
  const paths = await copyToController(cluster, ca, `${files} root.pem`);
  return await cluster.shoal(['certificate', 'add', name, ...paths, ...flags], { check: false });
}

function apply(blueprint: string, service: string, ...sites: Params[]): Promise<CommandResult> {
  const spec = `cluster: shoal
services:
  web: { blueprint: nginx, nodes: all, params: { port: 8080 } }
  lb:
    blueprint: ${blueprint}
    nodes: all
    params:
      backends:
        web: { service: ${service}, port: 8080 }
      sites:
${sites.map((site) => `        - ${JSON.stringify({ ...site, backend: 'web' })}\n`).join('')}`;
  return cluster.apply(spec, 'bad input', { check: false });
}

function isRefused(t: Test, { code, stderr }: CommandResult, message: RegExp): void {
  t.not(code, 0);
  t.match(stderr, message);
  t.comment(`${t.name}: ${stderr.trim().replaceAll(/\s*\n\s*/g, ' | ')}`);
}

const shop = { hosts: ['shop.example'] };

for (const blueprint of ['haproxy', 'nginx-lb']) {
  t.test(`${blueprint}, two sites with one host name`, async (t) => {
    isRefused(t, await apply(blueprint, 'web', shop, shop), /cluster\.yaml:12:\d+.*shop\.example/);
  });

  t.test(`${blueprint}, a route to a missing service`, async (t) => {
    isRefused(t, await apply(blueprint, 'wbe', shop), /cluster\.yaml:9:\d+.*unknown service "wbe".*web/);
  });
}

t.test('an expired certificate', async (t) => {
  isRefused(
    t,
    await add('shop', 'expired.pem shop.key intermediate.pem'),
    /"CN=shop" in \S*expired.pem expired/,
  );
});

t.test('a certificate for another name', async (t) => {
  const files = 'other.pem other.key intermediate.pem';
  isRefused(
    t,
    await add('shop', files, '--host', 'shop.example'),
    /is for other.example, not for shop.example/,
  );
});

t.test('a site with a certificate for another name', async (t) => {
  t.match(await add('other', 'other.pem other.key intermediate.pem'), { code: 0 });
  const site = { ...shop, tls: { certificate: 'other' } };
  isRefused(t, await apply('haproxy', 'web', site), /cluster\.yaml:11:\d+.*shop\.example/);
});

t.test('a certificate with 4,096 names', async (t) => {
  isRefused(t, await add('shop', 'many.pem many.key intermediate.pem'), /has 4096 names/);
});

t.test('a certificate without its intermediate', async (t) => {
  isRefused(
    t,
    await add('shop', 'shop.pem shop.key'),
    /"CN=intermediate", which issued "CN=shop", is missing/,
  );
});

t.test("a key that doesn't match", async (t) => {
  isRefused(
    t,
    await add('shop', 'shop.pem other.key intermediate.pem'),
    /other.key doesn't match the certificate/,
  );
});

t.test('nothing that was refused is stored', async (t) => {
  const stored = await cluster.ask<{ name: string }[]>('certificate', 'ls');
  t.same(
    stored.map(({ name }) => name),
    ['other'],
  );
});
