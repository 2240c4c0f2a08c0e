import t from 'tap';
import { balancerTimeouts } from './timeouts.js';

t.test('a service gets the longest readTimeout of the routes that lead to it', async (t) => {
  const params = {
    readTimeout: '30s',
    holdTimeout: '20s',
    service: 'web',
    backends: { a: { service: 'shop' }, b: { service: 'api', readTimeout: '5s' } },
    sites: [
      { hosts: ['a'], backend: 'a', routes: [{ path: '/export', backend: 'a', readTimeout: '2m' }] },
      { hosts: ['b'], backend: 'b' },
    ],
  };
  t.same(balancerTimeouts('web', params), { readMs: 30_000, holdMs: 20_000 });
  t.equal(balancerTimeouts('shop', params)?.readMs, 120_000);
  t.equal(balancerTimeouts('api', params)?.readMs, 5000);
  t.equal(balancerTimeouts('other', params), undefined);
});
