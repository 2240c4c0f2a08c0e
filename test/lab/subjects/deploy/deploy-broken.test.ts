import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensureRepositoryLayer } from '../../machine/repository-layer.js';
import { shopProgram, visitorsProgram } from './broken-shop.js';

// Releases that are healthy, but of no use to visitors: gunicorn on two hosts, behind a load balancer that ends TLS.
// SHOAL_LAB_BALANCER chooses the balancer.

const balancer = process.env['SHOAL_LAB_BALANCER'] ?? 'haproxy';
const layer = await ensureRepositoryLayer('gunicorn', ['gunicorn']);
const cluster = await createCluster({
  nodes: ['edge', 'web1', 'web2'],
  layers: { edge: layer, web1: layer, web2: layer },
});
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller } = cluster;
const [edge, web1] = [lab.host('edge'), lab.host('web1')];
const until = <T>(what: string, probe: () => Promise<T>) =>
  lab.waitFor(probe, { what, timeoutMs: 90_000, intervalMs: 1000 });

const first = {
  fault: '',
  at: '/',
  build: 'DiwrgTda',
  hosts: ['shop.example'],
  healthHost: '',
  /** gunicorn ignores X-Forwarded-Proto from other addresses. */
  trusted: `127.0.0.1,${edge.address}`,
};
type Release = Partial<typeof first>;
let running = first;

/** Returns the exit code and the output. */
async function apply(release: Release, ...flags: string[]): Promise<string> {
  const next = { ...running, ...release };
  const options = `--threads 60 --graceful-timeout 2 --access-logfile - --forwarded-allow-ips ${next.trusted}`;
  const shop = {
    package: 'gunicorn',
    command: `gunicorn ${options} --pythonpath /run/shoal-app/shop shop`.split(' '),
    files: { 'shop.py': shopProgram },
    environment: { FAULT: next.fault, AT: next.at, BUILD: next.build },
    port: 8080,
    healthPath: '/up',
    healthHost: next.healthHost,
    logFormat: 'combined',
  };
  const lb = {
    backends: { shop: { service: 'shop', port: 8080 } },
    sites: [{ hosts: next.hosts, tls: '/etc/shop.pem', backend: 'shop' }],
  };
  const services = {
    shop: { blueprint: 'app', nodes: ['web1', 'web2'], params: shop },
    lb: { blueprint: balancer, nodes: ['edge'], needs: ['shop'], params: lb },
  };
  const rollout = { rehearsal: { paths: { shop: ['/events', '/big'] } } };
  await controller.write('/root/cluster.yaml', JSON.stringify({ cluster: 'shoal', rollout, services }));
  const { code, stdout, stderr } = await cluster.shoal(['apply', '--yes', '/root/cluster.yaml', ...flags], {
    check: false,
    timeoutMs: 300_000,
  });
  if (code === 0) running = next;
  return `${code}: ${stdout}${stderr}`;
}

const visits = async () => (await edge.read('/run/visits')).split('\n').slice(0, -1);

async function moreVisits(count: number): Promise<void> {
  const { length } = await visits();
  await until('visits', async () => (await visits()).length >= length + count);
}

/** Applies a release under traffic, and prints the figures. `hurt`: the visits of this kind that failed. */
async function measure(name: string, release: Release, kind: 'page' | 'order') {
  const [{ length }, begun] = [await visits(), performance.now()];
  const text = await apply(release);
  const seconds = Math.round((performance.now() - begun) / 1000);
  const all = (await visits()).slice(length).filter((line) => line.startsWith(kind));
  const hurt = all.filter((line) => line !== `${kind} ok`);
  t.comment(
    `${name}: ${text.startsWith('0:') ? 'passed' : 'refused'} in ${seconds} s, ${hurt.length} of ${all.length} visits hurt`,
  );
  return { text, hurt };
}

t.test(
  "an application that only answers to its virtual host's name is healthy",
  { bail: true },
  async (t) => {
    await edge.exec(
      'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=shop.example -days 90 > /etc/shop.pem',
    );
    t.match(await apply({}), /^0:/);
    await edge.install('python3');
    await edge.write('/root/visitors.py', visitorsProgram);
    await edge.exec(
      'touch /run/visits; systemd-run --unit visitors -p StandardOutput=append:/run/visits python3 /root/visitors.py',
    );
    await moreVisits(200);
  },
);

t.test('what only visitors see is refused by their requests', async (t) => {
  const table = [
    ['empty', 'were empty'],
    ['json', 'had JSON'],
    ['cut', 'broke off'],
    ['stall', 'took until the client gave up'],
  ] as const;
  for (const [fault, words] of table) {
    const { text } = await measure(`orders: ${fault}`, { fault, at: '/orders/' }, 'order');
    t.match(text, new RegExp(`^7:.*web1 failed.*${words}`, 's'), fault);
  }
});

t.test('what a GET shows is refused before a visitor sees it', async (t) => {
  const table: readonly (readonly [string, Release, string])[] = [
    ['500 behind forced HTTPS', { fault: '500' }, 'with 500, 200 before'],
    ['an empty body', { fault: 'empty' }, 'an empty body'],
    ['another media type', { fault: 'json' }, 'application/json, text/html before'],
    ['a body that breaks off', { fault: 'cut' }, 'broke off'],
    ['a body that stalls', { fault: 'stall' }, "didn't end it"],
    ['missing files', { fault: '404', at: '/assets/', build: 'BxK3_a9Z' }, 'which was answered with 404'],
    [
      'a fallback page for files',
      { fault: 'fallback', at: '/assets/', build: 'BxK3_a9Z' },
      'which was answered with HTML',
    ],
  ];
  for (const [name, release, words] of table) {
    const { text, hurt } = await measure(name, release, 'page');
    t.match(text, new RegExp(`^7:.*rehearsal.*${words}`, 's'), name);
    t.same(hurt, []);
  }
});

t.test('a slow start with new hashed names passes, and files that clients miss are reported', async (t) => {
  const old = `curl -sko /dev/null -H Host:shop.example https://127.0.0.1/assets/index-${running.build}.js`;
  await edge.exec(`systemd-run --unit old-tab sh -c 'while sleep 0.5; do ${old}; done'`);
  const { text } = await measure(
    'a good release that starts slowly',
    { fault: 'cold', build: 'CqTwmzHd' },
    'page',
  );
  await edge.exec('systemctl stop old-tab visitors');
  t.comment(text);
  t.match(text, /^0:.*hashed files that weren't found: \d+/s);
});

t.test('a rehearsal whose headers are ignored says that it saw only redirects', async (t) => {
  t.match(
    await apply({ fault: '', trusted: edge.address }, '--accept', '/'),
    /^0:.*saw only redirects.*X-Forwarded-Proto/s,
  );
});

t.test('another name restarts nothing, and the status shows that it is refused', async (t) => {
  const pid = await web1.mainPid('shoal-app-shop');
  const isShown = async () =>
    (await cluster.shoal(['status'], { check: false })).stdout.includes(
      'with Host new.example: answered 400',
    );
  t.match(await apply({ hosts: ['new.example', 'shop.example'] }), /^0:/);
  await until('the 400 in the status', isShown);
  t.match(await apply({ healthHost: 'shop.example' }), /^0:/);
  await until('healthHost to replace the names', async () => !(await isShown()));
  t.match(await apply({ healthHost: '' }), /^0:/);
  t.equal(await web1.mainPid('shoal-app-shop'), pid);
});

t.test('the health check keeps its names through a reboot without the controller', async (t) => {
  await controller.powerCut();
  await web1.reboot();
  const check = until('a good health check', async () => {
    const { stdout } = await web1.exec('shoal status --local --json', { check: false });
    return stdout.includes('with Host shop.example: answered 301');
  });
  await t.resolves(check);
});
