import { type Params, parseSpec, type Spec } from '@shoal/common';
import t from 'tap';
import { diffSpecs } from './diff-specs.js';

t.test('the difference of two specs, value by value', async (t) => {
  const before = parseSpec(
    'cluster: a\nservices:\n  web: {blueprint: web, nodes: [n1], params: {port: 1, root: /}}\n  old: {blueprint: web, nodes: all}\n',
    's',
  );
  const after = parseSpec(
    'cluster: a\nrollout: {nodeDeadline: 1m}\nservices:\n  web: {blueprint: web, nodes: [n1, n2], params: {root: /, tls: true}, perNode: {n.2: {port: 2}}}\n  new: {blueprint: web, nodes: all}\n',
    's',
  );
  t.strictSame(diffSpecs(before, after), [
    { kind: 'changed', path: 'services.web.nodes', before: ['n1'], after: ['n1', 'n2'] },
    { kind: 'removed', path: 'services.web.params.port', before: 1 },
    { kind: 'added', path: 'services.web.params.tls', after: true },
    { kind: 'added', path: 'services.web.perNode', after: { 'n.2': { port: 2 } } },
    { kind: 'removed', path: 'services.old', before: { blueprint: 'web', nodes: 'all' } },
    { kind: 'added', path: 'services.new', after: { blueprint: 'web', nodes: 'all' } },
    { kind: 'added', path: 'rollout', after: { nodeDeadline: '1m' } },
  ]);
  t.strictSame(diffSpecs(after, after), []);
  t.strictSame(
    diffSpecs(undefined, before).map(({ kind, path }) => `${kind} ${path}`),
    ['added cluster', 'added services.web', 'added services.old'],
  );
  const renamed = parseSpec(
    'cluster: a\nservices:\n  web: {blueprint: web, nodes: all, perNode: {n.2: {port: 3}}}',
    's',
  );
  t.strictSame(
    diffSpecs(
      parseSpec('cluster: a\nservices:\n  web: {blueprint: web, nodes: all, perNode: {n.2: {port: 2}}}', 's'),
      renamed,
    ),
    [{ kind: 'changed', path: 'services.web.perNode["n.2"].port', before: 2, after: 3 }],
  );
});

t.test('lists of mappings are compared entry by entry', async (t) => {
  const specOf = (sites: readonly Params[]): Spec => ({
    cluster: 'a',
    services: { lb: { blueprint: 'lb', nodes: 'all', params: { sites } } },
  });
  const diff = (before: readonly Params[], after: readonly Params[]) =>
    diffSpecs(specOf(before), specOf(after)).map(({ kind, path }) => `${kind} ${path.split('.params.')[1]}`);
  const site = (host: string, backend = 'web'): Params => ({
    hosts: [host],
    routes: [{ path: '/', backend }],
  });
  const [a, b, c] = [site('a'), site('b'), site('c')];
  t.strictSame(diffSpecs(specOf([a, b]), specOf([a, site('b', 'shop')])), [
    { kind: 'changed', path: 'services.lb.params.sites[1].routes[0].backend', before: 'web', after: 'shop' },
  ]);
  t.strictSame(diff([a, b], [c, a, site('b', 'shop')]), [
    'added sites[0]',
    'changed sites[2].routes[0].backend',
  ]);
  t.strictSame(diff([a, b, c], [a, c]), ['removed sites[1]']);
  t.strictSame(diff([a], [b, c]), ['removed sites[0]', 'added sites[0]', 'added sites[1]']);
  t.strictSame(diff([a, b, c], [b, c, a]), ['removed sites[0]', 'added sites[2]'], 'a move is a change');
  const many = (backend: string) => Array.from({ length: 500 }, (_, index) => site(`h${index}`, backend));
  t.strictSame(diff(many('web'), many('shop')), ['changed sites']);
});
