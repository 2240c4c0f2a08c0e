import t from 'tap';
import { Proxies } from './proxies.js';

t.test('the client is the nearest address that is not a trusted proxy', async (t) => {
  const proxies = new Proxies(['10.0.0.0/24', 'fd00::1'], () => 0);
  for (const [peer, forwardedFor, client] of [
    ['10.0.1.1', '192.0.2.1', '10.0.1.1'],
    ['10.0.0.1', undefined, '10.0.0.1'],
    ['::ffff:10.0.0.1', '::FFFF:192.0.2.1', '192.0.2.1'],
    ['10.0.0.1', '192.0.2.66, 192.0.2.1,10.0.0.2', '192.0.2.1'],
    ['10.0.0.1', '192.0.2.1:50123', '192.0.2.1'],
    ['fd00::1', '[2001:DB8::1]:443', '2001:db8::1'],
    ['10.0.0.1', 'fe80::1%any-text', 'fe80::1'],
    ['10.0.0.1', '192.0.2.66, unknown', '10.0.0.1'],
    ['10.0.0.1', '192.0.2.66,', '10.0.0.1'],
    ['', '192.0.2.1', ''],
  ] as const) {
    t.equal(proxies.clientOf({ peer, forwardedFor }), client, `${forwardedFor} from ${peer}`);
  }
});

t.test('a notice names the missing setting until it is fixed, or for a day', async (t) => {
  let now = 0;
  const proxies = new Proxies(['10.0.0.1'], () => now);
  const after = (peer: string, forwardedFor?: string) => {
    proxies.loggedInThrough({ peer, forwardedFor });
    return proxies
      .notices()
      .map(({ text }) => text)
      .join();
  };
  t.match(after('10.0.0.1'), /proxy_set_header.*option forwardfor"$/);
  t.equal(after('10.0.0.1', '192.0.2.1'), '');
  t.match(
    after('10.0.0.2', '192.0.2.1'),
    '10.0.0.2. If this is your proxy, add 10.0.0.2 to http.trustedProxies',
  );
  now += 86_400_000;
  t.same(proxies.notices(), []);
});
