import type { RolloutView } from '@shoal/common';
import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { startTraffic } from '../../cluster/traffic.js';

// What a rollback reports, and which applications are restored when they go bad after their rollout.

t.setTimeout(1_500_000);
const cluster = await createCluster({ nodes: ['web-1', 'web-2'] });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab } = cluster;
const [one, two] = [lab.host('web-1'), lab.host('web-2')];
const url = `http://${one.address}/`;

/** Files in /srv keep a version from starting, or make it fail all requests except its health check. */
const program = String.raw`use IO::Socket::INET;
my ($version, $delay) = @ARGV;
die "$version cannot start" if -e "/srv/dead-$version";
$SIG{PIPE} = $SIG{CHLD} = 'IGNORE';
my $server = IO::Socket::INET->new(LocalPort => $ENV{PORT}, Listen => 99, ReuseAddr => 1) or die;
while (1) {
  my $client = $server->accept or next;
  next if fork;
  my $status = <$client> !~ m{/ok} && -e "/srv/bad-$version" ? 500 : 200;
  while (<$client>) { last if /^\s*$/ }
  sleep $delay;
  print $client "HTTP/1.1 $status X\r\nConnection: close\r\nContent-Length: 2\r\n\r\n$version";
  exit;
}
`;

async function shoal(command: string, input = ''): Promise<string> {
  const options = { check: false, input, timeoutMs: 400_000 };
  const { code, stdout, stderr } = await cluster.shoal(command.split(' '), options);
  t.comment(`$ shoal ${command}\n${stdout}${stderr}`);
  return `${code}: ${stdout}${stderr}`.replace(/\s+/g, ' ');
}

const apply = (services: object) => shoal('apply - --yes', JSON.stringify({ cluster: 'shoal', services }));

function app(name: string, args: readonly string[], params: object = {}): object {
  const command = ['perl', `/run/shoal-app/${name}/main.pl`, ...args];
  const usual = {
    package: 'perl-base',
    command,
    files: { 'main.pl': program },
    port: 8080,
    healthPath: '/ok',
  };
  return { blueprint: 'app', nodes: 'all', params: { ...usual, ...params } };
}

const release = (version: string, params: object = {}, more: object = {}) =>
  apply({
    shop: { ...app('shop', [version], params), ...more },
    lb: { blueprint: 'haproxy', nodes: ['web-1'], params: { service: 'shop', checkPath: '/ok' } },
  });

const newest = async () =>
  JSON.parse((await cluster.shoal(['rollout', 'show', '--json'])).stdout) as RolloutView;
const versions = () =>
  Promise.all([one, two].map(async (host) => (await host.exec(`curl -s ${host.address}:8080`)).stdout));

/** Releases a version under traffic, and breaks it once its rollout has succeeded. Resolves with the watch's result. */
async function goesBad(t: Test, version: string, params?: object, more?: object): Promise<string> {
  const traffic = startTraffic(lab, [url], 100);
  t.teardown(() => traffic.stop());
  await one.exec(`curl -s --rate 20/s '${url}?[1-100]'`);
  t.match(await release(version, params, more), /^0: /);
  const { revision } = await newest();
  const brokenAt = Date.now();
  await Promise.all([one, two].map((host) => host.exec(`touch /srv/bad-${version}`)));
  // A node takes longer to count as bad if the minute before its change has errors of an earlier release.
  const isDecided = async () => {
    const { revision: latest, watch } = await newest();
    return latest > revision || (watch?.status !== 'watching' && !watch?.isCauseUnclear);
  };
  await lab.waitFor(isDecided, { what: "the watch's decision", timeoutMs: 180_000 });
  const result = await shoal(`rollout show --revision ${revision}`);
  if ((await newest()).revision > revision) t.match(await shoal('rollout watch'), /^0: /);
  const { requests = 0, failures = [] } = (await traffic.stop())[url] ?? {};
  const seconds = Math.round(((failures.at(-1)?.at ?? brokenAt) - brokenAt) / 1000);
  t.comment(`${failures.length} of ${requests} requests failed, the last one ${seconds} s after the fault`);
  return result;
}

t.test("a rollback says that the old version is back, but doesn't work", async (t) => {
  const files = (first: string) => {
    const command = ['sh', '-c', `cd /var/lib/shoal-app/files; ${first}; exec python3 -m http.server 8090`];
    const params = { package: 'python3', port: 8090, healthPath: '/ok', startTimeout: '20s', command };
    const slow = app('slow', ['v1', '6'], { port: 8091, healthTimeout: '15s' });
    return apply({
      files: { blueprint: 'app', nodes: ['web-1'], params },
      slow: { ...slow, nodes: ['web-2'] },
    });
  };
  t.match(
    await files('test -e once || touch once ok'),
    /^0: .*web-2 slow: [^/]*rehearsal: GET \/ 200/,
    'an answer of 6 s passes the health check and the rehearsal with healthTimeout',
  );
  const output = await files('rm -f ok');
  t.match(output, /^7: .*the previous version of files is back, but doesn't work: not healthy .* 404/);
  t.notMatch(output, /were undone|last good configuration/);
  t.match((await newest()).nodes[0]?.failure, { undone: true, rollbackFailure: { service: 'files' } });
  for (const command of ['rollout show', 'status', 'events'])
    t.match(await shoal(command), "The previous version is back, but doesn't work on web-1", command);
});

t.test('an application without data is restored', async (t) => {
  t.match(await release('v1', {}, { startsEmpty: true }), /^0: /);
  t.match(await goesBad(t, 'v2'), /went bad afterwards, so revision \d+ was restored/);
  t.same(await versions(), ['v1', 'v1']);
  t.equal((await one.exec(`curl -s '${url}?[1-20]'`)).stdout, 'v1'.repeat(20));
});

t.test('with data and a migration, it is restored if it declares that safe', async (t) => {
  await two.exec('touch /var/lib/shoal-app/shop/orders');
  const tasks = { migrate: { command: ['true'], beforeRollout: true } };
  t.match(await goesBad(t, 'v3', { restore: 'safe' }, { tasks }), 'was restored');
  t.same(await versions(), ['v1', 'v1']);
});

t.test('otherwise a file on one node prevents that, and the status says so', async (t) => {
  const reason = 'Not restored: shop has files in /var/lib/shoal-app/shop on web-2';
  t.match(await goesBad(t, 'v4'), reason);
  // Alerts are checked every two seconds.
  const isAlerted = async () => (await shoal('status')).includes('shop answers worse');
  await lab.waitFor(isAlerted, { what: 'the alert', timeoutMs: 30_000 });
  t.match(await shoal('status'), reason);
  t.same(await versions(), ['v4', 'v4']);
});

t.test("a node of an earlier batch that can't go back says so", async (t) => {
  await one.exec('touch /srv/dead-v4');
  await two.exec('rm /srv/bad-v4; touch /srv/dead-v5');
  const output = await release('v5');
  t.same(await versions(), ['v5', 'v4']);
  t.match(output, /^7: .*The rollback failed on web-1.*v4 cannot start.*the node keeps the new version/);
});
