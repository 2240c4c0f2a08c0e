import { type BalancerParams, healthHeaders, proxiedSites } from '@shoal/common';
import t from 'tap';
import { ProxiedRequests } from './rehearsed-paths.js';

const balancer: BalancerParams = {
  service: 'rest',
  backends: { shop: { service: 'shop' }, api: { service: 'api', hostHeader: 'api.internal' } },
  sites: [
    { hosts: ['old.example'], redirect: 'https://shop.example' },
    {
      hosts: ['*.shop.example', 'shop.example'],
      tls: '/shop.pem',
      backend: 'shop',
      routes: [{ path: '/api', split: { api: 100 }, rewrite: '/' }],
    },
  ],
};
const requests = (service: string, usualHost = '') =>
  new ProxiedRequests(proxiedSites(service, [balancer]), usualHost);
const secure = {
  'x-forwarded-host': 'shop.example',
  'x-forwarded-proto': 'https',
  'x-forwarded-port': '443',
};
const root = { host: '', path: '/' };

t.test('a service is asked with the names and headers of its virtual hosts', (t) => {
  t.has(requests('shop').ofService(root), { host: 'shop.example', headers: secure });
  t.has(requests('shop', 'eu.shop.example').ofService(root), { host: 'eu.shop.example' });
  t.has(requests('rest', 'any.example').ofService(root), {
    host: 'any.example',
    headers: { 'x-forwarded-proto': 'http' },
  });
  t.same(requests('alone').ofService(root), { ...root, headers: {}, publicPath: '', routes: [] });
  t.same(
    healthHeaders(proxiedSites('shop', [balancer, balancer])).map(({ host }) => host),
    ['shop.example', 'www.shop.example'],
  );
  t.end();
});

t.test('paths and the Host header are rewritten as by the load balancer', (t) => {
  const headers = { ...secure, 'x-forwarded-prefix': '/api' };
  const wanted = { host: 'api.internal', path: '/items', publicPath: '/api/items', headers };
  t.has(requests('api').ofClient({ host: 'shop.example', path: '/api/items' }), wanted);
  t.has(requests('api').ofService({ host: '', path: '/items' }), wanted);
  t.has(requests('api').routes(), [{ path: '/', publicPath: '/api/' }]);
  t.end();
});
