import { X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { type ManifestService, presentedChain } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import type { SignCertificate } from '../../trust/certificates/issuer.js';
import type { KeyPair } from '../../trust/certificates/supply.js';
import {
  balancers,
  dataDirectory,
  fewer,
  manifest,
  programs,
  serving,
} from '../built-in/balancers.test.support.js';
import { Backend } from '../testing/backend.test.support.js';
import { fetchText, manifestOf, member, startHost, type TestHost } from '../testing/harness.test.support.js';
import { testAuthority, testPair } from './test-supply.test.support.js';

const network = await ownNetwork('127.118');

/** What the host reports about a certificate. */
function inUse(host: TestHost, name: string) {
  return host.converger.report().supply?.certificates?.find((used) => used.name === name);
}

function inForce(host: TestHost, { name, version }: KeyPair): Promise<unknown> {
  return until(`version ${version} of ${name}`, () => inUse(host, name)?.version === version);
}

function filesOf({ dataDir }: TestHost, name: string): string[] {
  const directory = join(dataDir, 'certificates', name);
  return existsSync(directory) ? readdirSync(directory) : [];
}

/** A service without a process, whose file `out` has this content. */
function writer(content: string, names: readonly string[], validate = ['true']): ManifestService {
  const path = '{{ service.directory }}/out';
  return {
    name: 'writer',
    blueprint: 'writer',
    blueprintVersion: '1.0.0',
    params: Object.fromEntries(names.map((name) => [name, { certificate: name }])),
    ...(names.length === 0 ? {} : { certificates: names.map((name) => ({ path: [name], name })) }),
    variables: {},
    steps: [{ type: 'file', id: 'out', path, content, validate }],
    process: { command: ['true'] },
    health: null,
    metrics: [],
    logs: [],
  };
}

function written({ dataDir }: TestHost): string {
  return readFileSync(join(dataDir, 'services/writer/out'), 'utf8');
}

for (const [index, balancer] of balancers.entries()) {
  const skip = needs(...programs[balancer]);
  t.test(`${balancer} serves each version that it accepts`, { skip }, async (t) => {
    const [own, backendHost] = [`${network}.${index + 1}`, `${network}.${index + 11}`];
    const start = () => startHost(t, { dataDir, address: own, members: [member('lb', own)] });
    const served = async () =>
      (await presentedChain({ host: own, port: 8443, timeoutMs: 5000 }))[0]?.serialNumber;
    const serialOf = ({ chain }: KeyPair) => new X509Certificate(chain).serialNumber;
    const dataDir = dataDirectory(t);
    const host = await start();
    const first = await host.supply.certificate('shop', ['shop.example']);
    const shop = { certificate: 'shop' };
    const params = { listenOn: 'node', listenPort: 8080, tlsPort: 8443, tlsCertificate: shop, tlsKey: shop };
    const report = await host.converge(
      manifest(balancer, 1, { ...params, tlsRedirect: false, ...fewer[balancer] }),
    );
    t.strictSame([report.failure, await served()], [null, serialOf(first)]);
    t.equal(statSync(join(dataDir, 'certificates/shop', `${first.version}.pem`)).mode & 0o777, 0o600);
    t.strictSame(host.converger.inForce().services[0]?.follows?.certificates, [], 'not reported as a file');

    const second = await host.supply.certificate('shop', ['shop.example']);
    await inForce(host, second);
    await until('the new version to be served', async () => (await served()) === serialOf(second));
    await until('the old file to be deleted', () => filesOf(host, 'shop').join() === `${second.version}.pem`);

    const bad = await host.supply.certificate('shop', ['shop.example'], { key: first.key });
    await until('the refusal', () => inUse(host, 'shop')?.problem);
    t.match(inUse(host, 'shop'), {
      version: second.version,
      problemVersion: bad.version,
      problem: /is invalid/,
    });
    const backend = new Backend(backendHost, 18400);
    await backend.start();
    t.teardown(() => backend.die());
    host.members.push(serving('gateway', backendHost));
    host.converger.factsChanged();
    await until('the new member', async () =>
      (await fetchText(`http://${own}:8080/`))?.includes(backendHost),
    );
    t.equal(await served(), serialOf(second), 'the version in force stays');

    await host.converger.stop();
    const again = await start();
    await until('the refusal after a restart', () => inUse(again, 'shop')?.problem);
    t.equal(await until('the service', () => served().catch(() => undefined)), serialOf(second));
    await inForce(again, await again.supply.certificate('shop', ['shop.example']));
    t.match(inUse(again, 'shop'), { pending: false, problem: /^$/ });
  });
}

t.test('a refused certificate does not hold back the others that came with it', async (t) => {
  const host = await startHost(t, { dataDir: dataDirectory(t) });
  const names = ['a', 'b', 'c'];
  const old = await Promise.all(names.map((name) => host.supply.certificate(name, [name])));
  const validate = ['sh', '-c', '! grep -l refused $(cat "$0")', '{{ staged }}'];
  await host.converge(manifestOf(1, writer('{{ params.a }} {{ params.b }} {{ params.c }}', names, validate)));
  const [a, b, c] = await Promise.all([testPair('a', ['a']), testPair('b', ['b']), testPair('c', ['c'])]);
  host.converger.supply({ pairs: [a, { ...b, key: 'refused' }, c], orders: [], ca: '' });
  await Promise.all([inForce(host, a), inForce(host, c)]);
  t.match(inUse(host, 'b'), { version: old[1]?.version, problem: /^writer\/out: the new .* is invalid/ });

  await host.converge(manifestOf(2, writer('{{ params.b }}', ['b'])));
  await t.resolves(inForce(host, b), 'another configuration tries it again');
  await until('unused files to be deleted', () => filesOf(host, 'b').length === 1);
});

t.test('an expired version does not replace a valid one', async (t) => {
  const host = await startHost(t, { dataDir: dataDirectory(t) });
  const { version } = await host.supply.certificate('a', ['a']);
  await host.converge(manifestOf(1, writer('{{ params.a }}', ['a'])));
  host.converger.supply({ pairs: [await testPair('a', ['a'], -2)], orders: [], ca: '' });
  await until('the refusal', () => inUse(host, 'a')?.problem);
  t.match(inUse(host, 'a'), { version, problem: /^it expired on / });
});

t.test('an expired version is replaced even if the service stays unhealthy', async (t) => {
  const host = await startHost(t, { dataDir: dataDirectory(t) });
  const peer = createServer().listen(8080, `${network}.99`);
  t.teardown(() => peer.close());
  host.converger.supply({ pairs: [await testPair('a', ['a'], -2)], orders: [], ca: '' });
  const service = writer('{{ params.a }}', ['a']);
  const steps = service.steps.map((step) => ({ ...step, notify: 'reload' as const }));
  const health = { url: `tcp://${network}.99:8080`, interval: '50ms', healthyFor: '50ms', deadline: '500ms' };
  t.equal((await host.converge(manifestOf(1, { ...service, steps, health }))).failure, null);
  peer.close();
  const valid = await host.supply.certificate('a', ['a']);
  await inForce(host, valid);
  await host.supply.certificate('a', ['a']);
  await until('the next one to fail', () => inUse(host, 'a')?.problem);
  t.equal(inUse(host, 'a')?.version, valid.version, 'a valid one is still restored');
});

t.test('no rollback restores an expired version', async (t) => {
  const isFirst = ['grep', '-q', '{{ params.a }}'];
  const plain = writer('{{ params.a }}', ['a']);
  /** With a last step that fails for any other certificate than the first. */
  const failing = (name: string): ManifestService => {
    const first = '{{ service.directory }}/first';
    const command = ['cp', '{{ service.directory }}/out', first];
    return {
      ...plain,
      name,
      steps: [
        ...plain.steps,
        { type: 'exec', id: 'first', check: ['test', '-e', first], command },
        { type: 'exec', id: 'peer', check: [...isFirst, first], command: ['false'] },
      ],
    };
  };
  const other = { ...failing('other'), certificates: [{ path: ['a'], name: 'b' }] };
  const broken = {
    ...plain,
    steps: [...plain.steps, { type: 'exec', id: 'new', command: ['false'] } as const],
  };
  const cases: [string, ManifestService[], ManifestService?][] = [
    ['a later step fails', [failing('writer')]],
    ['another service fails', [plain, other]],
    ['a revision that arrives with it fails', [plain], broken],
  ];
  for (const [what, services, next] of cases) {
    const host = await startHost(t, { dataDir: dataDirectory(t) });
    const supply = async (days: number) => {
      const pairs = [await testPair('a', ['a'], days), await testPair('b', ['b'])] as const;
      host.converger.supply({ pairs, orders: [], ca: '' });
      return pairs[0];
    };
    await supply(-2);
    t.equal((await host.converge(manifestOf(1, ...services))).failure, null);
    const valid = await supply(30);
    if (next) t.match((await host.converge(manifestOf(2, next))).failure, { step: 'new' });
    await inForce(host, valid);
    t.match(written(host), valid.version, what);
    t.notOk(
      host.events.some(({ service, step, kind }) => `${service}/${step} ${kind}` === 'writer/out undone'),
    );
  }
});

t.test('a refused CRL is reported, and does not hold back the members', async (t) => {
  const host = await startHost(t, { dataDir: dataDirectory(t) });
  const { ca, ...pair } = await host.supply.certificate('a', ['a']);
  const supply = (crl: string) => host.converger.supply({ pairs: [pair], orders: [], ca, crl });
  supply('first');
  const validate = ['sh', '-c', '! grep refused "$0"', '{{ staged }}'];
  await host.converge(
    manifestOf(1, writer('{{ members.size }} {{ certificates[params.a].crl }}', ['a'], validate)),
  );
  supply('refused');
  t.match(await until('the refusal', () => inUse(host, 'a')?.problem), 'is invalid');
  host.members.push(member('two', '127.0.0.2'));
  host.converger.factsChanged();
  await until('the members', () => written(host) === '2 first');
  supply('next');
  await until('the next list', () => written(host) === '2 next' && !inUse(host, 'a')?.pending);
});

t.test('templates get the parts of a certificate, but no output shows its key', async (t) => {
  const host = await startHost(t, { dataDir: dataDirectory(t) });
  const first = await host.supply.certificate('a', ['a.example']);
  const content =
    '{% assign c = certificates[params.a] %}{{ c.name }} {{ c.hosts }} {{ c.caFile }}\n{{ c.key }}';
  await host.converge(manifestOf(1, writer(content, ['a'])));
  const caFile = join(host.dataDir, 'certificates/_ca.pem');
  t.equal(written(host), `a a.example ${caFile}\n${first.key}`);
  t.equal(readFileSync(caFile, 'utf8'), first.ca);
  const second = await host.supply.certificate('a', ['a.example']);
  await inForce(host, second);
  const failing = writer(`${content}#`, ['a'], ['sh', '-c', 'cat "$0"; exit 1', '{{ staged }}']);
  const report = await host.converge(manifestOf(2, failing));
  t.match(report.failure?.output, '[secret key of a]');
  const stored = ['state.json', 'certificates'].map((file) =>
    readFileSync(join(host.dataDir, 'converge', file)),
  );
  const shown = JSON.stringify([report, host.events, stored.join()]);
  const lines = [first, second].flatMap(({ key }) => key.trim().split('\n').slice(1, -1));
  t.strictSame(
    lines.filter((line) => shown.includes(line)),
    [],
  );
});

t.test('a replicated service changes to its own key, and never returns to a shared one', async (t) => {
  const authority = await testAuthority();
  let isReachable = true;
  const sign: SignCertificate = async (_name, csrPem, service) => {
    if (!isReachable) throw new Error('no controller');
    const request = { csrPem, commonName: service ?? 'shared', hosts: ['a'], days: 30, now: Date.now() };
    return { ...(await authority.issueService(request)), lifetimeMs: 86_400_000 };
  };
  const dataDir = dataDirectory(t);
  let host = await startHost(t, { dataDir, sign });
  const supply = (required?: boolean, version = '1') => {
    const identities = required === undefined ? [] : [{ service: 'writer', certificates: ['a'], required }];
    const orders = [{ name: 'a', version, hosts: ['a'] }];
    host.converger.supply({ pairs: [], orders, identities, ca: authority.certificatePem });
  };
  const content = "{{ certificates[params.a].peerName | default: 'any' }}|{{ certificates[params.a].chain }}";
  const stateOf = (service: string) => {
    const [peerName, chain = ''] = readFileSync(join(dataDir, 'services', service, 'out'), 'utf8').split('|');
    return `${new X509Certificate(chain).subject} ${peerName}`;
  };
  const lacking = () => host.converger.report().supply?.withoutIdentity ?? [];
  const services = [
    { ...writer(content, ['a']), peers: ['one'] },
    { ...writer(content, ['a']), name: 'neighbor' },
  ];
  supply();
  await host.converge(manifestOf(1, ...services));
  t.strictSame([stateOf('writer'), lacking()], ['CN=shared any', ['writer']]);

  isReachable = false;
  supply(false);
  await until('the problem', () => inUse(host, 'a')?.problem);
  t.strictSame([stateOf('writer'), lacking()], ['CN=shared any', ['writer']]);
  isReachable = true;
  supply(false);
  await until('its own key', () => lacking().length === 0);
  t.equal(stateOf('writer'), 'CN=writer any');
  supply(true);
  await until('the name', () => stateOf('writer') === 'CN=writer writer.peers.shoal.internal');

  await host.converger.stop();
  host = await startHost(t, { dataDir, sign });
  supply(undefined, '2');
  await host.converge(manifestOf(2, ...services));
  t.strictSame(['writer', 'neighbor'].map(stateOf), [
    'CN=writer writer.peers.shoal.internal',
    'CN=shared any',
  ]);
  supply(false, '2');
  await until('the renewal', () => inUse(host, 'a')?.version === '2' && !inUse(host, 'a')?.pending);
  t.equal(stateOf('writer'), 'CN=writer writer.peers.shoal.internal');
});

t.test("an operator's files in the directory stay when old versions are deleted", async (t) => {
  const host = await startHost(t, { dataDir: dataDirectory(t) });
  mkdirSync(join(host.dataDir, 'certificates/console'), { recursive: true });
  writeFileSync(join(host.dataDir, 'certificates/console/privkey.pem'), 'theirs');
  await host.supply.certificate('a', ['a']);
  await host.converge(manifestOf(1, writer('{{ params.a }}', ['a'])));
  const { version } = await host.supply.certificate('a', ['a']);
  await until('the old file to be deleted', () => filesOf(host, 'a').join() === `${version}.pem`);
  await host.converger.stop();
  t.strictSame(filesOf(host, 'console'), ['privkey.pem']);
});

t.test('a dry run validates with files that exist only during it', async (t) => {
  const host = await startHost(t, { dataDir: dataDirectory(t) });
  const wanted = manifestOf(1, writer('', ['a'], ['grep', '-q', 'PRIVATE KEY', '{{ params.a }}']));
  t.match(await host.converger.check(wanted), [
    { step: 'certificates', problem: /didn't send certificate "a"/ },
  ]);
  const supply = { pairs: [await testPair('a', ['a'])], orders: [], ca: '' };
  const differences = await host.converger.check(wanted, [], supply);
  t.strictSame(
    differences.map(({ step, problem }) => [step, problem]),
    [['out', undefined]],
  );
  t.strictSame(filesOf(host, 'a'), []);
});

t.test('a deleted or changed file is drift, and is repaired', async (t) => {
  const host = await startHost(t, { dataDir: dataDirectory(t), driftIntervalMs: 50 });
  await host.supply.certificate('a', ['a']);
  await host.converge(manifestOf(1, writer('{{ params.a }}', ['a'])));
  const path = written(host);
  const content = readFileSync(path, 'utf8');
  const drifts = () => host.converger.report().drifts?.found ?? [];
  for (const damage of [
    () => rmSync(join(path, '../..'), { recursive: true }),
    () => writeFileSync(path, 'x'),
  ]) {
    damage();
    const drift = await until('the drift', () => drifts().find(({ step }) => step === 'certificate:a'));
    t.match(drift.difference, 'not shown');
    t.equal((await host.converger.repair('')).failure, null);
    t.equal(readFileSync(path, 'utf8'), content);
    await until('its end', () => drifts().length === 0);
  }
});

t.test('challenges reach the templates, and outlast a restart', async (t) => {
  const dataDir = dataDirectory(t);
  const host = await startHost(t, { dataDir });
  const content = '{{ members.size }}{% if acme %} {{ acme.thumbprint }} {{ acme.hosts }}{% endif %}';
  const validate = ['sh', '-c', '! grep refused "$0"', '{{ staged }}'];
  await host.converge(manifestOf(1, writer(content, [], validate)));
  t.equal(written(host), '1');
  host.supply.acme({ thumbprint: 'print', hosts: ['a.example'] });
  await until('the report', () => host.converger.report().supply?.challenges);
  await host.converger.stop();

  const again = await startHost(t, {
    dataDir,
    members: [member('one', '127.0.0.1'), member('two', '127.0.0.2')],
  });
  await until('the members', () => written(again) === '2 print a.example');
  again.supply.acme({ thumbprint: 'print', hosts: ['refused.example'] });
  again.members.pop();
  await until('the members, with the challenges in force', () => written(again) === '1 print a.example');
  again.supply.acme({ thumbprint: 'print', hosts: [] });
  await until('their end', () => written(again) === '1' && again.converger.report().supply === null);
});
