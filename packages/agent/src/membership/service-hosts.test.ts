import t from 'tap';
import { serviceHosts } from './service-hosts.js';

const nodes = [['lb-1'], { site: 'dmz' }];
const enrolled = new Map(
  Object.entries({
    'lb-1': { site: 'berlin', host: '10.0.0.1' },
    'lb-2': { site: 'dmz', host: 'fd00::2' },
    unseen: { site: 'dmz', host: '' },
    web: { site: 'berlin', host: '10.0.0.9' },
  }),
);
const member = (name: string, host: string, services = {}) => ({ name, site: 'berlin', host, services });

t.test('load balancers are admitted without any gossip', async (t) => {
  t.strictSame(serviceHosts('edge', nodes, [member('web', '10.0.0.9')], enrolled), ['10.0.0.1', 'fd00::2']);
});

t.test('a new address is admitted, and so is a node that still runs a load balancer', async (t) => {
  const members = [member('lb-1', '10.0.0.5'), member('old', '10.0.0.7', { edge: 'healthy' })];
  t.strictSame(serviceHosts('edge', nodes, members, enrolled), [
    '10.0.0.1',
    '10.0.0.5',
    '10.0.0.7',
    'fd00::2',
  ]);
});
