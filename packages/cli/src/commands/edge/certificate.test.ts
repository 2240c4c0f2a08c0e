import { type Blueprint, type CertificateNodeView, parseSpec, type ServiceSpec } from '@shoal/common';
import t from 'tap';
import type { ControllerClient } from '../../client/client.js';
import { waitForNodes } from './certificate-wait.js';
import { placeCertificate } from './place-certificate.js';

const site = {
  type: 'object',
  properties: { hosts: { type: 'array' }, tls: { type: 'string', certificateFor: 'hosts' } },
};
const parameters = { sites: { type: 'array', items: site } } as unknown as Blueprint['parameters'];

function place(services: string, hosts: readonly string[]): string {
  const text = `cluster: shoal\nservices:\n${services}`;
  const service = parseSpec(text, 'cluster.yaml').services['lb'] as ServiceSpec;
  const target = { text, name: 'lb', service, blueprint: { parameters } };
  return placeCertificate(target, { name: 'shop', hosts }).replace('cluster: shoal\nservices:\n', '');
}

const balancer = `  lb:
    blueprint: edge
    nodes: all
    params:
      sites:
        # The shop
        - hosts: [shop.example, www.shop.example]  # both
        - hosts: [shop.example, blog.example]
        - {hosts: [b.shop.example]}
        -   hosts:
            - c.shop.example

    perNode:
      lb.berlin:
        sites:
          - hosts: [a.shop.example]
            tls:
              certificate: old
`;

t.test(
  '--use-in changes only the virtual hosts whose names are all covered, and nothing else in the text',
  async (t) => {
    const hosts = ['shop.example', '*.shop.example'];
    const placed = place(balancer, hosts);
    t.equal(
      placed,
      balancer
        .replace('# both', '# both\n          tls: { certificate: shop }')
        .replace('b.shop.example]', 'b.shop.example], tls: { certificate: shop }')
        .replace('c.shop.example', 'c.shop.example\n            tls: { certificate: shop }')
        .replace('certificate: old', 'certificate: shop'),
    );
    t.equal(place(placed, hosts), placed);
    t.throws(() => place(balancer, ['other.example']), {
      message:
        'Certificate shop is stored, but it covers no virtual host of service lb. It is for other.example',
    });
  },
);

t.test("--use-in doesn't change another service through a YAML anchor", async (t) => {
  const service = (name: string, params: string): string =>
    `  ${name}: { blueprint: edge, nodes: all, params: ${params} }\n`;
  const anchor = '&shared { sites: [{ hosts: [shop.example] }] }';
  t.throws(() => place(service('lb', anchor) + service('other', '*shared'), ['shop.example']), {
    message: 'YAML anchors prevent changing only services.lb.params.sites.0.tls',
  });
  const own = '{ <<: *shared, sites: [{ hosts: [shop.example], tls: { certificate: shop } }] }';
  for (const params of ['*shared', '{ <<: *shared }']) {
    const placed = place(service('other', anchor) + service('lb', params), ['shop.example']);
    t.equal(placed, service('other', anchor) + service('lb', own));
  }
});

t.test('waiting ends when no node is pending, and fails for one that refuses or is late', async (t) => {
  const lines: string[] = [];
  const context = { note: (text: string) => void lines.push(text), progress: () => undefined };
  const wait = (timeoutMs: number, ...states: CertificateNodeView['state'][]) => {
    const call = async () => ({
      name: 'shop',
      nodes: [
        { node: 'lb1', state: states.shift(), problem: 'bad key' },
        { node: 'lb2', state: 'offline' },
      ],
    });
    return waitForNodes(context, { call } as unknown as ControllerClient, 'shop', timeoutMs);
  };
  t.match(await wait(60_000, 'pending', 'current'), { nodes: [{ state: 'current' }] });
  t.strictSame(lines, ['Offline nodes will receive it when they reconnect: lb2']);
  await t.rejects(wait(60_000, 'failed'), {
    code: 'step_failed',
    message: 'Certificate shop is stored, but lb1 refused it: bad key',
  });
  await t.rejects(wait(0, 'pending'), { code: 'deadline_exceeded', message: 'not yet in force on lb1' });
});
