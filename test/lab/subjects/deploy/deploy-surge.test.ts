import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { startTraffic } from '../../cluster/traffic.js';

// A single instance with a second copy, behind a load balancer on its own node and one on another.

t.setTimeout(900_000);
const cluster = await createCluster({ nodes: ['lb', 'web'] });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab } = cluster;
const [lb, web] = [lab.host('lb'), lab.host('web')];

/** Its start takes longer than the clients wait, so held requests would fail. It ends at once on SIGTERM. */
const program = (version: string, status: number, port: string): string => String.raw`use IO::Socket::INET;
$SIG{PIPE} = $SIG{CHLD} = 'IGNORE';
sleep 4;
my $server = IO::Socket::INET->new(LocalPort => ${port}, Listen => 99, ReuseAddr => 1) or die "cannot listen: $@";
while (1) {
  my $client = $server->accept or next;
  next if fork;
  while (<$client>) { last if /^\s*$/ }
  print $client "HTTP/1.1 ${status} X\r\nConnection: close\r\nContent-Length: 7\r\n\r\n${version} $ENV{PORT}";
  exit;
}
`;

async function shoal(command: string, input = ''): Promise<string> {
  const { code, stdout, stderr } = await cluster.shoal(command.split(' '), {
    check: false,
    input,
    timeoutMs: 300_000,
  });
  t.comment(`$ shoal ${command}\n${stdout}${stderr}`);
  return `${code}: ${stdout}${stderr}`.replace(/\s+/g, ' ');
}

function release(version: string, status = 200, port = '$ENV{PORT}'): Promise<string> {
  const params = {
    package: 'perl-base',
    command: ['perl', '/run/shoal-app/shop/main.pl'],
    files: { 'main.pl': program(version, status, port) },
    port: 8080,
    surgePort: 8081,
  };
  const services = {
    shop: { blueprint: 'app', nodes: ['web'], params },
    near: { blueprint: 'haproxy', nodes: ['web'], params: { service: 'shop' } },
    far: { blueprint: 'nginx-lb', nodes: ['lb'], params: { service: 'shop' } },
  };
  return shoal('apply - --yes', JSON.stringify({ cluster: 'shoal', services }));
}

const serves = (body: string, host = lb) =>
  lab.waitFor(async () => (await lb.exec(`curl -sm 2 ${host.address}`)).stdout === body, {
    what: `${body} from ${host.address}`,
    timeoutMs: 180_000,
  });
const hasNoCopy = () => web.exec('! systemctl is-active shoal-surge-shop');

/** No request fails during the work, and clients get exactly these answers. */
async function underTraffic(
  t: Test,
  answers: readonly string[],
  work: () => Promise<unknown>,
): Promise<void> {
  const traffic = startTraffic(lab, [`http://${lb.address}/`, `http://${web.address}/`], 100);
  await work().catch((thrown: Error) => t.error(thrown));
  for (const [url, { requests, failures, bodies }] of Object.entries(await traffic.stop())) {
    t.comment(`${url}: ${failures.length} of ${requests} requests failed; ${JSON.stringify(bodies)}`);
    t.same([failures, Object.keys(bodies)], [[], answers]);
  }
  await t.resolves(hasNoCopy());
}

t.test('a first start needs no copy', { bail: true }, async (t) => {
  t.match(await release('v1'), /^0: (?!.*second copy on)/);
  for (const host of [lb, web]) await serves('v1 8080', host);
  // Workers from before the reload, which know no backend, accept connections for another 100 ms.
  const hasSettled = `test "$(curl -s --rate 20/s -H 'Connection: close' -w '\\n' '${lb.address}/?[1-10]' | uniq)" = 'v1 8080'`;
  await lab.waitFor(() => lb.exec(hasSettled), { what: 'ten good answers in a row' });
});

t.test('a release starts beside the old version, and takes over', (t) =>
  underTraffic(t, ['v1 8080', 'v2 8081', 'v2 8080'], async () =>
    t.match(await release('v2'), /^0: (?!.*not verified: (near|far|this))/),
  ),
);

t.test('a broken release gets no request, and the old process is never touched', (t) =>
  underTraffic(t, ['v2 8080'], async () => {
    const pid = await web.mainPid('shoal-app-shop');
    t.match(await release('v3', 500), /^7: .*GET \/.*500/);
    t.match(await release('v4', 200, '8080'), /^7: .*must listen on port 8081.*last output: cannot listen/);
    t.equal(await web.mainPid('shoal-app-shop'), pid);
  }),
);

t.test('a restart uses the copy too', (t) =>
  underTraffic(t, ['v2 8080', 'v2 8081'], async () => t.match(await shoal('service restart shop'), /^0: /)),
);

t.test('the copy keeps serving if the agent is killed', (t) =>
  underTraffic(t, ['v2 8080', 'v5 8081', 'v5 8080'], async () => {
    const pid = await web.mainPid('shoal-app-shop');
    const releasing = release('v5');
    await lab.waitFor(async () => (await web.mainPid('shoal-app-shop')) !== pid, {
      what: 'the restart',
      timeoutMs: 180_000,
    });
    await web.exec('systemctl kill --kill-who=main -s KILL shoal-agent');
    t.match(await releasing, /^0: /);
  }),
);

t.test('after a power cut, the instance serves and no copy stays', async (t) => {
  const releasing = release('v6');
  await serves('v6 8081');
  await web.powerCut();
  await web.boot();
  t.match(await releasing, /^0: /);
  for (const host of [lb, web]) await serves('v6 8080', host);
  await lab.waitFor(hasNoCopy, { what: 'the copy to end' });
});
