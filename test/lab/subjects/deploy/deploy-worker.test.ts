import { setTimeout as delay } from 'node:timers/promises';
import t from 'tap';
import { releaseScene } from './release-scene.js';

// Celery behind sh -c, on another node than the application that it extends. Its jobs survive every kind of stop.

const scene = await releaseScene(t, ['jobs', 'web']);
const { cluster } = scene;
const { lab } = cluster;
const jobs = lab.host('jobs');
const slow = { timeoutMs: 300_000 };

const version = (name: string) =>
  scene.release(
    name,
    `cat > shop.py <<'END'
import celery, os, redis, socket
app = celery.Celery(broker=os.environ["QUEUE"])
store = redis.from_url(os.environ["QUEUE"])
def note(text): store.rpush("events", text + " ${name}")
def migrate(): note("migrated on " + socket.gethostname())
@celery.signals.worker_ready.connect
def ready(**_): note("ready")
@app.task(name="job")
def job():
    note("begun")
    store.blpop("finish")
    note("finished")
END`,
  );
const [one, two] = [await version('1'), await version('2')];

function apply(release: object, hasWorker = true, rollout: object = {}): Promise<string> {
  const app = (nodes: string[], params: object) => ({ blueprint: 'app', nodes, params });
  const site = { command: ['python3', '-m', 'http.server', '-d', '/etc', '8080'], port: 8080 };
  const celery = ['sh', '-c', 'python3 -m celery -A shop worker -c 2 --without-mingle; true'];
  const redis = ['redis-server', '--protected-mode', 'no', '--appendonly', 'yes'];
  const migrate = {
    command: ['python3', '-c', 'import shop; shop.migrate()'],
    beforeRollout: true,
    oldVersionWorks: true,
    timeout: '29s',
  };
  const environment = { QUEUE: { url: ['redis://', { address: 'queue' }] } };
  return scene.apply(
    {
      ...(hasWorker && {
        worker: { extends: 'shop', nodes: ['jobs'], params: { command: celery, stopTimeout: '2h' } },
      }),
      shop: {
        ...app(['web'], { ...release, command: ['sleep', 'infinity'], environment }),
        tasks: { migrate },
      },
      queue: app(['jobs'], { package: 'redis-server', command: redis, port: 6379 }),
      site: app(['jobs', 'web'], { package: 'python3', ...site }),
      lb: { blueprint: 'haproxy', nodes: ['jobs'], params: { service: 'site' } },
    },
    rollout,
  );
}

const output = async (command: string) => (await jobs.exec(command)).stdout.trim();
const events = async () => (await output('redis-cli lrange events 0 -1')).split('\n');
const until = (what: string, check: () => Promise<boolean>) =>
  lab.waitFor(check, { what, timeoutMs: 180_000 });
const noted = (event: string) =>
  until(event, async () => (await events()).some((one) => one.startsWith(event)));

/** Runs `change` during a job, which only ends after the worker was asked to stop. */
async function duringJob<T>(change: () => Promise<T>, meanwhile?: () => Promise<void>): Promise<T> {
  await noted('ready');
  await jobs.exec('redis-cli del events && python3 -m celery -b redis://127.0.0.1 call job');
  await noted('begun');
  const changed = change();
  await until(
    'the stop',
    async () => (await output('systemctl show -P SubState shoal-app-worker')) === 'stop',
  );
  await (meanwhile?.() ?? delay(2000));
  await jobs.exec('redis-cli rpush finish now');
  return changed;
}

t.test(
  "a new worker starts after the migration, although its node comes before the application's",
  { bail: true },
  async (t) => {
    t.match(await apply(one), /^0:/);
    await noted('ready');
    t.same(await events(), ['migrated on jobs 1', 'ready 1']);
  },
);

t.test("a release waits for a long job, and the node's load balancer keeps following", async (t) => {
  const answering = async () => {
    const answers = await Promise.all([...Array(10)].map(() => lab.fetch(`http://${jobs.address}/hostname`)));
    return [...new Set(answers.map(({ body }) => body.trim()))].sort().join();
  };
  const applied = await duringJob(
    () => apply(two, true, { nodeDeadline: '30s' }),
    async () => {
      await jobs.exec('systemctl restart shoal-agent', slow);
      t.notMatch(await output('journalctl -u shoal-agent'), 'timed out. Killing');
      // Longer than the agent waits for any other unit.
      const longEnough = delay(130_000);
      await cluster.shoal(['node', 'drain', 'web']);
      await until('web to leave the pool', async () => (await answering()) === 'jobs');
      await cluster.shoal(['node', 'undrain', 'web']);
      await until('web to return', async () => (await answering()) === 'jobs,web');
      await longEnough;
    },
  );
  t.match(applied, /^0:/);
  await noted('ready');
  t.same(await events(), ['begun 1', 'migrated on web 2', 'finished 1', 'ready 2']);
});

for (const command of ['service restart worker', 'system-update jobs --reboot always --allow-downtime --yes'])
  t.test(`so does shoal ${command}`, async (t) => {
    const { ended } = await duringJob(async () => ({ ended: cluster.shoal(command.split(' '), slow) }));
    if (command.includes('--reboot')) await jobs.shutsDownToReboot().then(() => jobs.boot());
    await ended;
    await noted('ready');
    t.same(await events(), ['begun 2', 'finished 2', 'ready 2']);
  });

t.test('so does the rollback of a release that is replaced meanwhile', async (t) => {
  let restored = Promise.resolve('');
  await duringJob(
    () => apply(one),
    async () => {
      restored = apply(two);
      const directory = () => output('systemctl show -P WorkingDirectory shoal-app-worker');
      await until('the rollback', async () => (await directory()).includes(two.sha256.slice(0, 16)));
    },
  );
  t.match(await restored, /^0:/);
  await noted('ready');
  t.same(await events(), ['begun 2', 'finished 2', 'ready 2']);
});

t.test('so does a removal', async (t) => {
  t.match(await duringJob(() => apply(two, false)), /^0:/);
  t.same(await events(), ['begun 2', 'finished 2']);
});
