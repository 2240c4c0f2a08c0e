import { join } from 'node:path';
import { builtinBlueprintsDir, loadBlueprints } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { checkedSpec } from './checked-spec.js';
import { python } from './python.js';

// What needs no hosts. The lab has whole sites: test/lab/subjects/protection/protection-sites.test.ts.

const root = join(import.meta.dirname, '../../..');
const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const nodes = [{ name: 'a', site: 'east' }];
const hook = { service: 'dns', names: ['www.shop.test'], command: '/bin/hook' };
const bind = { command: '', servers: ['192.0.2.53'], zone: 'shop.test', keyName: 'k', secret: 'abcd' };

async function check(params: object): Promise<void> {
  const dns = { blueprint: 'dns-failover', nodes: ['a'], params: { ...hook, ...params } };
  const text = JSON.stringify({ cluster: 'c', services: { dns } });
  await checkedSpec(text, blueprints, { nodes });
}

t.test('mistakes in the spec are refused', async (t) => {
  const addresses = { east: ['192.0.2.1', '2001:db8::1'], west: [] };
  await t.resolves(check({ addresses, standby: ['west'] }));
  await t.resolves(check({ ...bind, names: ['shop.test', '*.shop.test'] }));
  const mistakes: [object, RegExp][] = [
    [{ ttl: '1h' }, /from 5s to 10m, because clients keep using a failed location/],
    [{ ttl: '0s' }, /from 5s to 10m/],
    [{ service: 'dsn' }, /unknown service "dsn"/],
    [{ command: '' }, /exactly one of servers/],
    [{ url: 'https://dns.test' }, /exactly one of servers/],
    [{ command: '', url: 'https://a:b@dns.test' }, /without credentials/],
    [{ ...bind, names: ['www.myshop.test'] }, /www.myshop.test isn't in the zone shop.test/],
    [{ ...bind, secret: '' }, /needs the secret of the TSIG key/],
    [{ database: 'db' }, /address: SERVICE, via: proxy/],
    [{ probe: 'tcp' }, /needs a port/],
    [{ addresses: { east: ['192.0.2.256'] } }, /an IP address such as/],
    [{ addresses: { east: ['192.0.2.1'], west: ['192.0.2.1'] } }, /192.0.2.1 is listed twice/],
    [{ addresses, standby: ['wset'] }, /"wset" isn't in addresses/],
    [{ addresses, standby: ['east', 'west'] }, /must not be a standby/],
    [
      { addresses: { east: ['2001:db8::1'], west: ['192.0.2.1'] }, standby: ['east'] },
      /only standby locations have IPv6/,
    ],
  ];
  for (const [params, message] of mistakes) await t.rejects(check(params), message);
});

t.test('nodes agree on the records', { skip: needs('python3') }, async (t) => {
  const { status, stderr } = python([join(root, 'test/integration/dns-failover-judge.py')], 'dns-failover');
  t.equal(status, 0, stderr);
});

t.test('providers work, and explain their failures', { skip: needs('python3', 'bind') }, async (t) => {
  const script = join(root, 'test/integration/dns-failover-providers.py');
  const { status, stderr } = python([script], 'dns-failover');
  t.equal(status, 0, stderr);
});

t.test('Knot DNS takes the updates too', { skip: needs('python3', 'knot') }, async (t) => {
  const { status, stderr } = python([join(root, 'test/integration/dns-failover-knot.py')], 'dns-failover');
  t.equal(status, 0, stderr);
});
