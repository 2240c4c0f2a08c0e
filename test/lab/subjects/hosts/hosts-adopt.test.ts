import type { AdoptionPlan, Plan, RevisionDetail } from '@shoal/common';
import t, { type Test } from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { makeKrakendPackages, offerKrakend } from '../../cluster/krakend.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import type { Host } from '../../machine/host.js';

// Programs that were set up by hand are adopted under load, changed through the spec, and released.

let cluster: Cluster;
let web: Host;
let edge: Host;

const shop = '/etc/nginx/sites-available/shop';
const legacy = '/etc/nginx/conf.d/legacy.conf';
const emptySpec =
  '# Our cluster\ncluster: shoal\nservices: {}\nrollout: { strategy: all-at-once, gate: { observe: 0s } }\n';

async function setUpWeb(): Promise<void> {
  await web.install('nginx');
  await web.write(
    shop,
    `# {{ not a template }} {% raw %}
server {
\tlisten 8081;
\taccess_log /var/log/nginx/shop.log;
\tproxy_set_header X-Api-Key hunter2-nginx;
\tlocation / { return 200 '{"site":"shop one"}'; }
}
`,
  );
  await web.exec(
    `printf '# B\\374ro\\r\\nserver { listen 8088; location / { return 200 "legacy site"; } }\\r\\n' > ${legacy}`,
  );
  await web.exec('ln -s ../sites-available/shop /etc/nginx/sites-enabled/ && systemctl restart nginx');
}

async function setUpEdge(): Promise<void> {
  await offerKrakend(edge);
  await edge.install('haproxy');
  await edge.install('krakend');
  await edge.exec('mkdir -p /srv/balancer /etc/krakend');
  // As docs/guides/adopt.md advises.
  await edge.exec('echo 1 > /proc/sys/net/ipv4/tcp_migrate_req');
  await edge.write('/etc/default/haproxy', `EXTRAOPTS="-f /srv/balancer"\nSHOP=${web.address}:8081\n`);
  await edge.write(
    '/srv/balancer/shop.cfg',
    `listen shop
  bind :8000
  stats auth admin:hunter2-haproxy
  http-request return status 200 content-type text/plain string "balancer one" if { path /name }
  server web "$SHOP"
`,
  );
  const backend = [{ host: [`http://${web.address}:8081`], url_pattern: '/' }];
  await edge.write(
    '/etc/krakend/krakend.json',
    JSON.stringify({ version: 3, port: 8080, endpoints: [{ endpoint: '/first', backend }] }, null, 2),
    0o600,
  );
  await edge.exec('chown krakend /etc/krakend/krakend.json && systemctl restart haproxy krakend');
}

t.before(async () => {
  const { standIn, binds } = makeKrakendPackages();
  t.comment(standIn ? 'gateway: the substitute for KrakenD' : 'gateway: KrakenD');
  cluster = await createCluster({ nodes: ['web', 'edge'], binds });
  [web, edge] = cluster.nodes as [Host, Host];
  await Promise.all([setUpWeb(), setUpEdge(), cluster.apply(emptySpec, 'nothing yet')]);
  await serves(edge, '8080/first', 'shop one');
});

t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

async function serves(host: Host, place: string, text: string): Promise<void> {
  const body = async () =>
    (await cluster.lab.fetch(`http://${host.address}:${place}`).catch(() => ({ body: 'nothing' }))).body;
  await cluster.lab.waitFor(async () => (await body()).includes(text), {
    what: `${text} at ${place}`,
    timeoutMs: 60_000,
  });
}

async function shoal(...words: string[]): Promise<{ code: number | null; text: string }> {
  const { code, stdout, stderr } = await cluster.shoal(words, { check: false, timeoutMs: 180_000 });
  return { code, text: `${stdout}${stderr}` };
}

async function withSpec(spec: string, ...words: string[]): ReturnType<typeof shoal> {
  await cluster.controller.write('/root/next.yaml', spec);
  return shoal(...words, '/root/next.yaml');
}

/** Changes with every reload, restart and written file. */
async function fingerprint(): Promise<string> {
  const script = `grep -lxE 'nginx|haproxy|krakend' /proc/[0-9]*/comm; find /etc/nginx /etc/haproxy /etc/krakend /srv ! -type d -printf '%p %i %T@\\n' | sort`;
  return (await Promise.all([web, edge].map((host) => host.exec(script))))
    .map(({ stdout }) => stdout)
    .join('');
}

/** Sends 200 requests/s to each program. After a reload, clients may have to reopen an idle connection. */
async function underLoad(t: Test, what: 'untouched' | 'reloaded', act: () => Promise<void>): Promise<void> {
  const targets = {
    nginx: [`http://${web.address}:8081`, `http://${web.address}:8088`],
    haproxy: [`http://${edge.address}:8000`],
    ...(what === 'untouched' ? { krakend: [`http://${edge.address}:8080`] } : {}),
  };
  const loads = Object.entries(targets).map(([name, targets]) => ({
    name,
    load: startLabLoad(cluster.lab, {
      targets,
      requestsPerSecond: 200,
      timeoutMs: 60_000,
      mix: [{ path: '/first', expect: 'site' }],
    }),
  }));
  try {
    await act();
  } finally {
    for (const { name, load } of loads) {
      const report = await load.stop();
      t.comment(`${name}: ${describeLoad(report)}`);
      t.ok(report.requests > 0);
      t.equal(
        what === 'untouched' ? report.strictFailures : report.standardFailures,
        0,
        `no request to ${name} failed`,
        { load: describeLoad(report) },
      );
    }
  }
}

t.test('an invalid configuration is refused, and so are files that changed since the proposal', async (t) => {
  await web.write('/etc/nginx/conf.d/broken.conf', 'nonsense on;\n');
  t.match(await shoal('host', 'adopt', 'web', '--yes'), { code: 5, text: /on disk is invalid.*"nonsense"/ });
  await web.exec('rm /etc/nginx/conf.d/broken.conf');

  t.match(await shoal('host', 'adopt', 'web', '--output', '/root/proposal.yaml'), {
    code: 0,
    text: 'Wrote the spec',
  });
  await web.exec(`echo '# by hand' >> ${shop}`);
  const before = await fingerprint();
  t.match(await shoal('apply', '/root/proposal.yaml'), { code: 7, text: `differs from the spec in ${shop}` });
  const { warnings } = await cluster.ask<AdoptionPlan>('host', 'adopt', 'web');
  t.match(warnings, [`${shop} changed after nginx.service loaded`]);
  t.equal(await fingerprint(), before);
});

let adopted: RevisionDetail;

t.test('nginx with two sites, HAProxy and KrakenD are adopted without a failed request', async (t) => {
  const before = await fingerprint();
  await underLoad(t, 'untouched', async () => {
    for (const node of ['web', 'edge']) {
      const result = await shoal('host', 'adopt', node, '--yes');
      t.match(result, { code: 0, text: 'no reload, no restart' });
      t.notMatch(result.text, 'hunter2');
    }
  });
  t.equal(await fingerprint(), before, 'the same processes and files');
  adopted = await cluster.ask<RevisionDetail>('revision', 'show');
  t.match(adopted.spec, /^# Our cluster.*# Büro/s);
  t.notMatch(adopted.spec, 'hunter2');
  const plan = JSON.parse((await withSpec(adopted.spec, 'plan', '--on-nodes', '--json')).text) as Plan;
  t.same(
    plan.nodes.map(({ action }) => action),
    ['same', 'same'],
  );
  t.match(await shoal('drift', '--check'), { code: 0 });
  t.match(await shoal('host', 'adopt', 'web', '--yes'), { code: 0, text: 'Nothing to adopt' });
});

const withFile = (spec: string, text: string): string =>
  spec.replace(/^( +)\/etc\/nginx\/nginx.conf:/m, `$1/etc/nginx/conf.d/new.conf: '${text}'\n$&`);

t.test('invalid changes and colliding services never reach the programs', async (t) => {
  const invalid = adopted.spec
    .replace('listen 8081', 'lisen 8081')
    .replace('bind :8000', 'bnd :8000')
    .replace('"version": 3', '"version" 3');
  const planned = await withSpec(invalid, 'plan', '--on-nodes');
  for (const service of ['nginx', 'haproxy', 'krakend'])
    t.match(planned.text, new RegExp(`would refuse this change.*${service}/files`));
  t.match(planned.text, 'restart krakend');
  t.match(planned.text, /^\+\s+lisen 8081;$/m, 'edited files are shown as a diff');
  const colliding = adopted.spec.replace('services:\n', '$&  all: { blueprint: nginx, nodes: all }\n');
  t.match(await withSpec(colliding, 'plan', '--on-nodes'), {
    code: 2,
    text: 'both need nginx.service on node web',
  });
  const before = await fingerprint();
  t.match(await withSpec(withFile(adopted.spec, 'nonsense on;'), 'apply'), { code: 7, text: '"nonsense"' });
  t.equal(await fingerprint(), before);
});

t.test('changes through the spec are rolled out, and can be restored', async (t) => {
  const edited = adopted.spec
    .replace('shop one', 'shop two')
    .replace('balancer one', 'balancer two')
    .replace('/first', '/second');
  await underLoad(t, 'reloaded', async () => {
    t.match(await withSpec(withFile(edited, 'server { listen 8082; return 200 new; }'), 'apply'), {
      code: 0,
    });
  });
  await serves(web, '8082/', 'new');
  await serves(edge, '8000/name', 'balancer two');
  await serves(edge, '8080/second', 'shop two');
  t.match((await web.exec(['cat', shop])).stdout, 'X-Api-Key hunter2-nginx;');
  t.match(await shoal('revision', 'restore', String(adopted.number)), { code: 0 });
  await serves(web, '8082/', 'nothing');
  await serves(edge, '8080/first', 'shop one');
  const isLogged = async () =>
    (await shoal('logs', '--service', 'nginx', '--source', 'access-2')).text.includes('GET /');
  await cluster.lab.waitFor(isLogged, { what: "the site's own log", timeoutMs: 60_000 });
});

t.test('a change by hand is drift, and is repaired', async (t) => {
  await web.exec(`sed -i 's/shop one/by hand/; s/hunter2/hunter3/' ${shop} && systemctl reload nginx`);
  await serves(web, '8081/', 'by hand');
  t.match(await shoal('drift', 'repair', 'web'), { code: 0 });
  await serves(web, '8081/', 'shop one');
});

t.test('undoing the adoption leaves the programs running', async (t) => {
  const pids = () => Promise.all([web.mainPid('nginx'), edge.mainPid('haproxy'), edge.mainPid('krakend')]);
  const before = await pids();
  t.match(await shoal('revision', 'restore', '1'), { code: 0 });
  t.same(await pids(), before);
  await serves(edge, '8000/', 'shop one');
  await serves(edge, '8080/first', 'shop one');
});

t.test("a takeover that overwrites files and fails returns to the host's own", async (t) => {
  const { spec } = await cluster.ask<AdoptionPlan>('host', 'adopt', 'web');
  const failing = spec
    .replace(/^( +)unit: .*/m, '$&\n$1overwrite: true')
    .replace("return 200 '", "return 500 '")
    .replace('shop one', 'broken');
  const pid = await web.mainPid('nginx');
  t.match(await withSpec(failing, 'apply', '--yes'), { code: 7, text: 'answered 500' });
  t.equal(await web.mainPid('nginx'), pid);
  await serves(web, '8081/', 'shop one');
});
