import { readFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import type { MemberView, Params } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import { type Balancer, balancers, programs, serving } from '../converge/built-in/balancers.test.support.js';
import { certificateFile, Edge, listen } from '../converge/built-in/routing/edge.test.support.js';
import { ReleaseRouter } from '../converge/release/release-router.js';
import { phaseTag, type ReleasePhase, versionTag } from '../membership/release-tags.js';
import { parseHaproxyServers } from '../observe/host/haproxy-servers.js';
import { answerRoute, asksForRoute } from './release-answers.js';

// Real load balancers ask the agent's router. The test plays the gossip.

t.setTimeout(600_000);
const shop = { service: 'shop', port: 18400 };
/** By `service`, `paths`, a backend, a route with a rewrite, a sticky backend, and one with TLS. */
const routeUrls = ['any', 'any/path', 'shop', 'shop/route', 'shop/sticky', 'shop/tls'].map(
  (route) => `http://${route}`,
);

/** A load balancer before `count` instances. Instance 1 has the version "new", and the others "old". */
async function scene(t: Test, balancer: Balancer, network: string, count: number, params: Params = {}) {
  const seen: string[] = [];
  const ca = certificateFile(t, 'inner');
  const pem = readFileSync(ca);
  const versionOf = (number: number): string => (number === 1 ? 'new' : 'old');
  const servers: Server[] = [];
  for (let number = 1; number <= count; number++) {
    const answer: RequestListener = async (request, response) => {
      const { method, url = '', headers } = request;
      seen.push(`${number} ${method} ${url}`);
      const body = `${versionOf(number)} ${url} ${await text(request)}`.trim();
      const has = new RegExp(`^(/[a-z]+)?/(${versionOf(number)}|both)[.]js|/$`).test(url);
      if (!['any', 'shop'].includes(headers.host ?? '')) response.writeHead(400);
      else if (method === 'HEAD' && url.startsWith('/get/')) response.writeHead(405);
      else if (!has) response.writeHead(url.startsWith('/spa/') ? 200 : 404, { 'content-type': 'text/html' });
      if (number === 1 && url.startsWith('/slow/')) await pause(120);
      response.end(body);
    };
    const [plain, secure] = [createServer(answer), createSecureServer({ key: pem, cert: pem }, answer)];
    await listen(t, plain, `${network}.${number}`, 18400);
    await listen(t, secure, `${network}.${number}`, 18443);
    servers.push(plain, secure);
  }
  const instance = (number: number, phase?: ReleasePhase, drain = ''): MemberView => {
    const member = serving(`n${number}`, `${network}.${number}`, 'shop:h', drain);
    const rev = versionOf(number);
    const own = {
      rev,
      ...versionTag(new Map([['shop', rev]])),
      ...(phase && phaseTag(new Map([['shop', phase]]), 1)),
    };
    return { ...member, tags: { ...member.tags, ...own } };
  };
  const edge = await Edge.start(t, balancer, `${network}.99`, [instance(1)]);
  const { host } = edge;
  const router = new ReleaseRouter({ members: () => host.members, inForce: () => host.converger.inForce() });
  const agent = { questions: 0, waiting: 0, isFrozen: false, server: createServer() };
  agent.server.on('request', async (request, response) => {
    agent.questions += 1;
    if (agent.isFrozen || !asksForRoute(request)) return;
    agent.waiting += 1;
    await answerRoute(router, request, response);
    agent.waiting -= 1;
  });
  await listen(t, agent.server, edge.address, 9899);
  const routes = [
    { path: '/route', backend: 'shop', rewrite: '/' },
    { path: '/sticky', backend: 'sticky', rewrite: '/' },
    { path: '/tls', backend: 'tls', rewrite: '/' },
    { path: '/closed', backend: 'shop', passwords: { ops: 'correct horse battery staple' } },
  ];
  await edge.apply({
    ...shop,
    adminPort: 8404,
    paths: [{ path: '/path', ...shop, rewrite: '/' }],
    backends: {
      shop,
      sticky: { ...shop, sticky: 'cookie' },
      tls: { ...shop, port: 18443, tls: { serverName: 'inner', ca } },
    },
    sites: [{ hosts: ['shop'], backend: 'shop', routes }],
    ...params,
  });
  /** Waits until the load balancer has followed, unless its configuration `stays`. */
  const gossip = async (members: readonly MemberView[], stays = false): Promise<void> => {
    const digest = () => host.converger.inForce().services[0]?.digest;
    const before = digest();
    host.members = [...host.members.slice(0, 1), ...members];
    router.update();
    host.converger.factsChanged();
    if (!stays) await until('the new configuration', () => digest() !== before);
    const failed = host.events.find(({ kind }) => kind === 'failed');
    if (failed) t.fail('the load balancer follows at the first attempt', { failed, output: host.output });
    router.update();
    // haproxy keeps answers for a moment, and nginx's old workers still accept connections.
    await pause(300);
  };
  /** The distinct answers to concurrent requests on all ways. */
  const answers = async (path: string, times = 1, options = {}): Promise<string[]> => {
    const urls = routeUrls.flatMap((route) => Array<string>(times).fill(route + path));
    const replies = await Promise.all(urls.map((url) => edge.ask(url, options)));
    return [...new Set(replies.map(({ status, body }) => `${status} ${body}`))].sort();
  };
  return { edge, router, agent, seen, servers, instance, gossip, answers };
}

for (const [index, balancer] of balancers.entries()) {
  const options = { skip: needs(...programs[balancer]), timeout: 200_000 };

  t.test(`${balancer} finds assets while two versions serve`, { ...options }, async (t) => {
    const { edge, agent, seen, instance, gossip, answers } = await scene(
      t,
      balancer,
      `127.53.${1 + index}`,
      20,
    );
    const old = Array.from({ length: 19 }, (_, at) => instance(at + 2));
    await gossip(old);
    t.same(
      [await answers('/old.js'), agent.questions],
      [['200 old /old.js'], 0],
      'one version needs no agent',
    );

    await gossip([instance(1), ...old]);
    await Promise.all([answers('/'), answers('/post.js', 1, { method: 'POST' })]);
    t.equal(agent.questions, 0, 'nor do pages and POSTs');
    t.equal(seen.filter((line) => line.includes('/post.js')).length, routeUrls.length, 'a POST is sent once');
    for (const folder of ['', '/spa', '/get'])
      for (const version of ['new', 'old']) {
        const path = `${folder}/${version}.js?v=%2F`;
        t.same(await answers(path, 10), [`200 ${version} ${path}`], path);
      }
    const first = await edge.ask('http://shop/sticky/');
    const headers = { cookie: String(first.headers['set-cookie']).replace(/;.*/, '') };
    for (const version of ['new', 'old']) {
      const reply = await edge.ask(`http://shop/sticky/${version}.js`, { headers });
      t.same(
        [reply.status, reply.headers['set-cookie']],
        [200, undefined],
        'a sticky client keeps its cookie',
      );
    }
    t.match(await edge.ask('http://shop/closed/new.js'), { status: 401 });
    t.match(await edge.ask('http://shop/closed/new.js', { auth: 'ops:correct horse battery staple' }), {
      status: 200,
    });
    t.match(await edge.ask('http://shop/scan.js'), { status: 404 });
    t.equal(
      seen.filter((line) => line.includes('/scan.js')).length,
      3,
      'a miss costs one request per version',
    );
    if (balancer === 'haproxy') {
      const page = await (await fetch(`http://${edge.address}:8404/servers;csv;no-maint`)).text();
      const others = Object.keys(parseHaproxyServers(page) ?? {}).filter(
        (name) => !name.startsWith('server.127.53.'),
      );
      t.same(others, [], 'only instances are reported as servers');
    }

    await gossip([instance(1), instance(2, 'draining', 'shop')]);
    t.same(await answers('/old.js', 5), ['200 old /old.js'], 'the last old instance serves its own assets');
    t.same(await answers('/both.js', 5), ['200 new /both.js'], 'and no others');
    t.match(await edge.ask('http://shop/slow/both.js'), { body: /^new/ }, 'even if it answers first');
    await gossip([instance(1), instance(2, undefined, 'shop')], true);
    seen.length = 0;
    t.same(await answers('/old.js'), ['404 new /old.js']);
    t.notMatch(seen.join('\n'), /^2 /m, "after an operator's drain, it isn't even asked");

    agent.isFrozen = true;
    t.same(await answers('/new.js'), ['200 new /new.js'], 'with a frozen agent');
    agent.questions = 0;
    await answers('/both.js', 5);
    t.ok(agent.questions <= 1, 'which later requests no longer wait for');
    agent.isFrozen = false;
    await gossip([instance(1), instance(2, 'draining', 'shop')], true);
    await edge.answers(200, 'http://shop/old.js');
    agent.server.close().closeAllConnections();
    t.same(await answers('/new.js'), ['200 new /new.js'], 'without the agent');
  });

  t.test(`${balancer} holds requests while the only instance restarts`, { ...options }, async (t) => {
    const short = { clientTimeout: '2s', readTimeout: '2s' };
    const { edge, router, agent, seen, instance, gossip, answers } = await scene(
      t,
      balancer,
      `127.53.${3 + index}`,
      1,
      short,
    );
    const waiting = (count: number) => until(`${count} held requests`, () => agent.waiting === count);
    await gossip([instance(1, 'finishing')]);
    t.equal(router.holdAnswers?.get('shop'), true, 'it confirms');
    const body = 'x'.repeat(200_000);
    const [pages, posts] = [answers('/', 5), answers('/', 1, { method: 'POST', body })];
    await waiting(6 * routeUrls.length);
    t.same(await answers('/new.js'), ['200 new /new.js'], 'the last pages get their assets');
    await gossip([instance(1, 'restarting')], true);
    const assets = answers('/new.js');
    const leaving = edge.connect(8080);
    leaving.write('POST /left/ HTTP/1.1\r\nHost: shop\r\nContent-Length: 0\r\n\r\n');
    await waiting(7 * routeUrls.length + 1);
    leaving.destroy();
    // HAProxy 2.6 would crash on the answer to a question that it has left open.
    await waiting(7 * routeUrls.length);
    // Longer than the other timeouts.
    await pause(2500);
    t.equal(seen.length, routeUrls.length, 'nothing else arrives');
    await gossip([instance(1, 'changing')]);
    t.same([await pages, await assets], [['200 new /'], ['200 new /new.js']]);
    t.ok(String(await posts) === `200 new / ${body}`, 'POSTs arrive whole');
    t.equal(
      seen.filter((line) => line.includes('POST')).length,
      routeUrls.length,
      'and once, unless their client has left',
    );
    const log = () =>
      balancer === 'haproxy'
        ? edge.host.output.join()
        : readFileSync(join(edge.host.dataDir, 'services/lb/access.log'), 'utf8');
    await until(
      'the log to mark them',
      () => (log().match(/"held":"\d/g) ?? []).length >= 7 * routeUrls.length,
    );

    await gossip([instance(1, 'restarting')]);
    const orphans = answers('/');
    await waiting(routeUrls.length);
    agent.server.close().closeAllConnections();
    t.same(await orphans, ['200 new /'], 'if the agent ends, they continue');
  });

  t.test(`${balancer} holds them only for holdTimeout`, { ...options }, async (t) => {
    const { servers, instance, gossip, answers } = await scene(t, balancer, `127.53.${5 + index}`, 1, {
      holdTimeout: '3s',
    });
    await gossip([instance(1, 'restarting')]);
    t.same(await answers('/'), ['200 new /'], 'then an instance that listens gets them');
    for (const server of servers) server.close().closeAllConnections();
    t.same(await answers('/'), ['503 the service is restarting\n']);
  });
}
