import type { TopologyView, TrafficFigures, TrafficGroup, TrafficView } from '@shoal/common';
import type { Test } from 'tap';
import type { Cluster } from '../../cluster/cluster.js';

/** A gateway may pass its health checks on as calls. A request that counts twice is far above this. */
const mostPerRequest = 1.5;

/**
 * Compares the figures of `shoal traffic` and the map with all that clients have sent so far, in less than half a minute.
 * `sent`: by `CALLER>SERVICE`. `total`: the requests of all clients.
 */
export async function checkCountedCalls(
  t: Test,
  cluster: Cluster,
  sent: Readonly<Record<string, number>>,
  total: number,
): Promise<void> {
  const links = Object.entries(sent);
  const hasArrived = async () => {
    const { calls = [] } = await cluster.ask<{ calls?: TrafficGroup[] }>('traffic');
    const figures = new Map(calls.map(({ name, total }) => [name, total]));
    if (links.every(([name, count]) => (figures.get(name)?.requests ?? 0) >= count)) return figures;
    throw new Error(`counted: ${calls.map(({ name, total }) => `${name} ${total.requests}`)}`);
  };
  const wait = { timeoutMs: 30_000, intervalMs: 1000 };
  const listed = await cluster.lab.waitFor(hasArrived, { what: 'all calls', ...wait });
  const token = (await cluster.shoal(['api-token', 'create', 'map'])).stdout.trim();
  const url = 'http://127.0.0.1:9897/api/v1/topology';
  const { stdout } = await cluster.controller.exec(['curl', '-fsH', `Authorization: Bearer ${token}`, url]);
  const { edges, vertices }: TopologyView = JSON.parse(stdout);
  const check = (what: string, figures: TrafficFigures | undefined, count: number): void => {
    const { requests = 0, errors, p95 } = figures ?? {};
    t.ok(requests >= count && requests < count * mostPerRequest, `${what}: ${requests} for ${count} sent`);
    t.match({ errors, p95 }, { errors: 0, p95: Number }, `${what}: no errors, and a latency`);
  };
  for (const [name, count] of links) {
    const [from, to] = name.split('>').map((service) => `service:${service}`);
    check(`shoal traffic, ${name}`, listed.get(name), count);
    check(`map, ${name}`, edges.find((edge) => edge.from === from && edge.to === to)?.traffic, count);
  }
  const { groups } = await cluster.ask<TrafficView>('traffic', '--by', 'all');
  check('total', groups[0]?.total, total);
  const entries = vertices.filter(({ kind }) => kind === 'entry').map(({ id }) => id.split(':')[1]);
  t.equal(new Set(entries).size, 1, 'clients only enter at the load balancer');
  t.comment((await cluster.shoal(['traffic'])).stdout);
}
