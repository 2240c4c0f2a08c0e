import t from 'tap';
import { readControllerConfig } from '../../config.js';
import { chooseProxy } from './choose-proxy.js';

const url = 'http://proxy.example:3128';

t.test('with the setting, everything goes to the proxy except loopback and the listed hosts', async (t) => {
  const except = [
    'Corp.example',
    '*.sub.example',
    'logs.example:4318',
    '10.0.0.0/8',
    '192.0.2.7:443',
    'fd00::/8',
    '[2001:db8::1]',
  ];
  const { proxy } = await readControllerConfig({ config: { proxy: { url, except } } });
  const direct =
    'localhost 127.8.0.1 [::1] corp.example a.b.CORP.example. a.sub.example logs.example:4318 10.1.2.3 192.0.2.7 [fd00::1] [2001:db8::1]';
  const proxied =
    'notcorp.example corp.example.org sub.example logs.example 11.0.0.1 192.0.2.7:8443 10.example [fe00::1]';
  const hostsWith = (way: string) =>
    `${direct} ${proxied}`
      .split(' ')
      .filter((host) => chooseProxy(new URL(`https://${host}`), proxy, 'never') === way);
  t.equal(hostsWith('').join(' '), direct);
  t.equal(hostsWith(url).join(' '), proxied);
});

t.test('wrong settings are refused, without repeating a password', async (t) => {
  for (const [proxy, message] of [
    [
      { url: 'http://ann:hunter2@proxy.example' },
      /^proxy.url: expected no login in the address; use user and passwordFile$/,
    ],
    [{ url: 'proxy.example:3128' }, /expected an address such as/],
    [{ url: 'socks5://proxy.example' }, /expected an address such as/],
    [{ url: 'http://proxy.example/proxy.pac' }, /expected an address such as/],
    [{ url, user: 'ann' }, /both user and passwordFile/],
    [{ url, except: ['a.example,b.example'] }, /one domain, address or network in each entry/],
    [{ url, except: ['10.0.0.0/33'] }, /found "10.0.0.0\/33"/],
  ] as const) {
    await t.rejects(readControllerConfig({ config: { proxy } }), { message });
  }
});
