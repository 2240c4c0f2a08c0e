import { parseSpec } from '@shoal/common';
import t from 'tap';
import { type RevisionContent, withDecisions } from '../../records/manifests/manifests.js';
import { blueprints } from './caller-cluster.test.support.js';
import { planRehearsal } from './rehearsal-plan.js';
import { Topology } from './topology.js';

/** Applications, each with the value of its only variable. */
function contentOf(applications: Readonly<Record<string, string>>, others = ''): RevisionContent {
  const lines = Object.entries(applications).map(
    ([name, value]) =>
      `  ${name}: { blueprint: app, nodes: [n1], params: { port: 80, environment: { TO: ${value} } } }\n`,
  );
  const spec = parseSpec(`cluster: shoal\nservices:\n${lines.join('')}${others}`, 'cluster.yaml');
  return withDecisions({ spec, blueprints, secrets: {} }, {});
}

const call = (service: string, options = ''): string => `{ address: ${service}, via: proxy${options} }`;

t.test('callers reach a service through a proxy or a load balancer, or call one that does', async (t) => {
  const applications = {
    api: call('gateway'),
    gateway: call('api'),
    front: '{ address: gateway }',
    cart: '{ address: lb }',
    mail: call('lb'),
    direct: '{ address: api }',
  };
  const lb = '  lb: { blueprint: haproxy, nodes: [n1], params: { service: api, backendPort: 80 } }';
  const callers = new Topology(contentOf(applications, lb)).callers('api');
  t.strictSame(Object.fromEntries(callers.map(({ name, senders }) => [name, senders])), {
    gateway: ['gateway'],
    front: ['gateway'],
    cart: ['lb'],
    mail: ['lb'],
  });
});

t.test('a called port is only rehearsed if it is known to speak HTTP', async (t) => {
  const portsOf = (options: string, speakHttp: boolean) => {
    const topology = new Topology(contentOf({ api: 'x', shop: call('api', options) }));
    return (
      planRehearsal('api', topology, topology, { paths: [], arePooled: speakHttp, speakHttp })
        ?.backendPorts ?? []
    );
  };
  t.strictSame(portsOf('', false), []);
  t.strictSame(portsOf('', true), ['http:80']);
  t.strictSame(portsOf(', protocol: http', false), ['http:80']);
  t.strictSame(portsOf(', protocol: tcp', true), []);
});
