import type { Params } from '@shoal/common';
import { t } from 'tap';
import { balancers } from '../balancers.test.support.js';
import { problems, problemsOfSpec, site, web } from './checks.test.support.js';

const tls = '/etc/a.pem';
const outside = { servers: [{ address: '10.0.0.5:4180' }] };
const host = (rules: Params, ...routes: Params[]): Params => ({
  ...site({ backend: 'web', ...rules, routes: routes.map((route) => ({ backend: 'web', ...route })) }),
  backends: { web, other: outside, sso: outside },
});
const login = { backend: 'sso' };
const office = { allow: ['10.0.0.0/8'] };
const admin = { path: '/admin', ...office };

const refused: readonly (readonly [Params, string | RegExp])[] = [
  [host({ deny: [] }), /^sites\[0\].deny: .*at least 1/],
  [host({ allow: ['office'] }), 'an address or a network such as 10.0.0.0/8'],
  [
    host({ deny: ['10.0.0.0/8'] }, { allow: ['11.0.0.1', '10.1.0.0/16'] }),
    /^sites\[0\].routes\[0\].allow\[1\]: 10.1.0.0\/16 never gets in/,
  ],
  [host({ allow: ['2001:db8::1'], deny: ['2001:DB8::/32'] }), 'never gets in'],
  [host({ deny: ['::/0'] }), 'use 2000::/3'],
  [host(office, { public: true, ...office }), 'a public route has no access rules'],
  [host({ clientCertificates: ['*'] }), 'needs HTTPS'],
  [host({ tls, clientCertificates: ['*'] }), 'needs clientCa'],
  [host({ tls, tlsRedirect: false, login }), 'a login only works over HTTPS'],
  [host({ tls, login: { backend: 'wep' } }), /login.backend: unknown backend "wep"; did you mean "web"/],
  [host({ forwardAuth: { backend: 'portless' } }), 'To use that service, add it to backends'],
  [host({ tls, login, forwardAuth: login }), 'only one of login and forwardAuth'],
  [host({ tls, login }, { path: '/a', login: { backend: 'other' } }), 'one backend for logins'],
  [host({ tls, login }, { path: '/oauth2/x' }), 'never used, because the login takes /oauth2'],
  [{ ...site({ tls, login, redirect: '/a' }), backends: { sso: outside } }, 'never used, because a redirect'],
  [host({ tls, login: { ...login, groups: ['a,b'] } }), 'without a comma'],
  [host({ hsts: { days: 1 } }), 'needs HTTPS'],
  [host({ tls, hsts: { days: 365, preload: true } }), 'needs subdomains: true'],
  [host({ responseHeaders: { 'X-A': 'a\n' } }), 'without a line break'],
  [host({ requestHeaders: { 'X A': 'a' } }), "a header's name"],
  [host({ requestHeaders: { Host: 'a' } }), "use the backend's hostHeader"],
  [host({ requestHeaders: { 'X-A': 'a', 'x-a': 'b' } }), 'listed twice'],
  [host({ forwardAuth: { ...login, copyHeaders: ['Content-Length'] } }), 'needs this header as it is'],
  [host({ responseHeaders: { 'Set-Cookie': 'a=b' } }), 'only the backend can set'],
  [host({ responseHeaders: { Server: 'own' } }), 'can only be removed'],
  [host({ responseHeaders: { 'Access-Control-Allow-Origin': '*' } }), 'use the rule cors'],
  [host({ responseHeaders: { 'X-A': { secret: 'key' } } }), 'every client would see this secret'],
  [host({ cors: { origins: ['*'], credentials: true } }), 'list the origins'],
  [host({ cors: { origins: ['https://a.example/'] } }), 'without a path'],
  [host({}, { headers: { A: '1' }, maxBodySize: '1g' }), 'the limit goes by the path'],
  [
    host({}, { path: '/admin/docs' }, admin),
    /routes\[0\]: this route also leads to \/admin, without the access rules of routes\[1\]/,
  ],
  [host({}, { headers: { 'X-Canary': '1' } }, admin), /routes\[0\]: this route also leads to \/admin/],
  [host({}, admin, { path: '/all', rewrite: '/' }), /routes\[1\]: this route also leads to \/admin/],
  [host({}, admin, { path: '/users', rewrite: '/admin/users' }), /routes\[1\]: this route also leads/],
  [
    {
      backends: { web },
      sites: Array.from({ length: 76 }, (_none, number) => ({
        hosts: [`${number}.example`],
        backend: 'web',
        passwords: { ann: 'first' },
        routes: [{ path: '/a', backend: 'web' }],
      })),
    },
    /^sites: expected at most 150 .* found 152/,
  ],
];

const accepted: readonly Params[] = [
  host({ allow: ['10.0.0.0/8'], deny: ['10.1.0.0/16', '2000::/3'] }),
  host({}, { path: '/admin/docs', public: true }, { path: '/administrator' }, admin, { headers: { A: '1' } }),
  host({}, admin, { path: '/all', rewrite: '/', backend: 'other' }, { path: '/api', rewrite: '/v2' }),
  { ...host({ login, hsts: { days: 1 } }), trustedProxies: ['10.0.0.1'] },
  host({ requestHeaders: { allow: '[', Authorization: { secret: 'key' } } }, { path: '/oauth2' }),
];

for (const balancer of balancers) {
  t.test(`${balancer} names the line of a wrong rule`, async (t) => {
    const spec = (rule: string) => `cluster: test
services:
  lb:
    blueprint: ${balancer}
    nodes: all
    params:
      backends: { app: { servers: [{ address: "10.0.0.5:80" }] } }
      sites:
        - hosts: [a.example]
          routes:
            - { path: /a, backend: app }
            - path: /b
              backend: app
              ${rule}
`;
    for (const [rule, expected] of [
      ['allow: []', /^14:22 .*routes\[1\].allow: .*at least 1/],
      ['login: { backend: app }', /^14:22 .*routes\[1\].login: a login needs HTTPS; set tls/],
      ['requestHeaders: { X-A: "a\\r\\nX-B: b" }', /^14:38 .*X-A.*without a line break/],
      ['allow: [10.0.0.1]\n              deny: [10.0.0.0/24]', /^14:23 .*never gets in/],
    ] as const)
      t.match(await problemsOfSpec(spec(rule)), [expected]);
  });

  t.test(`${balancer} refuses each wrong rule with one message, and accepts the others`, async (t) => {
    for (const [params, message] of refused) {
      const found = await problems(balancer, params);
      t.match([found.length, ...found], [1, message], String(message));
    }
    for (const params of accepted) t.same(await problems(balancer, params), []);
  });
}

t.test('nginx-lb refuses extraConfig that would bypass access rules', async (t) => {
  const found = (rules: Params, extraConfig: string) => problems('nginx-lb', { ...host(rules), extraConfig });
  t.match(await found(office, 'location ^~ /own { return 204; }'), ['a location wins over routes']);
  t.match(await found(office, 'gzip on;satisfy any;'), ['"satisfy" could let requests pass']);
  t.same(await found({ compress: true }, 'location ^~ /own { return 204; }'), []);
});
