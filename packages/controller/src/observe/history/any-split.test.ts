import { deepStrictEqual } from 'node:assert';
import type { LogLine, StatSample__Output } from '@shoal/common';
import { seededRandom } from '@shoal/gossip/sim';
import t from 'tap';
import { logBlock, logRecords } from '../telemetry/fixtures.test.support.js';
import type { LogQuery } from '../telemetry/storage.js';
import { dayMs, sampleOf, start } from '../telemetry/traffic/traffic.test.support.js';
import type { WholeHistory } from './history.js';
import { followed, Histories } from './history.test.support.js';

const seeds = Number(process.env['SEEDS'] ?? 4);
const names = ['c0', 'c1', 'c2'];
type Below = (limit: number) => number;

/** An agent's spool. Each sample has a log line with the same sequence number. */
class Sender {
  readonly node: string;
  readonly spool: string;
  readonly samples: StatSample__Output[] = [];
  acked = 0;
  sent = 0;

  constructor(node: string, spool: string) {
    this.node = node;
    this.spool = spool;
  }

  measure(at: number, below: Below): void {
    const requests = Array.from({ length: below(6) }, () => ({
      seconds: (1 + below(900)) / 1000,
      failed: below(4) === 0,
      status: 200 + 100 * below(3),
      route: `/${below(8)}`,
      backend: `10.0.0.${below(3)}:80`,
    }));
    const sequence = this.samples.length + 1;
    const sample = sampleOf(sequence, at, below(2) === 0 ? 'web' : 'api', requests);
    this.samples.push({ ...sample, values: { cpu: below(1000) * Math.PI, uptime: at } });
  }

  async deliver(to: WholeHistory, from: number, upto: number): Promise<void> {
    const samples = this.samples.slice(from, upto);
    const lines = samples.flatMap(({ sequence, atMs, traffic }) =>
      logRecords(sequence, sequence, {
        atMs,
        line: `line ${sequence % 2}`,
        service: traffic[0]?.service ?? '',
      }),
    );
    const inBlocks = lines.filter(({ sequence }) => sequence % 3 === 0);
    const single = lines.filter((line) => !inBlocks.includes(line));
    await to.logs.append(
      this.node,
      this.spool,
      single,
      inBlocks.map((line) => logBlock([line])),
    );
    await to.stats.append(this.node, this.spool, samples, this.sent + 1);
  }

  /** Sends everything. A leader that fails stores only some of it, and acknowledges even less. */
  async send(to: WholeHistory, below: Below, fails: boolean): Promise<void> {
    const all = this.samples.length;
    const stored = fails ? this.acked + below(all - this.acked + 1) : all;
    await this.deliver(to, this.acked, stored);
    // An agent that crashes even forgets acknowledgments.
    this.acked = fails ? Math.max(0, stored - below(6)) : all;
    this.sent = all;
  }
}

const plain = (lines: readonly LogLine[]) => lines.map(({ cursor: _, ...line }) => line);

async function answersOf({ logs, stats, traffic }: WholeHistory, now: number): Promise<unknown> {
  const found: Record<string, unknown> = {};
  const within = { hasNode: (node: string) => node === 'b1', services: ['web'] };
  const searches: LogQuery[] = [
    { limit: 10_000 },
    { limit: 7 },
    { search: '1', oldest: true, limit: 8 },
    { node: 'p1', grep: '1$', limit: 9 },
    { within, limit: 5 },
    { until: start + 90_000, limit: 11 },
  ];
  for (const query of searches) {
    const answer = await logs.search(query);
    found[JSON.stringify(query)] = {
      ...answer,
      lines: plain(answer.lines),
      next: answer.next?.split('/')[0],
    };
  }
  const { length } = (await logs.search({ limit: 10_000 })).lines;
  found['histogram'] = await logs.histogram({ since: start, until: now, service: 'web' });
  found['backlog'] = plain(await followed(logs, { backlog: 15 }, 15));
  found['arrived'] = plain(await followed(logs, { arrivedWithin: dayMs }, length)).sort(
    (a, b) => a.at - b.at,
  );
  for (const points of [1, 4, 360]) {
    const series = await stats.query({ since: start, metrics: ['cpu'], points });
    found[`${points} points`] = series.map((one) => [
      one.node,
      one.points.map(([, value]) => value.toFixed(6)),
    ]);
  }
  const filters = [
    {},
    { node: 'b1' },
    { site: 'paris', service: 'web' },
    { since: now - 9 * dayMs },
    { since: start },
  ];
  for (const by of ['all', 'service', 'node', 'route', 'backend'] as const) {
    for (const filter of filters)
      found[JSON.stringify([by, filter])] = await traffic.query({ by, limit: 2, ...filter });
    found[`${by} in a scope`] = await traffic.query({ by }, { sites: ['berlin'], services: ['api'] });
  }
  return found;
}

/** Sends the same records to one storage, and to leaders that keep failing. */
async function scatter(world: Histories, single: WholeHistory, below: Below): Promise<void> {
  const senders = [
    new Sender('b1', 'x'),
    new Sender('b1', 'a'),
    new Sender('b2', 'x'),
    new Sender('p1', 'x'),
  ];
  const open = await Promise.all(names.map((name) => world.open(name)));
  for (let left = 9; left >= 0; left -= 1) {
    const index = below(3);
    const history = (below(4) === 0 ? undefined : open[index]) ?? (await world.open(`c${index}`));
    open[index] = history;
    const leader = history.lead();
    for (const sender of [...senders, ...senders]) {
      for (let count = below(4); count > 0; count -= 1) {
        world.now += 1 + below(5000);
        sender.measure(world.now, below);
      }
      await sender.deliver(single, sender.sent, sender.samples.length);
      await sender.send(leader, below, below(3) * left > 0);
    }
  }
}

for (let seed = 1; seed <= seeds; seed += 1) {
  t.test(`seed ${seed}: any split with overlaps answers like one storage`, async (t) => {
    const random = seededRandom(seed);
    const world = new Histories(t);
    const alone = async (name: string) => (await world.open(name, { isEmbedded: true })).lead();
    await scatter(world, await alone('single'), (limit) => Math.floor(random() * limit));
    // Two hours later, nothing is read from memory.
    world.now += seed % 2 === 0 ? 20_000 : 7_200_000;
    const expected = await answersOf(await alone('single'), world.now);
    // tap's own comparison takes seconds for this much.
    const same = (found: unknown, name: string) =>
      t.doesNotThrow(() => deepStrictEqual(found, expected), name);
    for (const name of names)
      same(await answersOf((await world.open(name)).lead(), world.now), `through ${name}`);
    await (await world.open('c1')).takeOver('c2');
    const last = await world.open('c0');
    await last.takeOver('c1');
    same(await answersOf(last.lead(), world.now), 'with originals and copies');
    same(await answersOf(await alone('c0'), world.now), 'back on the embedded store');
  });
}
