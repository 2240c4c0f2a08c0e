import t from 'tap';
import { figures } from '../facts.test.support.js';
import { failingRoutes } from './failing-routes.js';

/** The alerts for a route with these errors in its latest steps of ten seconds, and `usual` ones in each before. */
function texts(latest: readonly number[], { usual = 0, requests = 20, known = '' } = {}): string[] {
  const points = [...Array<number>(90 - latest.length).fill(usual), ...latest].map((errors, index) => ({
    ...figures(requests),
    at: index * 10_000,
    errors,
  }));
  const groups = [{ name: '/orders', total: figures(0), points }];
  const routesWithErrors = new Map([['lb', { since: 0, until: 900_000, stepMs: 10_000, groups }]]);
  const facts = { routesWithErrors, recentOf: () => [], nodes: [] };
  return failingRoutes(facts, { errorRate: 0.05, minRequests: 20 }, () => known).map(({ text }) => text);
}

t.test('a route that keeps failing is reported, also with little traffic', async (t) => {
  t.strictSame(texts([4, 4, 4]), ['Service lb: 20 % of requests for /orders fail']);
  t.match(texts(Array(10).fill(1), { requests: 2 }), [/ 50 % /]);
});

t.test('short, small, past and usual faults are not', async (t) => {
  t.strictSame(texts([20, 20]), []);
  t.strictSame(texts([4, 4, 4], { requests: 100 }), []);
  t.strictSame(texts([20, 20, 20, 0]), []);
  t.strictSame(texts([5, 4, 6], { usual: 4 }), []);
});

t.test('the alert lasts as long as the fault', async (t) => {
  t.equal(texts([], { usual: 4, known: '/orders' }).length, 1);
  t.strictSame(texts([0], { usual: 4, known: '/orders' }), []);
});
