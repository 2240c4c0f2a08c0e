import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import {
  type Balancer,
  balancers,
  dataDirectory,
  loggedRequests,
  programs,
  serving,
} from '../balancers.test.support.js';
import { certificateFile, Edge, listen } from './edge.test.support.js';

const afterBody =
  (respond: RequestListener): RequestListener =>
  (request, response) =>
    request.resume().on('end', () => respond(request, response));

/** What the backends do, by the first part of the path. */
const behaviors: Readonly<Record<string, RequestListener>> = {
  answers: afterBody((_, response) => response.end('ok')),
  closes: afterBody(({ socket }) => socket.destroy()),
  resets: afterBody(({ socket }) => socket.resetAndDestroy()),
  interrupts: (request) => request.once('data', () => request.socket.destroy()),
  hangs: afterBody(() => {}),
  // The end of the connection marks the end of the answer.
  streams: afterBody(({ socket, headers }) => {
    const body = randomBytes(Number(headers['size']) / 2).toString('hex');
    socket.end(`HTTP/1.0 200 OK\r\nContent-Type: text/html\r\n\r\n${body}`);
  }),
};

/** A load balancer in front of two backends, and curl as its client. */
async function start(t: Test, balancer: Balancer, network: string) {
  const begun: string[] = [];
  const hosts = [`${network}.1`, `${network}.2`];
  const members = hosts.map((host, index) => serving(`web-${index}`, host));
  for (const host of hosts) {
    const server = createServer((request, response) => {
      const { url = '' } = request;
      begun.push(url);
      behaviors[url.split('/')[1] ?? '']?.(request, response);
    });
    await listen(t, server, host, 18400);
  }
  const edge = await Edge.start(t, balancer, `${network}.9`, members);
  const routes = [
    { path: '/hangs/briefly', readTimeout: '4500ms' },
    { path: '/hangs/shortly', readTimeout: '300ms' },
    { path: '/closes/compressed', compress: true },
    { path: '/streams/compressed', compress: true },
    { path: '/answers/limited', maxBodySize: '100k' },
  ].map((route) => ({ ...route, backend: 'shop' }));
  const tls = certificateFile(t, 'lb');
  await edge.apply({
    ...(balancer === 'nginx-lb' && { triesTimeout: '4s' }),
    tries: 2,
    maxFails: 0,
    maxBodySize: '3m',
    backends: { shop: { service: 'gateway', port: 18400 } },
    sites: [
      { hosts: [edge.address], backend: 'shop', routes, tls },
      { hosts: ['plain.example'], backend: 'shop', tls },
    ],
  });
  let count = 0;

  /** Sends a request on a connection that was used for both backends. Returns what each side has seen of it. */
  async function send(protocol: string, path: string, ...options: string[]) {
    const [origin, unique] = [`https://${edge.address}:8443`, `${path}/${count++}`];
    const common = ['-sk', '--noproxy', '*', protocol];
    const earlier = [...common, `${origin}/answers/[1-2]`, '--next'];
    const args = [...earlier, ...common, '-w', ' %{http_code} %{exitcode}', ...options, origin + unique];
    const output = await new Promise<string>((resolve) => execFile('curl', args, (_, text) => resolve(text)));
    const [, body = '', status, exit] = /okok(.*) (\d+) (\d+)$/s.exec(output) ?? [];
    const logged = () => loggedRequests(balancer, edge.host).filter((line) => line.path?.endsWith(unique));
    await until(`the log line of ${unique}`, () => logged().length > 0);
    return {
      got: exit === '0' ? Number(status) : `error ${exit}`,
      size: body.length,
      runs: begun.filter((url) => url === unique).length,
      logged: logged()
        .map((line) => line.status)
        .join(),
    };
  }
  return send;
}

function upload(t: Test, bytes: number): string[] {
  const path = join(dataDirectory(t), 'body');
  writeFileSync(path, Buffer.alloc(bytes));
  return ['--data-binary', `@${path}`];
}

for (const [index, balancer] of balancers.entries()) {
  t.test(balancer, { skip: needs(...programs[balancer], 'curl') }, async (t) => {
    const sendBy = await start(t, balancer, `127.41.${181 + index}`);
    const [small, large, oversized] = [['-d', 'order'], upload(t, 2e6), upload(t, 8e6)];
    const [unasked, chunked] = [
      ['-H', 'Expect:'],
      ['-H', 'Transfer-Encoding: chunked'],
    ];
    const bodies = {
      empty: ['-X', 'POST'],
      small,
      announced: [...small, '-H', 'Expect: 100-continue'],
      large,
      chunked: [...small, ...chunked],
      PATCH: [...small, '-X', 'PATCH'],
    };
    const once = (status: number) => ({ got: status, runs: 1, logged: String(status) });

    for (const protocol of ['--http1.1', '--http2']) {
      const send = sendBy.bind(undefined, protocol);

      t.test(`${protocol}: a write runs once, and its failure is reported and logged`, async (t) => {
        for (const [name, body] of Object.entries(bodies)) {
          t.hasStrict(await send('/answers', ...body), once(200), name);
          for (const path of ['/closes', '/resets', '/closes/compressed'])
            t.hasStrict(await send(path, ...body), once(502), `${name} ${path}`);
        }
        const interrupted = await send('/interrupts', ...large, '--limit-rate', '2m');
        t.hasStrict(interrupted, { runs: 1, logged: '502' }, 'in the middle of its body');
      });

      t.test(`${protocol}: the failure of a last attempt is reported and logged`, async (t) => {
        for (const options of [[], [...small, '-X', 'PUT']]) {
          const result = await send('/closes', ...options);
          t.hasStrict(result, { got: 502, logged: '502' });
          t.ok(result.runs >= 2, 'it was retried');
        }
      });

      t.test(`${protocol}: a request that a backend still works on isn't repeated`, async (t) => {
        const all = await Promise.all([[], small, large].map((body) => send('/hangs/briefly', ...body)));
        t.hasStrict(all, [once(504), once(504), once(504)]);
      });

      t.test(`${protocol}: after a very short timeout, only a GET is repeated`, async (t) => {
        const all = await Promise.all([[], small, large].map((body) => send('/hangs/shortly', ...body)));
        t.hasStrict(all, [{ ...once(504), runs: 2 }, once(504), once(504)]);
      });

      t.test(`${protocol}: a client that leaves is no failure of the backend`, async (t) => {
        const leaving = [small, bodies.chunked].map((body) => send('/hangs', ...body, '-m', '2'));
        t.hasStrict(await Promise.all(leaving), [{ logged: '499' }, { logged: '499' }]);
      });

      t.test(`${protocol}: an answer that ends with its connection arrives whole`, async (t) => {
        for (const path of ['/streams', '/streams/compressed'])
          for (const size of [2, 16_000, 30_000, 31_500, 33_000, 500_000])
            t.hasStrict(await send(path, ...small, '--compressed', '-H', `Size: ${size}`), {
              ...once(200),
              size,
            });
      });

      t.test(`${protocol}: an oversized upload gets a 413`, async (t) => {
        const refused = { got: 413, runs: 0, logged: '413' };
        for (const options of [[], unasked]) {
          t.hasStrict(await send('/answers', ...oversized, ...options, '-H', 'Host: plain.example'), refused);
          t.hasStrict(await send('/answers/limited', ...large, ...options), refused, "by a route's limit");
        }
        t.hasStrict(await send('/answers/limited', ...upload(t, 102_401)), refused, 'by one byte');
        t.hasStrict(await send('/answers/limited', ...upload(t, 102_400)), once(200));
      });
    }
  });
}
