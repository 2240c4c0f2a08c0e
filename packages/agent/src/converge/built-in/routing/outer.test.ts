import { createServer } from 'node:http';
import { needs } from '@shoal/common/testing/needs';
import { t } from 'tap';
import { ask } from '../../testing/backend.test.support.js';
import { balancers, programs } from '../balancers.test.support.js';
import { application, Edge, exchange, listen, type Received } from './edge.test.support.js';

// Both load balancers behind one that isn't Shoal's, with the real programs.

/** A header of PROXY protocol version 2 for a connection from 192.0.2.8. */
const binaryHeader = Buffer.from('0d0a0d0a000d0a515549540a2111000cc0000208c000020104d21f90', 'hex');

for (const [index, balancer] of balancers.entries()) {
  t.test(balancer, { skip: needs(...programs[balancer]) }, async (t) => {
    const network = `127.53.${index}`;
    await application(t, 'app', [`${network}.1`, 18400]);
    let state = 'ok';
    const agent = createServer((request, response) => {
      const status = request.url === '/health/lb' && state === 'ok' ? 200 : 503;
      response.writeHead(status, { 'Shoal-Health': state, Connection: 'close' }).end(`${state}\n`);
    });
    await listen(t, agent, `${network}.9`, 9899);
    const edge = await Edge.start(t, balancer, `${network}.9`);
    edge.host.health = { address: `${network}.9:9899`, isExposed: false, drainWaitMs: 0 };
    const params = {
      backends: { app: { servers: [{ address: `${network}.1:18400` }] } },
      sites: [{ hosts: ['app.example'], backend: 'app' }],
      trustedProxies: ['127.0.0.5'],
      readyPath: '/readyz',
      healthPort: 8081,
    };

    await t.test('only trusted proxies can name the client by PROXY protocol', async (t) => {
      await edge.apply({ ...params, proxyProtocol: true });
      const seen = async (from: string, header: string | Buffer) => {
        const socket = edge.connect(8080, from);
        socket.write(header);
        const request = 'GET / HTTP/1.0\r\nHost: app.example\r\nX-Forwarded-For: 203.0.113.1\r\n\r\n';
        const [json = '{}'] = /\{.*\}/.exec(await exchange(socket, request, /"body":""\}/)) ?? [];
        const { headers = {} } = JSON.parse(json) as Partial<Received>;
        return `${headers['x-real-ip']} ${headers['x-forwarded-for']}`;
      };
      const header = 'PROXY TCP4 192.0.2.7 192.0.2.1 1234 8080\r\n';
      t.equal(await seen('127.0.0.5', header), '192.0.2.7 192.0.2.7', "the client's own header is replaced");
      t.equal(await seen('127.0.0.5', binaryHeader), '192.0.2.8 192.0.2.8');
      t.notMatch(await seen('127.0.0.6', header), /192\.0\.2\.7|203\.0\.113\.1/);
      t.match(
        await ask(`http://${edge.address}:8081/healthz`),
        { status: 200 },
        'healthPort needs no header',
      );
      t.match(await ask(`http://${edge.address}:8081/`), { status: 404 }, 'and serves nothing else');
    });

    await t.test('readyPath answers 503 during a drain, and 200 without the agent', async (t) => {
      await edge.apply(params);
      const statuses = async (path: string) => {
        const replies = await Promise.all([
          edge.ask(`http://app.example${path}`),
          edge.ask(`http://unknown.example${path}`, { method: 'HEAD' }),
          ask(`http://${edge.address}:8081${path}`),
        ]);
        return replies.map(({ status }) => status);
      };
      t.same(await statuses('/readyz'), [200, 200, 200]);
      state = 'draining';
      t.same(await statuses('/readyz'), [503, 503, 503]);
      t.same(await statuses('/.shoal/health'), [200, 200, 200]);
      t.equal((await edge.received('http://app.example/')).by, 'app', 'requests are still served');
      await new Promise((resolve) => agent.close(resolve));
      t.same(await statuses('/readyz'), [200, 200, 200]);
      t.equal((await edge.ask('http://app.example/readyz')).body, 'ok\n');
    });
  });
}
