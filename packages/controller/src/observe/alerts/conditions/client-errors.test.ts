import type { TrafficView } from '@shoal/common';
import t from 'tap';
import { figures } from '../facts.test.support.js';
import { clientErrors } from './client-errors.js';

/** 2xx, 4xx, and those of the 4xx that the license refused, in a step of ten seconds. Null: 100 of unknown class. */
type Step = readonly [good: number, bad: number, refused?: number] | null;

/** Each route has a minute of its first step, then 20 seconds of its second one. */
function viewOf(routes: Readonly<Record<string, readonly [Step, Step]>>): TrafficView {
  const groups = Object.entries(routes).map(([name, [before, now]]) => ({
    name,
    total: figures(0),
    points: [...Array<Step>(6).fill(before), now, now].map((step, index) => {
      const at = index * 10_000;
      if (step === null) return { at, ...figures(100) };
      const [good, bad, refused = 0] = step;
      return { at, ...figures(good + bad), refused, statuses: { '2xx': good, '3xx': 0, '4xx': bad } };
    }),
  }));
  return { since: 0, until: 80_000, stepMs: 10_000, groups };
}

function texts(routes: Parameters<typeof viewOf>[0], usual?: number): string[] {
  const facts = { routes: new Map([['web', viewOf(routes)]]), recentOf: () => [], nodes: [] };
  return clientErrors(facts, { minRequests: 20 }, () => usual).map(({ text }) => text);
}

const good: Step = [100, 0];
const bad: Step = [0, 100];
const none: Step = [0, 0];

t.test('answers that move from 2xx to 4xx are reported', async (t) => {
  t.strictSame(texts({ '/': [good, bad] }), [
    'Service web: 100 % of requests get 4xx, on routes that answered with 2xx before',
  ]);
  t.match(texts({ '/': [good, bad], '/a': [good, bad], '/b': [good, good] }), [/ 67 % /]);
});

t.test('4xx that replace no 2xx are not', async (t) => {
  const fine: Readonly<Record<string, Parameters<typeof viewOf>[0]>> = {
    'a scanner': { '/': [good, good], other: [none, [0, 5000]] },
    'a scanner on a route that clients use': { '/{id}': [good, [100, 5000]] },
    'a scanner that comes as clients leave': { '/': [good, none], '/.env': [none, bad] },
    'clients leave, and a scanner stays': { other: [[100, 100], bad] },
    'a service that always answered 404': { '/': [bad, bad] },
    'one route of many': { '/': [good, bad], '/a': [good, good], '/b': [good, good] },
    'few requests': {
      '/': [
        [5, 0],
        [0, 5],
      ],
    },
    "the license's limit": { '/': [good, [0, 100, 100]] },
    'classes that were unknown before': { '/': [null, bad] },
  };
  for (const [what, routes] of Object.entries(fine)) t.strictSame(texts(routes), [], what);
});

t.test('the alert lasts until the 2xx are back, however long that takes', async (t) => {
  t.equal(texts({ '/': [bad, bad] }, 10).length, 1);
  t.strictSame(texts({ '/': [bad, good], other: [bad, [0, 5000]] }, 10), []);
});
