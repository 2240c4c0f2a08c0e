import assert from 'node:assert/strict';
import type { Params } from '@shoal/common';
import t from 'tap';
import { type ClusterFacts, clusterSteps, skippedRelease } from './cluster-steps.js';

/** `services`: by `blueprint@version`. Returns each step as `name: services`, with `!` if it stops. */
function stepsOf(services: Record<string, Params>, more: Partial<ClusterFacts> = {}): string[] {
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
  const facts = {
    spec,
    builtin,
    missingDefaults: [],
    hasPrivateAddresses: false,
    needsTunnel: false,
    hasJoinToken: false,
    hasAlertReceivers: false,
    orphanedTokens: [],
    withPlainSecrets: [],
    stopped: [],
    drifted: [],
    ...more,
  };
  // Every cluster with a service gets the step about closed ports.
  const steps = clusterSteps(facts);
  const others = steps.filter(({ name }) => name !== 'closed-ports');
  assert.equal(steps.length - others.length, Math.min(1, Object.keys(facts.spec.services).length));
  return others.map(({ name, services, stops }) => `${name}${stops ? '!' : ''}: ${services}`);
}

t.test('a cluster is told about the tunnel, unless its spec has decided', async (t) => {
  t.same(stepsOf({}, { needsTunnel: true }), ['tunnel: ']);
  t.same(stepsOf({}, { needsTunnel: true, spec: { services: {}, network: { encryption: 'none' } } }), []);
});

t.test('a cluster only gets the steps that concern it', (t) => {
  t.same(
    stepsOf({
      'haproxy@1.8.0': {},
      'nginx@1.7.0': { body: 'Hello' },
      'app@1.1.0': {},
      'postgresql@1.2.0': { backupRepository: { path: '/a' } },
    }),
    [],
  );
  t.same(stepsOf({ 'haproxy@1.6.0': { sites: [{ tls: 'a' }] }, 'app@1.1.0': { packages: ['a'] } }), [
    'body-size: haproxy',
    'package-services: app',
    'chunked-body-size: haproxy',
    'health-path: haproxy',
  ]);
  t.same(stepsOf({ 'haproxy@1.6.0': { tls: 'a', maxBodySize: '9m' } }), ['health-path: haproxy']);
  t.same(stepsOf({ 'nginx@1.7.0': { root: '/srv', trustedProxies: ['10.0.0.1'] } }), [
    'user-headers: nginx',
    'dotfiles: nginx',
  ]);
  t.same(stepsOf({ 'app@1.1.0': { environment: { packages: 'a' } } }), []);
  t.end();
});

t.test('each way to serve HTTPS gets the step for uploads, also if one route has its own limit', (t) => {
  const routes = [{ path: '/upload', maxBodySize: '9m' }];
  for (const params of [{ tlsCertificate: { certificate: 'a' } }, { sites: [{ tls: 'a', routes }] }])
    t.equal(stepsOf({ 'haproxy@1.6.0': params })[0], 'body-size: haproxy');
  t.end();
});

t.test('new limits and cookies get a step', (t) => {
  const sites = [{ split: { a: 90, b: 10 } }];
  t.same(stepsOf({ 'haproxy@1.7.0': { sites }, 'app@1.2.0': { phpRoot: '.' } }), [
    'php-sessions: app',
    'chunked-body-size: haproxy',
    'split-cookie: haproxy',
    'health-path: haproxy',
  ]);
  t.end();
});

t.test('whatever stops answering /healthz by itself gets a step', (t) => {
  t.same(stepsOf({ 'nginx-lb@1.7.0': {}, 'nginx@1.7.0': { upstreams: ['a:1'] } }), [
    'health-path: nginx-lb',
    'gateway-health-path: nginx',
  ]);
  t.same(stepsOf({ 'nginx-lb@1.7.0': { healthPath: '/up' } }), ['dns-probe: nginx-lb']);
  t.end();
});

t.test('a cluster that hosts can still join is told to update their packages', (t) => {
  t.same(stepsOf({}, { hasJoinToken: true }), ['new-hosts: ']);
  t.end();
});

t.test('a cluster with receivers of alerts is told that they get more', (t) => {
  t.same(stepsOf({}, { hasAlertReceivers: true }), ['more-alerts: ']);
  t.end();
});

t.test('steps that risk data come first', (t) => {
  const missingDefaults = [{ name: 'apply.unconfirmed', effect: '' }];
  t.same(stepsOf({ 'nginx@1.5.0': {} }, { missingDefaults }), ['old-logs!: nginx', 'apply.unconfirmed: ']);
  t.end();
});

t.test('only the defaults that change something in a cluster are listed', (t) => {
  const apply =
    'keepBlueprints unconfirmed changedAnswers brokenAnswers brokenCallers restoreApplications parallelRollouts';
  const names = [...apply.split(' ').map((key) => `apply.${key}`), 'network.privateAddresses'];
  const missingDefaults = names.map((name) => ({ name, effect: '' }));
  const listed = (services: Record<string, Params>, more: Partial<ClusterFacts> = {}): string =>
    stepsOf(services, { missingDefaults, ...more })
      .map((step) => step.replaceAll(/^\w+\.|: $/g, ''))
      .join(' ');
  t.equal(listed({}), '');
  t.equal(listed({ 'redis@1.3.0': {} }), 'keepBlueprints unconfirmed');
  t.equal(listed({ 'nginx@1.7.0': {} }), 'keepBlueprints unconfirmed changedAnswers brokenAnswers');
  t.equal(listed({ 'haproxy@1.8.0': {}, 'app@1.3.0': {} }), apply);
  t.equal(listed({}, { hasPrivateAddresses: true }), 'privateAddresses');
  const spec = { services: {}, network: { privateAddresses: false } };
  t.equal(listed({}, { hasPrivateAddresses: true, spec }), '', 'the spec has decided');
  t.end();
});

t.test('those who have drift are told when it is repaired', async (t) => {
  t.same(stepsOf({}, { drifted: ['shop'] }), ['drifted-services: shop']);
});

t.test('those who have a migration are told that going back asks', async (t) => {
  const tasks = { migrate: { command: ['./migrate'], beforeRollout: true } };
  const spec = { services: { shop: { blueprint: 'app', nodes: 'all', tasks } as const } };
  t.same(stepsOf({}, { spec }), ['past-migrations: shop']);
});

t.test('those who have stopped a service are told that a release to it is no success', async (t) => {
  t.same(stepsOf({}, { stopped: ['shop'] }), ['stopped-services: shop']);
});

t.test('an older controller is told which release to go through', (t) => {
  t.match(skippedRelease('0.3.0'), { stops: true, text: /runs version 0.3.0.* Upgrade to 0.4.0 first/ });
  t.equal(skippedRelease('0.4.0'), undefined);
  t.end();
});

t.test('the API tokens of former admins are named, and the services with plain passwords', async (t) => {
  t.same(stepsOf({}, { orphanedTokens: ['ci'] }), ['suspended-tokens: ']);
  t.same(stepsOf({}, { withPlainSecrets: ['db'] }), ['plain-secrets: db']);
});
