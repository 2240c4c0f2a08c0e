import t from 'tap';
import { condense } from './condense.js';
import type { EventDraft } from './event-draft.js';

const returned = (node: string): EventDraft => ({
  kind: 'node-returned',
  node,
  text: `${node} returned`,
  link: `/nodes/${node}`,
  together: (nodes) => `${nodes} nodes returned`,
});

t.test('a few similar events stay separate and in order', async (t) => {
  const login: EventDraft = { kind: 'login', by: 'ann', text: 'ann logged in' };
  t.same(
    condense([returned('a'), login, returned('b'), returned('c')]).map(({ text }) => text),
    ['a returned', 'ann logged in', 'b returned', 'c returned'],
  );
  t.same(condense([login]), [
    {
      kind: 'login',
      severity: 'info',
      node: null,
      service: null,
      by: 'ann',
      text: 'ann logged in',
      link: null,
    },
  ]);
  const parts = { what: 'web fails', more: '' };
  t.match(condense([{ kind: 'alert', text: 'web fails, since 2026-01-02 03:04 UTC', parts }]), [{ parts }]);
});

t.test('what happens on many nodes at once becomes one event that knows them', async (t) => {
  const names = Array.from({ length: 312 }, (_, index) => `gw-${index + 1}`);
  const unhealthy = (service: string): EventDraft[] =>
    names.slice(0, 5).map((node) => ({
      kind: 'service-unhealthy',
      severity: 'critical',
      node,
      service,
      text: `${service} on ${node} is unhealthy`,
      link: `/services/${service}`,
      together: (nodes) => `${service} is unhealthy on ${nodes} nodes`,
    }));
  const events = condense([...names.map(returned), ...unhealthy('web'), ...unhealthy('api')]);
  t.match(events, [
    { text: '312 nodes returned: gw-1, gw-2, gw-3 and 309 more', node: null, link: null },
    {
      text: /^web is unhealthy on 5 nodes: gw-1/,
      service: 'web',
      severity: 'critical',
      link: '/services/web',
    },
    { text: /^api is unhealthy on 5 nodes: gw-1/, service: 'api' },
  ]);
  t.same(events[0]?.nodes, names);
});

t.test('a flood of any kind becomes one event', async (t) => {
  const failed = (address: number): EventDraft => ({
    kind: 'login-failed',
    text: `A login from 10.0.0.${address} failed`,
  });
  const drafts = Array.from({ length: 20 }, (_, index) => failed(index));
  t.match(condense([...drafts, { ...failed(99), times: 980 }]), [
    { text: 'A login from 10.0.0.0 failed, and 999 more like it', node: null },
  ]);
  const [long] = condense([{ kind: 'alert', text: 'x'.repeat(100_000) }]);
  t.equal(long?.text.length, 500);
});
