import t from 'tap';
import { builtinBlueprintsDir, loadBlueprints, parseSpec } from '../../index.js';
import { speaksHttp } from './pool-ports.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);

t.test('a health check or a load balancer shows that a port speaks HTTP', async (t) => {
  const app = (more = '') => `{ blueprint: app, nodes: all, params: { command: [x], port: 8080${more} } }`;
  const balancer = '\n  lb: { blueprint: haproxy, nodes: all, params: { service: api } }';
  for (const [service, port, expected] of [
    [app(), 8080, false],
    [app(', healthPath: /healthz'), 8080, true],
    [app(', healthPath: /healthz'), 3306, false],
    [app() + balancer, 8080, true],
    ['{ blueprint: nginx, nodes: all, params: { listenPort: 8080 } }', 8080, true],
    ['{ blueprint: krakend, nodes: all }', 8080, true],
    ['{ blueprint: openldap, nodes: all, params: { listenPort: 8080 } }', 8080, false],
  ] as const) {
    const spec = parseSpec(`cluster: shoal\nservices:\n  api: ${service}`, 's.yaml');
    t.equal(speaksHttp({ service: 'api', port }, spec, blueprints), expected, `${service} at ${port}`);
  }
});
