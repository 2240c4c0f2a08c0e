import t from 'tap';
import { nodeNamed } from '../facts.test.support.js';
import { serviceWarnings } from './service-warnings.js';

t.test('warnings of connected nodes become one condition for each service', async (t) => {
  const status = {
    service: 'db',
    process: 'running',
    health: 'healthy',
    detail: '',
    startedAt: 1,
    restarts: 0,
  };
  const services = [{ ...status, warning: 'the backup\r\nfailed' }];
  const nodes = [
    nodeNamed('db1', { services: [status] }),
    nodeNamed('db2', { services }),
    nodeNamed('db3', { services }),
    nodeNamed('db4', { services, connected: false }),
  ];
  t.strictSame(serviceWarnings(nodes), [
    {
      code: 'service-warning',
      subject: { kind: 'service', name: 'db' },
      text: 'Service db on db2: the backup failed. It also has warnings on db3',
      nodes: ['db2', 'db3'],
    },
  ]);
});
