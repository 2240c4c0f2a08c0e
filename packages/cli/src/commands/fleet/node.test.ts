import type { NodeView } from '@shoal/common';
import { test } from 'tap';
import { palette } from '../../terminal/output/text.js';
import { nodeTable } from './node.js';

test('many services fit into 100 columns, those with problems first', async (t) => {
  const services = ['gateway', 'keycloak', 'postgresql', 'redis', 'shop'].map((service) => ({
    service,
    health: service === 'shop' ? 'unhealthy' : 'healthy',
  }));
  const node = {
    ...{ name: 'berlin-web-01', status: 'degraded', site: 'berlin', address: '192.168.100.101:9896' },
    ...{ connected: true, running: null, drifts: [], draining: [], services },
  } as unknown as NodeView;
  const table = nodeTable([node], palette({}), false);
  t.notMatch(table, /.{101}/);
  t.match(table, ' shop:unhealthy +4 ');
});
