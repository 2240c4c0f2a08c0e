import type { NodeView } from '@shoal/common';
import t from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import type { Host } from '../../machine/host.js';
import { networkFolder } from '../../machine/network-folder.js';

// Hosts with existing problems: a port or apt is in use, nginx crashes, a mount hangs.

const nfs = await networkFolder();

let cluster: Cluster;
let node: Host;
let fresh: Host;

t.before(async () => {
  cluster = await createCluster({ nodes: ['node1', 'node2'], shared: { '/mnt/media': nfs.path } });
  [node, fresh] = cluster.nodes as [Host, Host];
});

t.teardown(async () => {
  nfs.resume();
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

const spec = (port: number, body: string, more = ''): string => `cluster: shoal
services:
  web: { blueprint: nginx, nodes: [node1], params: { port: ${port}, body: "${body}" } }
${more}rollout: { onFailure: stop, gate: { observe: 0s } }
`;

async function answered(host: Host): Promise<string> {
  return (await cluster.lab.fetch(`http://${host.address}/`).catch(() => ({ body: '' }))).body;
}

async function plan(text: string): Promise<{ code: number | null; text: string }> {
  await cluster.controller.write('/root/planned.yaml', text);
  const { code, stdout, stderr } = await cluster.shoal(['plan', '--on-nodes', '/root/planned.yaml'], {
    check: false,
    timeoutMs: 60_000,
  });
  return { code, text: `${stdout}${stderr}` };
}

t.test('a port in use is refused immediately, with the name of the program', async (t) => {
  const server =
    'use IO::Socket::INET; my $s = IO::Socket::INET->new(LocalPort => 8099, Listen => 9, ReuseAddr => 1); while (my $c = $s->accept) { print $c "HTTP/1.0 200 OK\\r\\n\\r\\n"; close $c }';
  await node.exec(['systemd-run', '--unit=legacy-app', 'perl', '-e', server]);
  const pid = await node.mainPid('legacy-app');
  const message = `Port 8099 is in use by perl (pid ${pid}). Choose another port, or stop that service.`;
  await cluster.lab.waitFor(async () => (await node.exec('ss -ltn')).stdout.includes(':8099 '), {
    what: 'the other program to listen',
  });
  const planned = await plan(spec(8099, 'Hello.'));
  t.equal(planned.code, 7);
  t.ok(planned.text.includes(message), planned.text);

  const begun = performance.now();
  const applied = await cluster.apply(spec(8099, 'Hello.'), 'a taken port', { check: false });
  t.comment(`refused after ${((performance.now() - begun) / 1000).toFixed(1)} s`);
  t.equal(applied.code, 7);
  t.ok(`${applied.stdout}${applied.stderr}`.includes(message), `${applied.stdout}${applied.stderr}`);
  t.match((await cluster.ask<NodeView>('node', 'show', node.name)).failed?.failure.message, message);
  t.not((await node.exec('dpkg -s nginx', { check: false })).code, 0, 'nothing was installed');
  await node.exec('systemctl stop legacy-app');
});

t.test('sites that the first change stops are named', async (t) => {
  await node.install('nginx');
  const site = '/etc/nginx/conf.d/legacy.conf';
  await node.write(site, 'server { listen 8088; location / { return 200 "legacy site\\n"; } }\n');
  await node.exec('systemctl reload-or-restart nginx');
  const planned = await plan(spec(80, 'Hello.'));
  t.equal(planned.code, 0, planned.text);
  t.match(planned.text, `Everything served by ${site} goes offline.`);
  t.notMatch(planned.text, 'sites-enabled/default', "the default site of the package isn't mentioned");
  await cluster.apply(spec(80, 'Hello.'), 'the first change');
  t.match((await cluster.lab.fetch(`http://${node.address}/`)).body, 'Hello.');

  const next = await plan(spec(80, 'Hello again.'));
  t.notMatch(next.text, site, 'it is reported once');
  await cluster.apply(spec(80, 'Hello again.'), 'the next change');
  t.match(
    (await cluster.lab.fetch(`http://${node.address}/`)).body,
    'Hello again.',
    "its own port isn't a conflict",
  );
});

const other = (params: string): string =>
  spec(80, 'Hello again.', `  app: { blueprint: nginx, nodes: [node2], params: { ${params} } }\n`);

t.test('a node whose apt is in use waits and retries automatically', async (t) => {
  // Otherwise the firewall would be the first to wait for apt.
  await fresh.install('nftables');
  // The kernel's struct flock, as apt fills it.
  const hold =
    "use Fcntl qw(F_SETLK F_WRLCK); open my $f, '+>', '/var/lib/dpkg/lock-frontend'; my $l = pack('s s x4 q q l x4', F_WRLCK, 0, 0, 0, 0); fcntl($f, F_SETLK, $l) or die; sleep 40";
  await fresh.exec(['systemd-run', '--unit=upgrades', 'perl', '-e', hold]);
  const pid = await fresh.mainPid('upgrades');
  const begun = performance.now();
  const applied = cluster.apply(other('body: "Hello."'), 'on a fresh host');
  const waits = async (): Promise<boolean> => {
    const { retry } = await cluster.node(fresh);
    return retry?.message === `apt is in use by perl (process ${pid})`;
  };
  await cluster.lab.waitFor(waits, { what: 'the node to say what it waits for', timeoutMs: 40_000 });
  t.equal((await applied).code, 0);
  t.comment(
    `applied after ${((performance.now() - begun) / 1000).toFixed(1)} s, of which apt was in use for 40 s`,
  );
  t.equal(await answered(fresh), 'Hello.');
});

t.test('nginx recovers within seconds from a crash and from a start without DNS', async (t) => {
  const back = async (what: string): Promise<void> => {
    const begun = performance.now();
    await cluster.lab.waitFor(async () => (await answered(fresh)) !== '', { what, timeoutMs: 20_000 });
    t.comment(`${what}: ${((performance.now() - begun) / 1000).toFixed(1)} s`);
  };
  await fresh.exec('systemctl kill --signal=SIGKILL nginx');
  await back('served after a crash');

  const name = `${node.address} backend.example`;
  await fresh.exec(`echo '${name}' >> /etc/hosts`);
  await cluster.apply(other('upstreams: ["backend.example:80"]'), 'a backend with a name');
  t.equal(await answered(fresh), 'Hello again.');
  await fresh.exec("cp /etc/hosts /root/hosts && sed '/backend.example/d' /root/hosts > /etc/hosts");
  await fresh.exec('systemctl stop nginx; systemctl start nginx', { check: false });
  t.equal(await answered(fresh), '');
  await fresh.exec('cat /root/hosts > /etc/hosts');
  await back('served once the name is known');
});

t.test('an upgrade can be undone even if the package sources no longer have the old version', async (t) => {
  const version = async (): Promise<string> =>
    (await fresh.exec(['dpkg-query', '--show', 'socat'])).stdout.trim().split('\t')[1] ?? '';
  await fresh.install('socat');
  const offered = await version();
  await fresh.exec(
    `cd /root && apt-get download socat && dpkg-deb --raw-extract socat_*.deb old && sed -i 's/^Version: .*/&~old/' old/DEBIAN/control && dpkg-deb --build old old.deb && dpkg --install old.deb`,
  );
  t.equal(await version(), `${offered}~old`);
  await cluster.addBlueprint('tool', {
    'blueprint.yaml': `name: tool
version: 1.0.0
description: A package, and a command that fails after it
parameters: {}
steps:
  - { id: package, type: package, name: socat, version: "${offered}" }
  - { id: fail, type: exec, command: ["sh", "-c", "dpkg-query -W socat; false"] }
process: { unit: tool.service, command: ["true"] }
`,
  });
  const text = other('body: "Hello."').replace(
    'rollout:',
    '  tool: { blueprint: tool, nodes: [node2] }\nrollout:',
  );
  const applied = await cluster.apply(text, 'an upgrade', { check: false });
  t.equal(applied.code, 7);
  const { failed } = await cluster.node(fresh);
  t.match(failed?.failure, { step: 'fail', undone: true, output: `socat\t${offered}` });
  t.equal(await version(), `${offered}~old`);
  t.equal((await fresh.exec('socat -V')).code, 0);
});

t.test('a mount that hangs is named, and holds up neither later changes nor other services', async (t) => {
  const app = (port: number, answer: string, writablePaths: readonly string[] = []) => {
    const server = `require('node:http').createServer((_, response) => response.end('${answer}')).listen(${port})`;
    const params = { package: 'sed', command: ['/usr/lib/shoal/node', '-e', server], port, writablePaths };
    return { blueprint: 'app', nodes: ['node2'], params: { ...params, localBackups: false } };
  };
  const apply = async (notes: object, blog: object) => {
    const wanted = { cluster: 'shoal', rollout: { gate: { observe: '0s' } }, services: { notes, blog } };
    const { code, stdout, stderr } = await cluster.apply(JSON.stringify(wanted), 'mounts', { check: false });
    return `${code}: ${stdout}${stderr}`;
  };
  const answer = async (port: number) => (await cluster.lab.fetch(`http://${fresh.address}:${port}/`)).body;
  const notes = (version: string) => app(7000, version, ['/mnt/media']);
  const status = async () => (await cluster.shoal(['status'], { check: false })).stdout;
  const isNamed = async () => (await status()).includes('server of /mnt/media');
  t.match(await apply(notes('1'), app(7001, '1')), /^0: /);

  nfs.hang();
  for (const version of ['2', '3']) {
    const begun = performance.now();
    const refused = await apply(notes(version), app(7001, '1'));
    t.comment(`after ${((performance.now() - begun) / 1000).toFixed(1)} s: ${refused}`);
    t.match(refused, /^7: .*the mount \/mnt\/media doesn't answer/s);
  }
  await cluster.lab.waitFor(isNamed, { what: 'the status to name the mount' });
  t.comment(await status());
  t.match(await apply(notes('1'), app(7001, '2')), /^0: /);
  t.same([await answer(7000), await answer(7001)], ['1', '2']);

  nfs.resume();
  await cluster.lab.waitFor(async () => !(await isNamed()), { what: 'the notice to end' });
  t.match(await apply(notes('4'), app(7001, '2')), /^0: /);
  t.equal(await answer(7000), '4');
});
