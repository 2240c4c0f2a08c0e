import { createServer } from 'node:http';
import type { Params } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { t } from 'tap';
import { balancers, programs } from '../balancers.test.support.js';
import { Edge, listen } from './edge.test.support.js';

// A site that has served HTTP gets a certificate, and so begins to redirect to HTTPS.

for (const balancer of balancers) {
  t.test(balancer, { skip: needs(...programs[balancer]) }, async (t) => {
    const network = await ownNetwork('127.93');
    const edge = await Edge.start(t, balancer, `${network}.9`);
    await edge.host.supply.certificate('shop', ['shop.example']);
    let secureStatus = 200;
    const shop = createServer(({ headers }, response) => {
      const status = headers['x-forwarded-proto'] === 'https' ? secureStatus : 200;
      response.writeHead(status, { location: 'https://shop.example/' }).end('Hello.');
    });
    await listen(t, shop, `${network}.1`, 18400);
    const backends = { shop: { servers: [{ address: `${network}.1:18400` }] } };
    const site = { hosts: ['shop.example'], backend: 'shop' };
    const tls = { certificate: 'shop' };
    const secure = { backends, sites: [{ ...site, tls }] };
    let attempts = 0;
    const rehearse = async (params: Params, backendPorts: string[] = []) => {
      // A node doesn't try the same manifest again.
      const maxBodySize = `${++attempts}m`;
      await edge.apply({ backends, sites: [site], maxBodySize });
      const rehearsals = [{ service: 'lb', paths: [{ host: 'shop.example', path: '/' }], backendPorts }];
      await edge.apply({ ...params, maxBodySize }, { observeMs: 1, changedAnswers: 'stop', rehearsals });
    };

    for (const params of [secure, { backends, sites: [site], tlsCertificate: tls }]) {
      await t.resolves(rehearse(params), 'the page is served over HTTPS');
      t.match(await edge.ask('http://shop.example/'), { status: 308 });
    }

    for (secureStatus of [404, 301]) {
      const message = new RegExp(`at https:\\S+ was answered with ${secureStatus}, 200 before`);
      await t.rejects(rehearse(secure), { message }, 'over HTTPS, it is missing or redirects to itself');
    }

    secureStatus = 200;
    await t.rejects(
      rehearse(secure, ['http:8080']),
      { message: /at http:\S+ was answered with 308, 200 before/ },
      'a load balancer in front of it would keep using HTTP',
    );
  });
}
