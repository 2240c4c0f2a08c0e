import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Test } from 'tap';
import type { Host } from '../../machine/host.js';
import { AgedCluster, secondsSince } from './outage-aging.js';

const program = join(import.meta.dirname, '../../../../lab/subjects/outage/outage-shop.py');
const tlsPorts = [5432, 6379];
/** What the guide of Redis allows to be lost before a power cut, milliseconds. */
const cacheLossMs = 2000;

const application = (port: number, address: string): string => `
    blueprint: app
    nodes: *nodes
    needs: [cache]
    params:
      package: python3
      command: [python3, /opt/shop.py, serve, "${port}"]
      port: ${port}
      environment:
        DATABASE: { url: ["postgres://shop:", { secret: db }, "@", ${address}, "/shop"] }
        CACHE_PASSWORD: { secret: cache }`;

const spec = `cluster: shoal
rollout: { strategy: all-at-once, nodeDeadline: 10m, gate: { observe: 0s } }
create:
  secrets: [db, cache]
  certificates: { db: { hosts: [postgresql.internal] }, cache: { hosts: [redis.internal] } }
services:
  db:
    blueprint: postgresql
    nodes: &nodes [n1, n2, n3]
    params: { certificate: { certificate: db }, databases: { shop: { password: { secret: db } } } }
  cache:
    blueprint: redis
    nodes: *nodes
    params: { certificate: { certificate: cache }, password: { secret: cache } }
  shop: ${application(8080, '{ address: db, via: proxy }')}
    tasks:
      report: { command: [python3, /opt/shop.py, report], schedule: "* * * * *" }
  direct: ${application(8081, '{ address: db }')}
  lb: { blueprint: haproxy, nodes: *nodes, params: { service: shop } }
`;

/** A write that both stores confirmed. Times are milliseconds since the epoch. */
interface Order {
  readonly id: number;
  /** Of the load balancer. */
  readonly url: string;
  /** The instance that answered. */
  readonly node: string;
  readonly sent: number;
  readonly confirmed: number;
}

/** The ids of the orders, and the times of the task's runs. */
type Stored = Readonly<Record<'database' | 'cache' | 'reports', readonly number[]>>;

/** An application with PostgreSQL and Redis behind load balancers, whose controller is away for that many days. */
export async function testShopOutage(t: Test, days: number): Promise<void> {
  t.setTimeout(1_500_000);
  const aged = await AgedCluster.start(t, days);
  const { cluster } = aged;
  const { nodes, lab } = cluster;
  const client = lab.host('client');
  const urlOf = ({ address }: Host): string => `http://${address}`;
  const running = (): Host[] => nodes.filter((node) => node.running);
  const get = <T>(url: string): Promise<NonNullable<T>> =>
    aged.until(
      url,
      async () =>
        JSON.parse((await client.exec(['curl', '-sSm', '10', '--fail-with-body', url])).stdout) as T,
    );
  const stored = (): Promise<Stored> => get<Stored>(`${running().map(urlOf)[0]}/stored`);
  const orders = async (): Promise<Order[]> =>
    (await client.read('/root/orders'))
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line));
  const powerCuts: { readonly from: number; readonly to: number }[] = [];

  async function cutPower(hosts: readonly Host[]): Promise<void> {
    const from = Date.now() - cacheLossMs;
    await Promise.all(hosts.map((host) => host.powerCut()));
    powerCuts.push({ from, to: Date.now() });
  }

  /** Waits until each running load balancer has written through each running instance. */
  async function writes(t: Test): Promise<void> {
    const [since, began] = [Date.now(), performance.now()];
    const recent = async (): Promise<Order[]> => (await orders()).filter(({ sent }) => sent > since);
    await aged.until('a write', async () => (await recent()).length > 0);
    t.comment(`the first write came after ${secondsSince(began)} s`);
    await aged.until('writes on all paths', async () => {
      const paths = new Set((await recent()).map(({ url, node }) => `${url} ${node}`));
      if (paths.size < running().length ** 2) throw new Error([...paths].join());
      return true;
    });
    for (const node of running()) await get(`${urlOf(node)}:8081/order/0`);
    const confirmed = await orders();
    const { database, cache } = await stored();
    t.same(
      confirmed.filter(({ id }) => !database.includes(id)),
      [],
      'PostgreSQL has every confirmed write',
    );
    const lost = confirmed.filter(({ id }) => !cache.includes(id));
    t.same(
      lost.filter((order) => !powerCuts.some(({ from, to }) => order.confirmed >= from && order.sent <= to)),
      [],
      'Redis has all but those just before a power cut',
    );
    t.comment(`${confirmed.length} confirmed writes so far, of which Redis lost ${lost.length}`);
  }

  t.test(`it was set up ${days} days ago`, { bail: true }, async (t) => {
    for (const host of [...nodes, client]) await host.write('/opt/shop.py', readFileSync(program));
    await cluster.apply(spec, 'a test', { timeoutMs: 900_000 });
    await get(`${urlOf(lab.host('n1'))}/create`);
    await client.exec([
      'systemd-run',
      '-p',
      'StandardOutput=file:/root/orders',
      'python3',
      '/opt/shop.py',
      'order',
      ...nodes.map(urlOf),
    ]);
    await writes(t);
    await aged.loseController(t, tlsPorts);
  });

  t.test("PostgreSQL's primary loses its power", { bail: true }, async (t) => {
    await aged.healthy();
    const primary = await aged.primary(8009);
    await cutPower([primary]);
    await writes(t);
    for (const node of running())
      await aged.until(
        'the pool to lose it',
        async () => !(await node.read('/etc/haproxy/shoal-members.cfg')).includes(`${primary.address}:`),
      );
    await primary.boot();
  });

  t.test("Redis's primary loses its power, and the other hosts reboot", { bail: true }, async (t) => {
    await aged.healthy();
    const primary = await aged.primary(8379);
    await cutPower([primary]);
    await writes(t);
    await Promise.all(running().map((node) => node.reboot()));
    await writes(t);
    await primary.boot();
  });

  t.test("all hosts lose their power, and the task's node returns last", { bail: true }, async (t) => {
    await aged.healthy();
    const chosen = await aged.until('one node for the task', async () => {
      const marks = await Promise.all(
        nodes.map((node) => node.exec('ls /run/shoal-task*/*.chosen', { check: false })),
      );
      const [first, second] = nodes.filter((_, at) => marks[at]?.code === 0);
      return second ? undefined : first;
    });
    await cutPower(nodes);
    const since = Date.now();
    await Promise.all(nodes.filter((node) => node !== chosen).map((node) => node.boot()));
    await writes(t);
    await aged.until('the task to run', async () => (await stored()).reports.some((at) => at > since));
    await chosen.boot();
    await aged.healthy();
    await writes(t);
  });

  t.test('the controller returns', async (t) => {
    const since = Date.now();
    await aged.returnController(t, tlsPorts);
    await writes(t);
    const ids = (await orders()).filter(({ sent }) => sent > since).map(({ id }) => id);
    const sent = Math.max(...ids) - Math.min(...ids) + 1;
    t.comment(`${sent - ids.length} of ${sent} writes failed meanwhile`);
    t.ok(sent - ids.length <= 100, 'no more writes fail than two switchovers of ten seconds would cost');
  });
}
