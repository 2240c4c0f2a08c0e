import type { NodeView } from '@shoal/common';
import t from 'tap';
import { nodeNamed } from '../facts.test.support.js';
import { backendsDown, nodesDown } from './servers-down.js';

const failing = (service: string, detail = '') => ({
  ...{ service, process: 'running', health: 'unhealthy', detail, startedAt: 1, restarts: 0 },
});

t.test('nodes that are down or unhealthy are reported, unless they are drained', async (t) => {
  const table: readonly (readonly [Partial<NodeView>, readonly string[]])[] = [
    [{}, []],
    [{ status: 'unreachable' }, []],
    [{ status: 'down' }, ['Node web2 is down']],
    [{ status: 'down', drainAsked: ['*'] }, []],
    [{ status: 'down', drainAsked: ['db'] }, ['Node web2 is down']],
    [
      { status: 'unhealthy', services: [failing('web', 'HTTP 502\r\nBcc: all\u202e')] },
      ['Node web2: web is unhealthy (HTTP 502 Bcc: all)'],
    ],
    [
      { status: 'unhealthy', services: [failing('web'), failing('db')], draining: ['web'] },
      ['Node web2: db is unhealthy'],
    ],
    [{ status: 'unhealthy', services: [failing('web')], drainAsked: ['*'] }, []],
    [{ status: 'converging', services: [failing('web')] }, []],
  ];
  for (const [more, expected] of table) {
    const found = nodesDown([nodeNamed('web1'), nodeNamed('web2', more)]).map(({ text }) => text);
    t.strictSame(found, expected, JSON.stringify(more));
  }
});

t.test('backends that a load balancer reports as down are named', async (t) => {
  const now = 10_000_000;
  const backendServices = new Map([['10.0.0.2:80', 'shop']]);
  const texts = (values: Record<string, number>, web2: Partial<NodeView> = {}, at = now): string[] => {
    const nodes = [nodeNamed('lb1'), nodeNamed('web2', web2)];
    return backendsDown({ samples: [{ node: 'lb1', at, values }], nodes, now, backendServices }).map(
      ({ text }) => text,
    );
  };
  const down = { 'service.lb.server.10.0.0.2:80.up': 0, 'service.lb.server.10.0.0.3:80.up': 1 };
  const one = ['Service lb: backend 10.0.0.2:80 (shop on web2) is down'];
  t.strictSame(texts(down), one);
  t.match(texts({ ...down, 'service.lb.server.10.0.0.2:80.check_status': 400 }), [/status 400.*checkHost/]);
  t.strictSame(texts({ ...down, 'service.lb.server.10.0.0.3:80.up': 0 }), [
    'Service lb: backends 10.0.0.2:80 (shop on web2), 10.0.0.3:80 are down',
  ]);
  t.strictSame(texts({ ...down, 'service.lb.server.10.0.0.2:80.draining': 1 }), [], 'draining');
  t.strictSame(texts(down, { status: 'converging' }), [], 'a change is in progress there');
  t.strictSame(texts(down, { drainAsked: ['*'] }), [], 'drained');
  t.strictSame(texts(down, {}, now - 200_000), [], 'old');
});
