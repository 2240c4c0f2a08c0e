import { type EventEmitter, once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { connect } from 'node:http2';
import { get } from 'node:https';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { noRedactor } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { encodeLines } from '../../observe/blocks/encode-lines.js';
import { member, startHost } from '../testing/harness.test.support.js';
import {
  accessLog,
  balancers,
  certificate,
  dataDirectory,
  fewer,
  loggedRequests,
  manifest,
  programs,
  serving,
} from './balancers.test.support.js';

/** More than a load balancer buffers before it begins its answer. */
const part = 'a'.repeat(100_000);
const begin = (response: ServerResponse, type = 'text/html') =>
  response.writeHead(200, { 'content-type': type, 'content-length': 2 * part.length });
/** By path: how the backend answers, and what the log should show. */
const cases: Readonly<Record<string, readonly [(response: ServerResponse) => unknown, string | undefined]>> =
  {
    '/page': [(response) => begin(response).end(part + part), 'html'],
    '/data': [(response) => begin(response, 'application/json').end(part + part), 'json'],
    '/empty': [(response) => response.end(), 'empty'],
    '/cut': [(response) => begin(response).write(part, () => response.socket?.end()), 'truncated'],
    '/left/silent': [() => {}, 'abandoned'],
    '/left/stalled': [(response) => begin(response).write(part), 'abandoned'],
    '/left/events': [(response) => begin(response, 'text/event-stream').write(part), undefined],
  };

for (const [index, balancer] of balancers.entries()) {
  t.test(
    `the log of ${balancer} shows what clients got`,
    { skip: needs(...programs[balancer]) },
    async (t) => {
      const [behind, own] = [`127.41.${171 + index}.1`, `127.41.${171 + index}.9`];
      const backend = createServer(({ url = '' }, response) =>
        cases[url.replace(/\?.*/, '')]?.[0](response),
      ).listen(18400, behind);
      await once(backend, 'listening');
      t.teardown(() => backend.close().closeAllConnections());
      const members = [member('lb', own), serving('a', behind)];
      const host = await startHost(t, { dataDir: dataDirectory(t), address: own, members });
      const tlsCertificate = join(dataDirectory(t), 'lb.pem');
      writeFileSync(tlsCertificate, Object.values(certificate(t)).join(''));
      const listen = { listenOn: 'node', listenPort: 8080, tlsPort: 8443, tlsCertificate };
      await host.converge(manifest(balancer, 1, { ...listen, ...fewer[balancer] }));
      const origin = `https://${own}:8443`;
      const send = (path: string, signal: AbortSignal): EventEmitter => {
        if (path.endsWith('?http1'))
          return get(origin + path, { signal, rejectUnauthorized: false }, (response) => response.resume());
        // Like a browser, it cancels a stream and keeps the connection.
        const session = connect(origin, { rejectUnauthorized: false }).on('error', () => {});
        t.teardown(() => session.destroy());
        return session.request({ ':path': path }, { signal }).resume();
      };
      const requests = Object.entries(cases).flatMap(([path, [, body]]) =>
        ['http1', 'http2'].map((protocol) => ({ path: `${path}?${protocol}`, body })),
      );
      for (const { path, body } of requests) {
        const client = new AbortController();
        const request = send(path, client.signal).on('error', () => {});
        if (path.startsWith('/left/')) {
          await (path.startsWith('/left/silent') ? once(backend, 'request') : once(request, 'response'));
          // The client's timeout.
          await pause(600);
          client.abort();
        }
        const logged = () => loggedRequests(balancer, host).find((one) => one.path === path);
        await until('its log line', () => logged() !== undefined);
        t.strictSame([logged()?.backend, logged()?.body], [`${behind}:18400`, body], path);
      }
      for (const [index, agent] of [
        'Mozilla/5.0 (X11; Linux)',
        'a","status":"500',
        'a\\',
        'a\tb',
        'Bücher',
      ].entries()) {
        const headers = { 'user-agent': Buffer.from(agent).toString('latin1') };
        get(`${origin}/empty?agent${index}`, { headers, rejectUnauthorized: false }, (response) =>
          response.resume(),
        );
        const line = () => accessLog(balancer, host).find((one) => one.includes(`?agent${index}`));
        await until('its log line', () => line() !== undefined);
        t.equal(JSON.parse(line() ?? '').userAgent, agent);
      }
      const headers = { referer: 'https://shop.example/callback?code=private/1&page=2' };
      get(`${origin}/empty?token=private/2&q=shoes`, { headers, rejectUnauthorized: false }, (response) =>
        response.resume(),
      );
      const line = () => accessLog(balancer, host).find((one) => one.includes('q=shoes'));
      await until('its log line', () => line() !== undefined);
      const [sent] = encodeLines([{ text: line() ?? '' }], { v: 'lb', s: 'access' }, noRedactor, 0);
      t.has(JSON.parse(sent && 'l' in sent.payload ? sent.payload.l : ''), {
        path: '/empty?token=[hidden]&q=shoes',
        referer: 'https://shop.example/callback?code=[hidden]&page=2',
      });
    },
  );
}
