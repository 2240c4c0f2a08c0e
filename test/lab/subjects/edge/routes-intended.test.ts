import { setTimeout as pause } from 'node:timers/promises';
import type { Params, RolloutView, Spec, StatusView } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { balancers, headerOf, serve, startRoutesDemo, statusOf } from './routes-demo.js';
import { targetOf } from './routes-oracle.js';

// Access rules and maintenance pages are added to both real balancers while clients send requests.

const network = await ownNetwork('127.146');
const office = `${network}.20`;
/** `/admin/users` is no route, and has one client, so only the traffic shows what happens to it. */
const pages = [
  'wiki.example/',
  'wiki.example/admin/users',
  'wiki.example/team',
  'shop.example/',
  'shop.example/admin/users',
];
const passwords = { ops: { secret: 'ops' } };

t.test(
  'intended changes pass under traffic, and faults beside them fail',
  { timeout: 900_000 },
  async (t) => {
    const server = (port: number, answer: Parameters<typeof serve>[3]) =>
      serve(t, `${network}.3`, port, answer);
    await server(9000, () => '200');
    await server(9001, (request) => (targetOf(request) === '/admin/users' ? '404' : '200'));
    await server(9002, (request) =>
      targetOf(request) === '/oauth2/start' ? '302\nLocation: /provider' : '401',
    );
    await server(9003, () => '500');
    const demo = await startRoutesDemo(t, network);
    await demo.setSecret('ops', 'a-password-for-tests');
    const at = (port: number): Params => ({ servers: [{ address: `${network}.3:${port}` }] });
    const specWith = (routes: readonly Params[], shop = 'shop'): Spec => ({
      ...demo.spec({
        backends: {
          app: { service: 'app', port: 9000 },
          shop: at(9000),
          faulty: at(9001),
          sso: at(9002),
          broken: at(9003),
        },
        sites: [
          {
            hosts: ['wiki.example'],
            tls: demo.pem.server,
            backend: 'app',
            ...(routes.length > 0 && { routes }),
          },
          { hosts: ['shop.example'], tls: demo.pem.server, backend: shop },
        ],
      }),
      rollout: { watch: '15s' },
    });
    const get = (balancer: (typeof balancers)[number], page: string, client = `${network}.22`) => {
      const [host = ''] = page.split('/');
      return demo.send(balancer, {
        method: 'GET',
        target: page.slice(host.length),
        headers: { host },
        client,
        serverName: host,
      });
    };
    const statuses = (page: string, client?: string) =>
      Promise.all(balancers.map(async (balancer) => statusOf(await get(balancer, page, client))));
    const ask = async <T>(...args: string[]): Promise<T> =>
      JSON.parse((await demo.shoal(...args, '--json')).stdout) as T;
    const first = await demo.withSpec(specWith([]), 'apply');
    if (!t.equal(first.code, 0, first.stderr)) return;
    await until(
      'the service to be in both pools',
      async () => (await statuses('wiki.example/')).join() === '200,200',
    );

    let rounds = 0;
    let isOver = false;
    const traffic = (async () => {
      for (; !isOver; rounds += 1) await Promise.all([pause(125), ...pages.map((page) => statuses(page))]);
    })();
    t.teardown(() => {
      isOver = true;
      return traffic;
    });
    await until('traffic to compare with', () => rounds > 100);
    const admin = { path: '/admin', backend: 'app', passwords };
    const team = { path: '/team', backend: 'app', login: { backend: 'sso' } };

    await t.test('a fault on the same path of another virtual host fails', async (t) => {
      const { code, stderr } = await demo.withSpec(specWith([admin], 'faulty'), 'apply');
      t.equal(code, 7, stderr);
      t.match(stderr, /GET shop\.example\/admin\/users were answered with 404/);
    });

    await t.test('a broken checker fails', async (t) => {
      const route = { path: '/admin', backend: 'app', forwardAuth: { backend: 'broken' } };
      const { code, stderr } = await demo.withSpec(specWith([route]), 'apply');
      t.equal(code, 7, stderr);
      // The rehearsal, the route's requests and the service's requests all meet the fault, and any can come first.
      const findings = [
        /GET wiki\.example\/admin .* was answered with 503, 200 before/,
        /\d+ of \d+ requests failed for GET wiki\.example\/admin\S* after the change/,
        /% of \d+ requests failed in the .* after the change/,
      ];
      t.match(stderr, new RegExp(findings.map(({ source }) => source).join('|')));
    });

    await t.test('a password and a login are in the plan, and pass gate and watch', async (t) => {
      const plan = await demo.withSpec(specWith([admin, team]), 'plan');
      t.match(
        plan.stdout,
        'intended change on haproxy, nginx-lb: wiki.example/admin gets a password check; the gate accepts',
      );
      t.match(plan.stdout, 'wiki.example/team gets a login');
      const { code, stderr } = await demo.withSpec(specWith([admin, team]), 'apply', '--wait');
      t.equal(code, 0, stderr);
      t.same(await Promise.all(pages.map(async (page) => (await statuses(page)).join())), [
        '200,200',
        '401,401',
        '302,302',
        '200,200',
        '200,200',
      ]);
      const { nodes } = await ask<RolloutView>('rollout', 'show');
      t.same(
        nodes.flatMap(({ evidence = [] }) => evidence.map(({ verified, warning }) => [verified, warning])),
        [
          [true, undefined],
          [true, undefined],
        ],
      );
    });

    await t.test('a maintenance page is no failure, and the service behind it can change', async (t) => {
      const on = await demo.shoal(
        'route',
        'maintenance',
        'on',
        'wiki.example',
        '--message',
        'Back at 14:00',
        '--except',
        office,
      );
      t.equal(on.code, 0, on.stderr);
      t.match(on.stderr, 'wiki.example gets a maintenance page');
      for (const balancer of balancers)
        t.equal(headerOf(await get(balancer, 'wiki.example/admin'), 'shoal-maintenance'), 'on');
      t.same(
        [
          await statuses('wiki.example/'),
          await statuses('wiki.example/', office),
          await statuses('shop.example/'),
        ].join(' '),
        '503,503 200,200 200,200',
      );
      const watch = await until('the watch to end', async () => {
        const { watch } = await ask<RolloutView>('rollout', 'show');
        return watch?.status === 'watching' ? undefined : watch;
      });
      t.equal(watch.status, 'passed');
      const changed = await demo.shoal('service', 'set', 'app', 'release=2');
      t.equal(changed.code, 0, changed.stderr);
      const { notices } = await ask<StatusView>('status');
      t.same(
        notices.filter(({ subject }) => subject.kind === 'service').map(({ text }) => text),
        ['wiki.example shows a maintenance page on haproxy, nginx-lb'],
      );
    });

    await t.test('the page is turned off, and on for one route', async (t) => {
      const off = await demo.shoal('route', 'maintenance', 'off', 'wiki.example');
      t.equal(off.code, 0, off.stderr);
      t.notMatch((await demo.shoal('status')).stdout, 'maintenance');
      const on = await demo.shoal('route', 'maintenance', 'on', 'wiki.example/team');
      t.equal(on.code, 0, on.stderr);
      t.same(
        [await statuses('wiki.example/'), await statuses('wiki.example/team')].join(' '),
        '200,200 503,503',
      );
    });
  },
);
