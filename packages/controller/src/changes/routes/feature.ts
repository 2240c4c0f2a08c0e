import type { RouteOperations } from '@shoal/common';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { Routes, type RoutesDeps } from './routes.js';

export interface OperationDeps {
  readonly routes: Pick<Routes, 'list' | 'test'>;
}

const operations: Rows<RouteOperations, OperationDeps> = {
  'route.list': {
    summary: 'List the virtual hosts, routes and TCP ports of a load balancer',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/routes' },
    run: (input, { parts, actor }) => parts.routes.list(input, actor),
  },
  'route.test': {
    summary: 'Show the route, rules and backend for a request, without sending it',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'POST', path: '/routes/test' },
    run: (input, { parts, actor }) => parts.routes.test(input, actor),
  },
};

/** What load balancers do with requests. */
export const routes = feature({
  name: 'routes',
  operations,
  open(deps: RoutesDeps) {
    const routes = new Routes(deps);
    return {
      parts: { routes },
      notices: () => routes.notices(),
      scopedNotices: (nodes) =>
        routes.notices((node, service) =>
          nodes.some(
            ({ name, services }) => name === node && services.some((one) => one.service === service),
          ),
        ),
    };
  },
  // `list` and `test` limit themselves to the actor's scope.
  scoped: ({ routes }) => ({ routes }),
});
