import t from 'tap';
import type { Demand, Host, Placed } from '../model.js';
import { place } from '../place.js';
import { playHistories } from './play.js';

t.test('constraints hold, no move is needless, and reasons are true', async (t) => {
  const { figures, violations } = playHistories(1, 300);
  t.strictSame(violations, []);
  t.ok(figures.changes > 3000 && figures.short > 300, 'instances move, and nodes are scarce');
  t.strictSame(playHistories(7, 5), playHistories(7, 5), 'a seed plays the same each time');
});

const withDemands =
  (change: (demand: Demand) => Partial<Demand>): typeof place =>
  (hosts, demands) =>
    place(
      hosts,
      demands.map((demand) => ({ ...demand, ...change(demand) })),
    );
const withHosts =
  (change: (host: Host, index: number) => Partial<Host>): typeof place =>
  (hosts, demands) =>
    place(
      hosts.map((host, index) => ({ ...host, ...change(host, index) })),
      demands,
    );
const withResults =
  (change: (placed: Placed) => Partial<Placed>): typeof place =>
  (hosts, demands) =>
    place(hosts, demands).map((placed) => ({ ...placed, ...change(placed) }));

const faults: Readonly<Record<string, readonly [typeof place, RegExp]>> = {
  'ignores ports': [withDemands(() => ({ ports: () => [] })), /can't be on/],
  'ignores memory': [withDemands(() => ({ memoryBytes: 0 })), /can't be on/],
  'ignores nodes': [withDemands(() => ({ nodes: 'all' })), /can't be on/],
  'ignores sites': [withDemands(() => ({ spreadsOverSites: false })), /uneven/],
  'ignores health': [withDemands(() => ({ spare: new Set() })), /serves stops before/],
  'never replaces': [withDemands(() => ({ moveAfterMs: Number.POSITIVE_INFINITY })), /is missing, but/],
  'replaces at once': [withDemands(() => ({ moveAfterMs: 0 })), /needless move/],
  'always spreads': [withDemands(() => ({ spreadsOverSites: true })), /needless move/],
  'trusts a node at once': [withDemands(() => ({ settleMs: 0 })), /only just returned/],
  'ignores drains': [
    withHosts(({ state }) => (state === 'drained' ? { state: 'ready' } : {})),
    /can't be on/,
  ],
  'prefers by order': [withHosts(({ memoryBytes }, at) => ({ memoryBytes: memoryBytes + at })), /order of/],
  'hides stops': [withResults(() => ({ stops: [] })), /it lists/],
  'invents why it starts': [
    withResults(({ starts }) => ({ starts: starts.map(({ node }) => ({ node, by: 'memory' })) })),
    /false: start/,
  ],
  'invents why it stops': [
    withResults(({ stops }) => ({ stops: stops.map(({ node }) => ({ node, why: { kind: 'surplus' } })) })),
    /false: stop/,
  ],
  'invents refusals': [
    withResults(({ refusals }) => ({
      refusals: refusals.map(({ node }) => ({ node, why: { kind: 'drained' } })),
    })),
    /false: \w+: drained/,
  ],
};

t.test('every planted fault is found', async (t) => {
  for (const [fault, [faulty, verdict]] of Object.entries(faults)) {
    const isFoundBy = (seed: number): boolean =>
      verdict.test(playHistories(seed, 1, { place: faulty }).violations.join());
    t.ok(Array.from({ length: 500 }, (_, index) => index + 1).some(isFoundBy), fault);
  }
});
