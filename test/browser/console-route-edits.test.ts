import { type ServiceSpec, setInYaml, type ValueEdit } from '@shoal/common';
import t from 'tap';
import { loadLogic } from './console-logic.js';

interface Editor {
  readonly warnings: Set<string>;
  readonly weakenedRules: Set<string>;
  edits(): ValueEdit[];
}
type Change =
  `${'add' | 'remove'}Route` | `${'set' | 'remove'}${'Password' | 'Login'}` | 'addHost' | 'convertToHost';
type Logic = Record<Change, (editor: Editor, ...input: unknown[]) => void> & {
  BalancerEditor: new (name: string, service: object) => Editor;
};

const logic = await loadLogic<Logic>(
  ['balancer-editor', 'route-edits', 'rule-edits'].map((name) => `edge/routes/${name}`),
);

function change(lb: object, name: Change, ...input: unknown[]) {
  const editor = new logic.BalancerEditor('lb', lb);
  logic[name](editor, ...input);
  const spec = setInYaml(JSON.stringify({ services: { lb } }), editor.edits())?.value;
  const service = (spec as { services: { lb: ServiceSpec } }).services.lb;
  const sites = service.params?.['sites'] as { routes?: object[] }[] | undefined;
  return {
    service,
    sites,
    routes: sites?.[0]?.routes,
    warnings: [...editor.warnings].join('\n'),
    weakened: [...editor.weakenedRules],
  };
}

const hosts = ['a.example'];
const backend = 'web';
const withSite = (site: object) => ({ params: { sites: [{ hosts, backend, ...site }] } });
const at = (path: string) => ({ hosts, match: { path, exact: false, headers: {} } });
const route = (path: string, more: object = {}) => ({ path, backend, ...more });
const [ann, bob, ops] = [{ secret: 'ann' }, { secret: 'bob' }, { secret: 'ops' }];
const entry = { user: 'ops', secret: 'ops', keepsInherited: true };
const allow = ['10.0.0.0/8'];

t.test('a password on a route says what happens to inherited users', async (t) => {
  const lb = withSite({ passwords: { ann }, routes: [route('/x', { public: true })] });
  const kept = change(lb, 'setPassword', at('/x'), entry);
  t.strictSame(kept.routes, [route('/x', { passwords: { ann, ops } })]);
  t.match(kept.warnings, /no longer be public.*keep access to the route: ann/s);
  const replaced = change(lb, 'setPassword', at('/x'), { ...entry, keepsInherited: false });
  t.strictSame(replaced.routes, [route('/x', { passwords: { ops } })]);
  t.match(replaced.warnings, 'lose access to the route: ann');
});

t.test('a protected path keeps its backend, rewrite and rules, and covers the routes below it', async (t) => {
  const others = [
    route('/api/x/own', { passwords: { bob } }),
    route('/api/x/open', { public: true }),
    route('/api/xy'),
  ];
  const parent = { path: '/api', backend: 'api', rewrite: '/', allow };
  const { routes, warnings } = change(
    withSite({ routes: [route('/api/x/y', { allow }), ...others, parent] }),
    'setPassword',
    at('/api/x'),
    entry,
  );
  t.strictSame(routes, [
    route('/api/x/y', { allow, passwords: { ops } }),
    ...others,
    { ...parent, path: '/api/x', rewrite: '/x', passwords: { ops } },
    parent,
  ]);
  t.match(warnings, /own keeps its different passwords.*open is public/s);
});

t.test('copies of a password change and end with it, but no route opens', async (t) => {
  const only = route('/only', { passwords: { ann } });
  const lb = withSite({ passwords: { ann, bob }, routes: [route('/x', { passwords: { ann, ops } }), only] });
  t.match(change(lb, 'setPassword', { hosts }, { ...entry, user: 'ann' }).routes, [
    { passwords: { ann: ops, ops } },
    { passwords: { ann: ops } },
  ]);
  const removed = change(lb, 'removePassword', { hosts }, 'ann');
  t.strictSame(
    removed.service,
    withSite({ passwords: { bob }, routes: [route('/x', { passwords: { ops } }), only] }),
  );
  t.match(removed.warnings, 'ann keeps access to a.example/only');
  t.match(change(lb, 'removePassword', at('/only'), 'ann').weakened, [/passwords of its virtual host/]);
  t.match(change(lb, 'removeRoute', at('/only')).weakened, [/loses its own rule passwords/]);
});

t.test('a login admits more groups only after a confirmation, and never replaces forwardAuth', async (t) => {
  const lb = withSite({ login: { backend: 'sso', groups: ['staff', 'admins'] } });
  const narrowed = change(lb, 'setLogin', at('/x'), 'sso', ['admins']);
  t.strictSame(narrowed.weakened, []);
  t.match(change(lb, 'setLogin', at('/x'), 'sso', []).weakened, [/admit every user/]);
  t.match(change(narrowed.service, 'removeLogin', at('/x')).weakened, [/admit staff, admins/]);
  t.throws(
    () => change(withSite({ forwardAuth: { backend } }), 'setLogin', at('/x'), 'sso', []),
    /forward auth/,
  );
});

t.test('a name below a wildcard keeps its rules', async (t) => {
  const lb = withSite({ hosts: ['*.example'], allow, routes: [route('/x', { passwords: { ann } })] });
  const { sites, weakened } = change(lb, 'addHost', hosts, backend);
  t.strictSame(sites?.[1], { hosts, backend, allow });
  t.match(weakened, [/a.example\/x won’t have the rules/]);
});

t.test('overrides change too, and a backend goes with its last use', async (t) => {
  const params = { ...withSite({}).params, backends: { api: { service: 'api', port: 1 } } };
  const lb = { params, perNode: { a: params, b: { listenPort: 81 } } };
  const { service, routes } = change(lb, 'addRoute', hosts, { path: '/x' }, { service: 'api', port: 2 });
  t.strictSame(routes, [{ path: '/x', backend: 'api-2' }]);
  t.strictSame(service.perNode, { a: service.params, b: { listenPort: 81 } });
  t.throws(() => change(service, 'addRoute', hosts, { path: '/x' }, backend), /already/);
  t.strictSame(change(service, 'removeRoute', at('/x')).service, lb);
});

t.test('service and paths become a virtual host with their checks', async (t) => {
  const lb = { params: { service: 'web', checkPath: '/up' } };
  const { service } = change(lb, 'addRoute', [], { path: '/api', rewrite: '/' }, { service: 'api', port: 2 });
  t.strictSame(change(service, 'convertToHost', hosts, { web: 1 }).service.params, {
    ...withSite({ routes: [{ path: '/api', rewrite: '/', backend: 'api' }] }).params,
    backends: {
      web: { service: 'web', port: 1, checkPath: '/up', checkHost: 'web' },
      api: { service: 'api', port: 2, checkPath: '/up', checkHost: 'api' },
    },
  });
  t.throws(
    () => change({ ...lb, perSite: { x: { service: 'other' } } }, 'convertToHost', hosts, {}),
    /own service/,
  );
});
