import { seededRandom } from '@shoal/gossip/sim';
import { t } from 'tap';
import { compileRoutes } from '../routing/routes.js';
import { routeFor, type SiteRoute, type VirtualHost } from '../routing/sites.js';
import { isOtherSpelling } from '../routing/spellings.js';
import { haproxyModel } from './haproxy.js';

const modelOf = (site: VirtualHost) => haproxyModel({ retryOnTimeout: false, sites: [site] });

/** Like HAProxy's `map_beg`. */
function longestPrefix(site: VirtualHost): (key: string) => string | undefined {
  const entries = (modelOf(site).sites[0]?.map ?? []).map((line) => line.split(' '));
  entries.sort(([one = ''], [other = '']) => other.length - one.length);
  return (key) => entries.find(([start = '']) => key.startsWith(start))?.[1];
}

t.test('more routes with the same kinds of rules need no more lines', (t) => {
  const blocksFor = (count: number) => {
    const routes = Array.from({ length: count }, (_, n) => ({
      ...{ path: `/app${n}`, backend: 'app', rewrite: `/v${n}/`, allow: [`10.${n}.0.0/16`] },
      ...{ requestHeaders: { 'X-Team': `${n}` }, responseHeaders: { 'X-Route': `${n}` } },
      ...{ cors: { origins: [`https://${n}.example`] }, login: { backend: 'sso', groups: [`${n}`] } },
      ...{ readTimeout: `${n + 1}m`, maxBodySize: `${n + 1}k`, clientCertificates: [`robot${n}`] },
    }));
    const model = modelOf({ hosts: ['a.example'], routes });
    return 'blocks' in model ? model.blocks : [];
  };
  t.ok(blocksFor(1).length > 5);
  t.strictSame(blocksFor(100), blocksFor(1));
  t.end();
});

t.test('a list of networks has its first and last addresses, and not their neighbors', (t) => {
  const allow = ['10.1.2.3/13', '192.0.2.7', '2001:db8:4000::/34'];
  const find = longestPrefix({ hosts: ['a.example'], backend: 'app', allow });
  const four = (hex: string) => `${'0'.repeat(20)}FFFF${hex}`;
  const listed = (addresses: string[]) => addresses.map((address) => find(`=0:${address}`)).join();
  t.equal(listed(['09FFFFFF', '0A000000', '0A07FFFF', '0A080000'].map(four)), 'no,yes,yes,no');
  t.equal(listed(['C0000206', 'C0000207', 'C0000208'].map(four)), 'no,yes,no');
  t.equal(listed(['20010DB83FFF', '20010DB84000', '20010DB87FFF', '20010DB88000']), 'no,yes,yes,no');
  t.equal(find('=0:0A000000'), 'no', 'IPv6 that begins like such a network');
  t.end();
});

t.test('the patterns for other spellings are skipped for no path that they refuse', (t) => {
  const random = seededRandom(91);
  const pick = <T>(all: readonly T[]): T => all[Math.floor(random() * all.length)] as T;
  const pathOf = () =>
    Array.from({ length: pick([1, 1, 2, 3]) }, () => `/${pick(['a', 'A', 'b', 'ab'])}`).join('');
  const missed: string[] = [];
  const seen = { refused: 0, skipped: 0 };
  for (let round = 0; round < 400; round += 1) {
    const routes = Array.from({ length: 3 }, (): SiteRoute => {
      const match = pick([{}, {}, { exact: true }, { headers: { 'X-A': '1' } }]);
      const path = pathOf() + (match.exact ? pick(['', '/']) : '');
      return { path, backend: 'app', ...match, ...pick([{ allow: ['::1'] }, { public: true }]) };
    }).sort((one, other) => (other.path?.length ?? 0) - (one.path?.length ?? 0));
    const site = { hosts: ['a.example'], backend: 'app', deny: ['::2'], routes };
    const [find, compiled] = [longestPrefix(site), compileRoutes(site)];
    for (let request = 0; request < 30; request += 1) {
      const sent = pathOf() + pick(['', '/']);
      const route = routeFor(compiled, sent, new Map());
      const own = `route.0.${route ? compiled.indexOf(route) : -1}`;
      const isSkipped = (find(`~:0${sent.toLowerCase()}/?`) ?? own) === own;
      const isRefused = routes.some((route) => isOtherSpelling(sent, route));
      if (isSkipped && isRefused) missed.push(`${sent} in ${JSON.stringify(routes)}`);
      seen.refused += Number(isRefused);
      seen.skipped += Number(isSkipped);
    }
  }
  t.strictSame(missed.slice(0, 3), []);
  t.ok(seen.refused > 1000 && seen.skipped > 5000, JSON.stringify(seen));
  t.end();
});

t.test('the model of a split only has a cookie if the blueprint can set one', (t) => {
  const sites = [{ hosts: ['a.example'], split: { a: 90, b: 10 } }];
  t.match(JSON.stringify(haproxyModel({ retryOnTimeout: false, sites, splitCookie: 'a' })), 'byCookie');
  t.notMatch(JSON.stringify(haproxyModel({ retryOnTimeout: false, sites })), 'byCookie');
  t.end();
});
