import t from 'tap';
import { DirectoryLab } from '../directory/directory-lab.js';
import { redisSubject } from '../directory/directory-redis-subject.js';

// A Redis service that is removed as a whole, and added again.

t.setTimeout(1_800_000);
const nodes = ['n1', 'n2', 'n3'];
const directory = await DirectoryLab.start(nodes);
const { cluster } = directory;
const redis = redisSubject(directory);
t.teardown(async () => {
  if (!t.passing()) console.error(await directory.journals('redis-*'));
  await cluster.destroy();
});

/** Without nodes, the spec has no service. */
async function apply(listed: readonly string[], rollout: object = {}): Promise<string> {
  const params = { certificate: { certificate: 'cache' }, password: { secret: 'pw' } };
  const services = listed.length === 0 ? {} : { cache: { blueprint: 'redis', nodes: listed, params } };
  const create = { secrets: ['pw'], certificates: { cache: { hosts: ['redis.internal'] } } };
  const spec = JSON.stringify({ cluster: 'shoal', rollout, create, services });
  const { stdout, stderr } = await cluster.apply(spec, 'test', { check: false, timeoutMs: 900_000 });
  return stdout + stderr;
}
const cli = async (node: string, ...words: string[]) =>
  (await redis.command(node, 'cli', ...words)).stdout.trim();
const kept = () => Promise.all(nodes.map((node) => cli(node, 'get', 'kept')));
const marker = '/var/lib/shoal-redis/cache/outdated';

t.test('the same spec brings it back with its data', { bail: true }, async (t) => {
  t.match(await apply(nodes), ': succeeded');
  await cli(await redis.primary(nodes), 'set', 'kept', 'yes');
  t.match(await apply([]), ': succeeded');
  t.match(await apply(nodes), ': succeeded');
  t.same(await kept(), ['yes', 'yes', 'yes']);
  for (const node of nodes) await t.resolves(cluster.lab.host(node).exec(`test ! -e ${marker}`));
});

t.test('a node that left earlier names the one to start with', { bail: true }, async (t) => {
  t.match(await apply(['n1']), ': succeeded');
  await cli('n1', 'set', 'kept', 'later');
  t.match(await apply([]), ': succeeded');
  t.match(
    await apply(['n3']),
    /failed on n3, service cache, step join: .*\n *n3 left this service while it still ran on n1,/,
  );
});

t.test('a deadline says what the node was waiting for', async (t) => {
  await cluster.lab.host('n2').exec(`rm ${marker}`);
  t.match(
    await apply(nodes, { strategy: 'canary', canary: { nodes: ['n2'] }, nodeDeadline: '60s' }),
    /failed on n2, service cache, step deadline: .*waiting for cache\/health: .*n1.* may have newer data/,
  );
});

t.test('all nodes get the data of the node that ran it last', async (t) => {
  t.match(await apply(nodes), ': succeeded');
  t.same(await kept(), ['later', 'later', 'later']);
});

t.test('a node that left earlier starts alone when its mark is deleted', async (t) => {
  t.match(await apply([]), ': succeeded');
  await cluster.lab.host('n1').exec(`rm ${marker}`);
  t.match(await apply(['n1']), ': succeeded');
  t.equal(await cli('n1', 'get', 'kept'), 'later');
});
