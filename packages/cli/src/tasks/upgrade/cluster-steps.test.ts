import type { Params } from '@shoal/common';
import t from 'tap';
import { type ClusterFacts, clusterSteps } from './cluster-steps.js';

/** `services`: by `blueprint@version`. Returns each step as `name: services`, with `!` if it stops. */
function stepsOf(from: string, services: Record<string, Params>, more: Partial<ClusterFacts> = {}): string[] {
  const builtin = Object.entries(services).map(([reference, params]) => {
    const [blueprint = '', version = ''] = reference.split('@');
    return {
      service: blueprint,
      blueprint,
      version,
      definition: { blueprint, nodes: 'all', params } as const,
    };
  });
  const spec = {
    services: Object.fromEntries(builtin.map(({ service, definition }) => [service, definition])),
  };
  const facts = { from, spec, builtin, copies: [], isFromFirstVersion: false, followsGit: false, ...more };
  return clusterSteps(facts).map(({ name, services, stops }) => `${name}${stops ? '!' : ''}: ${services}`);
}

t.test('a cluster only gets the steps that concern it', (t) => {
  t.same(
    stepsOf('0.3.0', {
      'haproxy@1.6.0': {},
      'app@1.1.0': {},
      'postgresql@1.2.0': { backupRepository: { path: '/a' } },
    }),
    [],
  );
  t.same(stepsOf('0.3.0', { 'haproxy@1.6.0': { sites: [{ tls: 'a' }] }, 'app@1.1.0': { packages: ['a'] } }), [
    'body-size: haproxy',
    'package-services: app',
  ]);
  t.same(stepsOf('0.3.0', { 'haproxy@1.6.0': { tls: 'a', maxBodySize: '9m' } }), []);
  t.same(stepsOf('0.3.0', { 'app@1.1.0': { environment: { packages: 'a' } } }), []);
  t.same(stepsOf('0.3.0', { 'krakend@1.6.0': { '// note\n"auth"': 1 } }, { copies: ['mine'] }), [
    'json-comments: krakend',
    'copied-blueprint: mine',
  ]);
  t.end();
});

t.test('each way to serve HTTPS gets the step for uploads, also if one route has its own limit', (t) => {
  const routes = [{ path: '/upload', maxBodySize: '9m' }];
  for (const params of [{ tlsCertificate: { certificate: 'a' } }, { sites: [{ tls: 'a', routes }] }])
    t.same(stepsOf('0.3.0', { 'haproxy@1.6.0': params }), ['body-size: haproxy']);
  t.end();
});

t.test('the steps of a skipped release come too, and those that risk data first', (t) => {
  const services = { 'postgresql@1.1.0': {}, 'container@1.1.0': { image: 'a', volumes: {} } };
  t.same(stepsOf('0.2.0', services), [
    'old-logs!: postgresql',
    'host-updates: ',
    'health-port: postgresql',
    'no-backup: postgresql',
  ]);
  t.equal(stepsOf('0.2.0', services, { isFromFirstVersion: true })[0], 'old-container!: container');
  t.same(stepsOf('0.3.0', { 'nginx@1.5.0': {} }), ['old-logs!: nginx'], 'a blueprint from before');
  t.same(stepsOf('0.1.0', {}), ['skipped-release!: ']);
  t.end();
});
