import type { Scope } from '@shoal/common';
import t from 'tap';
import { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { scopedSources } from './scoped-sources.js';

type Sources = Parameters<typeof scopedSources>[0];

const layout = { siteOf: (node: string) => (node === 'b1' ? 'berlin' : 'paris'), runs: () => true };
const node = (code: string, name: string) => ({ code, subject: { kind: 'node', name }, nodes: [name] });
const service = (name: string, ...nodes: string[]) => ({ subject: { kind: 'service', name }, nodes });
const alerts = Object.entries({
  'b1 down': node('node-down', 'b1'),
  'p1 down': node('node-down', 'p1'),
  'b1 unhealthy': node('node-unhealthy', 'b1'),
  'web in berlin': service('web', 'b1'),
  'web at both sites': service('web', 'b1', 'p1'),
  'web as a whole': service('web'),
  'db in berlin': service('db', 'b1'),
}).map(([text, alert]) => ({ text, ...alert }));

function shownTo(scope: Scope): string[] {
  const sources = { alerts: { notices: (isShown: () => boolean) => alerts.filter(isShown) } };
  const scoped = scopedSources(
    sources as unknown as Sources,
    new ResolvedScope({ name: 'viewer', scope }, layout),
  );
  return scoped.alerts.notices().map(({ text }) => text);
}

t.test('a site sees no alert that was measured at another site', async (t) => {
  t.same(shownTo({ sites: ['berlin'] }), ['b1 down', 'b1 unhealthy', 'web in berlin', 'db in berlin']);
});

t.test('a service sees no alert that may name another service', async (t) => {
  t.same(shownTo({ services: ['web'] }), [
    'b1 down',
    'p1 down',
    'web in berlin',
    'web at both sites',
    'web as a whole',
  ]);
});
