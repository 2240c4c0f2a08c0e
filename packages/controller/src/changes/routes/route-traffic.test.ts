import type { ListedRoute } from '@shoal/common';
import t from 'tap';
import { withTraffic } from './route-traffic.js';

const row = (hosts: string[], path?: string, headers = {}): ListedRoute => ({
  ...{ hosts, protocol: 'http', port: 80, backends: [], rules: [] },
  ...(path && { match: { path, exact: false, headers } }),
});
const counted = (name: string, served: number, failed = 0) => ({
  name,
  served,
  failed,
  refused: 0,
  status: 0,
});

t.test('requests count for their route and its virtual host, on all nodes', async (t) => {
  const hosts = ['*.example'];
  const routes = [row(hosts), row(hosts, '/', { 'X-Canary': '1' }), row(hosts, '/api'), row([])];
  const paths = [
    counted('GET A.example:80/api/{id}', 1, 1),
    counted('GET a.example/apis', 3),
    counted('PUT other/api', 7),
    counted('GET /api', 1),
  ];
  const window = { ms: 2000, requests: 20, errors: 5, routes: paths };
  const table = withTraffic({ nodes: ['a', 'b', 'c'], routes }, [window, window]);
  t.strictSame(
    table.routes.map(({ traffic }) => traffic && Object.values(traffic)),
    [[5, 1], undefined, [2, 1], [7, 0]],
  );
  t.match(table, { measuredNodes: 2, unassigned: { perSecond: 8, errorsPerSecond: 4 } });
});
