import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect, type TLSSocket } from 'node:tls';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { balancers, programs } from '../balancers.test.support.js';
import { application, Edge, exchange } from './edge.test.support.js';

// The cluster's certificates on both load balancers, with the real programs.

const serialOf = ({ chain }: { chain: string }): string => new X509Certificate(chain).serialNumber;

for (const [index, balancer] of balancers.entries()) {
  t.test(balancer, { skip: needs(...programs[balancer]) }, async (t) => {
    const network = `127.54.${index}`;
    const edge = await Edge.start(t, balancer, `${network}.9`);
    const { supply } = edge.host;
    const shop = await supply.certificate('shop', ['shop.example']);
    const rest = await supply.certificate('shop.pem', ['*.other.example']);
    const inner = await supply.certificate('inner', ['app.internal']);
    await application(t, 'app', [`${network}.1`, 18400]);
    const own = { cert: inner.chain, key: inner.key, ca: inner.ca, requestCert: true };
    await application(t, 'secure', [`${network}.1`, 18443], own);
    const tls = { serverName: 'app.internal', ca: 'cluster', clientCertificate: { certificate: 'inner' } };
    const params = {
      tlsCertificate: { certificate: 'shop.pem' },
      backends: {
        app: { servers: [{ address: `${network}.1:18400` }] },
        secure: { servers: [{ address: `${network}.1:18443` }], tls },
      },
      sites: [
        { hosts: ['shop.example'], tls: { certificate: 'shop' }, backend: 'app' },
        { hosts: ['other.example'], backend: 'secure' },
      ],
      tcp: [{ listenPort: 5000, tls: { certificate: 'shop' }, backend: 'app' }],
    };
    await edge.apply(params);
    const open = async (servername: string, port = 8443): Promise<TLSSocket> => {
      const socket = connect({ host: edge.address, port, servername, ca: shop.ca });
      await once(socket, 'secureConnect');
      return socket;
    };
    const served = async (): Promise<string[]> => {
      const sockets = [
        await open('shop.example'),
        await open('shop.example', 5000),
        await open('x.other.example'),
      ];
      const serials = sockets.map((socket) => socket.getPeerCertificate().serialNumber);
      for (const socket of sockets) socket.destroy();
      return serials;
    };
    const serves = async (...pairs: { chain: string }[]): Promise<void> => {
      await until('the new versions', async () => (await served()).join() === pairs.map(serialOf).join());
      await edge.host.settled();
    };
    t.same(await served(), [shop, shop, rest].map(serialOf));
    t.equal(
      (await edge.received('https://other.example/')).by,
      'secure',
      'TLS to a backend, in both directions',
    );

    await t.test('a new version reaches every port that uses it', async (t) => {
      const request = 'GET / HTTP/1.1\r\nHost: shop.example\r\n\r\n';
      const [idle, stream] = [await open('shop.example'), await open('shop.example', 5000)];
      const [newShop, newRest] = [
        await supply.certificate('shop', shop.hosts),
        await supply.certificate('shop.pem', rest.hosts),
      ];
      await serves(newShop, newShop, newRest);
      t.match(await exchange(stream, request, /\}/), /^HTTP\/1.1 200/, 'TCP connections stay open');
      if (balancer === 'haproxy') {
        const answer = await exchange(idle, request, /\}/);
        t.match(answer, /^HTTP\/1.1 200/);
        t.notMatch(answer, /^connection: close/im, 'haproxy did not reload');
      }
      idle.destroy();

      edge.host.events.length = 0;
      await supply.certificate('shop', shop.hosts, { key: rest.key });
      await until('the refusal', () => edge.host.kinds().some((kind) => kind.endsWith(':failed')));
      await edge.apply({ ...params, tries: 2 });
      t.same(await served(), [newShop, newShop, newRest].map(serialOf), 'a refused one changes nothing');
    });

    await t.test('ACME challenges are answered for the ordered names only', async (t) => {
      const challenge = '/.well-known/acme-challenge/';
      supply.acme({ thumbprint: 'th-umb_print', hosts: ['default', 'new.example', 'shop.example'] });
      await until(
        'the answer',
        async () => (await edge.ask(`http://new.example${challenge}a`)).status === 200,
      );
      await edge.host.settled();
      t.match(await edge.ask(`http://Shop.example:8080${challenge}to-k_en`), {
        status: 200,
        headers: { 'content-type': 'text/plain' },
        body: /^to-k_en\.th-umb_print$/,
      });
      t.match(await edge.ask(`http://shop.example${challenge}%3Cb%3E`), { status: 308 });
      t.equal((await edge.received(`https://other.example${challenge}token`)).by, 'secure');
    });
  });
}
