import type { ReportView } from '@shoal/common';
import t from 'tap';
import { filesSubject, uploads } from './directory-files-subject.js';
import { DirectoryLab, described, type Operations } from './directory-lab.js';
import { openldapSubject } from './directory-openldap-subject.js';
import { redisSubject } from './directory-redis-subject.js';

// The blueprints openldap, redis and files together, with clients that work all the time.

t.setTimeout(1_500_000);
const directory = await DirectoryLab.start(['n1', 'n2', 'n3', 'n4'], ['n1']);
const { cluster } = directory;
const { lab } = cluster;
const redis = redisSubject(directory);
const subjects = [openldapSubject(directory), redis, filesSubject(directory)];
t.teardown(async () => {
  if (!t.passing())
    for (const units of ['openldap-*', 'redis-*', 'files-*']) console.error(await directory.journals(units));
  await cluster.destroy();
});

const first = ['n1', 'n2', 'n3'];
const seconds = (since: number): number => Math.round((performance.now() - since) / 100) / 10;
const settled = (nodes: readonly string[]) => Promise.all(subjects.map((subject) => subject.settled(nodes)));
const apply = (nodes: readonly string[]) => directory.apply(subjects.map((subject) => subject.spec(nodes)));

/** What the clients of each service saw during `work`. */
async function underLoad(
  work: () => Promise<unknown>,
  survivors: readonly string[],
): Promise<[service: string, Operations][]> {
  const seen: [string, Operations][] = [];
  const loaded = subjects.reduce(
    (inner, subject) => async () => seen.push([subject.name, await subject.loadDuring(inner, survivors)]),
    work,
  );
  await loaded();
  return seen;
}

t.test('one spec sets up three directories, Redis and a shared folder', { bail: true }, async (t) => {
  const begun = performance.now();
  await apply(first);
  await settled(first);
  t.comment(`three hosts, one without the packages: all have the same data after ${seconds(begun)} s`);
  for (const { name } of subjects) {
    const { rows, failures } = await cluster.ask<ReportView>('service', 'report', name);
    t.ok(rows.length >= 3, `${name} reports on its nodes`);
    t.same([failures, rows.filter(({ values }) => values['problem'])], [[], []]);
  }
});

t.test('a replica that silently stops is reported within a minute', async (t) => {
  const reported = subjects.map(async (subject) => {
    const { node, resume } = await subject.silence(first);
    const begun = performance.now();
    const text = await directory.notice(new RegExp(`${node}: ${subject.name} is unhealthy`));
    const took = seconds(begun);
    await resume();
    t.comment(`silent replica: after ${took} s "${text}"`);
    t.ok(took < 60, subject.name);
  });
  await Promise.all(reported);
  await settled(first);
});

t.test('the host with the Redis primary and a directory loses power', async (t) => {
  const lost = await redis.primary(first);
  const survivors = first.filter((node) => node !== lost);
  const seen = await underLoad(() => lab.host(lost).powerCut(), survivors);
  for (const [name, operations] of seen) {
    t.comment(`power cut, ${name}: ${described(operations)}`);
    // Replication is asynchronous, so the host's last writes can be missing.
    t.ok(operations.lost < operations.confirmed / 2, `${name} keeps its data`);
  }
  await lab.host(lost).boot();
  await settled(first);
});

t.test('a fourth host is added and the first one removed, and no operation fails', async (t) => {
  const last = ['n2', 'n3', 'n4'];
  const begun = performance.now();
  const seen = await underLoad(async () => {
    await apply([...first, 'n4']);
    await apply(last);
  }, last);
  t.comment(`n4 added and n1 removed in ${seconds(begun)} s`);
  for (const [name, operations] of seen) {
    t.comment(`add and remove, ${name}: ${described(operations)}`);
    t.hasStrict(operations, { failed: 0, lost: 0 }, name);
  }
  await settled(last);
});

t.test('a dead host is replaced by the one that left, and the others forget it', async (t) => {
  await lab.host('n4').powerCut();
  await lab.waitFor(async () => (await cluster.members())['n4'] !== 'alive', { what: 'n4 to be missed' });
  await lab.host('n1').exec(`rm -r ${uploads}`);
  await apply(first);
  await settled(first);
  for (const { name } of subjects) {
    const isForgotten = async (): Promise<boolean> => {
      const { rows } = await cluster.ask<ReportView>('service', 'report', name);
      return rows.length > 0 && !JSON.stringify(rows).includes('n4');
    };
    t.ok(
      await lab.waitFor(isForgotten, { what: `${name} to forget n4`, timeoutMs: 90_000, intervalMs: 2000 }),
    );
  }
});
