import { execFile } from 'node:child_process';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { ShoalError } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { SignJWT } from 'jose';
import t from 'tap';
import {
  createPins,
  issueCertificate,
  pinned,
  pinServices,
  serve,
  service,
} from './image-pins.test.support.js';
import { digestOf, startRegistry, type TestRegistry, testLogin } from './registry.test.support.js';

process.env['no_proxy'] = '*';
const skip = needs('docker-registry', 'openssl');
let registry: TestRegistry;
let host: string;
let certificate: ReturnType<typeof issueCertificate>;
let ca: string;
let directory: string;
let tls: { certificate: string; key: string };
let web: string;
if (!skip) {
  registry = await startRegistry(t);
  host = registry.host;
  certificate = issueCertificate(t);
  ({ ca, directory } = certificate);
  tls = { certificate: join(directory, 'server.pem'), key: join(directory, 'server.key') };
  web = await registry.push('team/web:1');
}
const nodes = [
  { name: 'n1', site: 'a', architecture: 'x64' },
  { name: 'n2', site: 'b', architecture: 'arm64' },
  { name: 'n3', site: 'b' },
];
const login = { username: testLogin.username, password: { secret: 'pull' } };
const right = { secret: () => testLogin.password };
const wrong = { secret: () => 'wrong' };

t.test('tags are pinned to the digests that skopeo finds', { skip: skip || needs('skopeo') }, async (t) => {
  for (const format of ['oci', 'docker'] as const) {
    for (const architectures of [['amd64'], ['arm64', 'amd64']]) {
      const name = `${format}:${architectures.length}`;
      await registry.push(name, { format, architectures });
      const inspect = ['inspect', '--tls-verify=false', '--raw', `docker://${host}/${name}`];
      const { stdout } = await promisify(execFile)('skopeo', inspect);
      t.equal(await pinned(`${host}/${name}`), digestOf(stdout), name);
    }
  }
});

t.test('a moved tag gets its new digest', { skip }, async (t) => {
  const pins = createPins();
  const lines = service('web', `${host}/moved`);
  const pinsOf = (digest: string) => ({ web: { [`${host}/moved:latest`]: { digest } } });
  const previous = pinsOf(await registry.push('moved'));
  t.strictSame(await pinServices(lines, { pins }), { images: previous, warnings: [] });
  const images = pinsOf(await registry.push('moved', { content: 'new' }));
  t.strictSame(await pinServices(lines, { pins, previous }), { images, warnings: [] });
});

t.test('each node needs a variant for its architecture', { skip }, async (t) => {
  const both = await registry.push('both', { architectures: ['amd64', 'arm64', 'unknown'] });
  t.equal(await pinned(`${host}/both`, undefined, { nodes }), both);
  await t.rejects(pinned(`${host}/team/web:1`, undefined, { nodes }), {
    reason: 'spec-image-unusable',
    message: `cluster.yaml:6:14: services.web.params.image: ${host}/team/web:1 has no variant for arm64 (n2); it has amd64. Use an image that has it, or run the service on other nodes.`,
  });
  await registry.push('windows', { os: 'windows' });
  await t.rejects(pinned(`${host}/windows`), /no variant for amd64 \(n1\); it has none for Linux/);
});

t.test('overrides have their own images, even for a site without nodes', { skip }, async (t) => {
  const arm = await registry.push('arm', { architectures: ['arm64'] });
  const later = await registry.push('later');
  const lines = (b: string) => [
    ...service('web', `${host}/team/web:1`),
    `  perSite: { b: { image: "${host}/${b}" }, c: { image: "${host}/later" } }`,
  ];
  t.strictSame((await pinServices(lines('arm'), { nodes })).images['web'], {
    [`${host}/team/web:1`]: { digest: web },
    [`${host}/arm:latest`]: { digest: arm },
    [`${host}/later:latest`]: { digest: later },
  });
  const overridden = await pinServices(lines('arm'), { nodes: nodes.filter(({ site }) => site === 'b') });
  t.hasProp(overridden.images['web'] ?? {}, `${host}/team/web:1`, 'for a node that joins at another site');
  await t.rejects(
    pinServices(lines('typo'), { nodes }),
    /^cluster.yaml:8:28: services.web.perSite.b.image: /,
  );
});

t.test('missing images and Helm charts are all reported', { skip }, async (t) => {
  await registry.push('chart', { configType: 'application/vnd.cncf.helm.config.v1+json' });
  const lines = ['team/web:2', 'other', 'chart'].flatMap((name, at) => service(`s${at}`, `${host}/${name}`));
  const { problems } = (await pinServices(lines).catch((error) => error)) as ShoalError;
  t.strictSame(
    problems.map(({ message }) => message.replace(host, 'R')),
    [
      'services.s0.params.image: R/team/web:2: The registry has no such image or tag. Check the name.',
      'services.s1.params.image: R/other:latest: The registry has no such image or tag. Check the name.',
      'services.s2.params.image: R/chart:latest: It is a Helm chart, not a container image. Use the name of an image.',
    ],
  );
});

t.test('mistakes in the spec are found without a registry', { skip }, async (t) => {
  const image = `${host}/team/web:1`;
  await t.rejects(pinned('Web 1'), /6:14: .*expected an image such as .*, found "Web 1"/);
  await t.rejects(pinned('127.0.0.1:99999/web'), /127.0.0.1:99999 is not a valid host and port/);
  await t.rejects(pinned({ secret: 'name' }, {}, right), /6:14: .*can't contain a secret/);
  await t.rejects(pinned(image, login), /7:17: .*no such secret "pull"/);
  await t.rejects(pinned(image, { password: 'x' }), /7:17: .*a `password` but no `username`/);
  await t.rejects(pinned(image, { ca: '/etc/ca.pem' }), /7:17: .*text of a certificate/);
  await t.rejects(pinned(image, { insecure: 'no' }), /7:17: .*must give a JSON object/);
});

t.test('archives win, and neither they nor digests need a registry', { skip }, async (t) => {
  const unused = await serve(t, (_request, response) => response.end(String(t.fail('a request'))));
  t.equal(await pinned(`${unused}/web:1@${web}`), web);
  const id = digestOf('id');
  const archived = { digest: id, archives: [{ architecture: 'amd64', id, sha256: 'a', bytes: 1 }] };
  const pins = createPins({ archives: { find: async () => archived, all: async () => [] } });
  const lines = [...service('web', `${unused}/web:1`), 'other: { blueprint: plain, nodes: all }'];
  t.strictSame((await pinServices(lines, { pins })).images, { web: { [`${unused}/web:1`]: archived } });
  await t.rejects(pinServices(lines, { pins, nodes }), /no variant for arm64 \(n2\).*shoal image add/);
});

t.test('a name that is not found points to similar archives', { skip }, async (t) => {
  const all = async () => ['localhost/web:2', 'localhost/website:2'].map((name) => ({ name }));
  const pins = createPins({ archives: { find: async () => undefined, all } });
  await t.rejects(
    pinned(`${host}/team/web:2`, undefined, { pins }),
    /no such image or tag.* but there is localhost\/web:2\. Use that name, or run: shoal image add FILE --name .*web:2$/,
  );
});

t.test(
  'a service whose archive is gone gets a warning, whether or not the registry has the name',
  { skip },
  async (t) => {
    const id = digestOf('id');
    const archived = { digest: id, archives: [{ architecture: 'amd64', id, sha256: 'a', bytes: 1 }] };
    const pin = (name: string) =>
      pinServices(service('web', name), { previous: { web: { [name]: archived } } });
    t.match(await pin(`${host}/team/web:1`), {
      images: { web: { [`${host}/team/web:1`]: { digest: web } } },
      warnings: [/6:14: .*archive is no longer on this controller.*gets the image of that name from 127/],
    });
    t.match((await pin(`${host}/absent:1`)).warnings, [
      /archive is no longer on this controller.*service keeps/,
    ]);
  },
);

t.test('TLS is required and verified, unless the registry is `insecure`', { skip }, async (t) => {
  const image = `${(await startRegistry(t, { imagesOf: registry, tls })).host}/team/web:1`;
  t.equal(await pinned(image, { ca }), web);
  t.equal(await pinned(image, { insecure: true }), web);
  await t.rejects(pinned(image, {}), /Set `ca` for the registry/);
  await t.rejects(pinned(`${host}/team/web:1`, {}), /it doesn't use TLS.*set `insecure`/);
});

t.test('it logs in with a password', { skip }, async (t) => {
  const image = `${(await startRegistry(t, { imagesOf: registry, tls, auth: 'htpasswd' })).host}/team/web:1`;
  const pins = createPins();
  t.equal(await pinned(image, { ca, ...login }, { pins, ...right }), web);
  await t.rejects(pinned(image, { ca }, { pins }), /7:17: .*answered 401. The image needs a login/);
  await t.rejects(pinned(image, { ca, ...login }, { pins, ...wrong }), /7:17: .*The login was refused/);
});

t.test('it gets tokens, anonymously or with a password', { skip }, async (t) => {
  const x5c = [new X509Certificate(certificate.cert).raw.toString('base64')];
  const basic = `Basic ${btoa(`${testLogin.username}:${testLogin.password}`)}`;
  const tokens = await serve(
    t,
    async ({ url = '', headers: { authorization } }, response) => {
      if (authorization !== undefined && authorization !== basic) return void response.writeHead(401).end();
      const query = new URLSearchParams(url.split('?')[1]);
      const [type, name, action] = query.get('scope')?.split(':') ?? [];
      const access = authorization || name === 'public' ? [{ type, name, actions: [action] }] : [];
      const token = await new SignJWT({ access, iss: 'tokens', aud: query.get('service') ?? '' })
        .setProtectedHeader({ alg: 'ES256', x5c })
        .setExpirationTime('1h')
        .sign(createPrivateKey(certificate.key));
      response.end(JSON.stringify(authorization ? { access_token: token } : { token }));
    },
    certificate,
  );
  const rootcertbundle = join(directory, 'root.pem');
  const auth = { realm: `https://${tokens}/token`, service: 'a, b', issuer: 'tokens', rootcertbundle };
  const { host } = await startRegistry(t, { imagesOf: registry, tls, auth });
  const open = await registry.push('public');
  t.equal(await pinned(`${host}/public`, { ca }), open);
  t.equal(await pinned(`${host}/team/web:1`, { ca, ...login }, right), web);
  await t.rejects(pinned(`${host}/team/web:1`, { ca }), /The image needs a login/);
  await t.rejects(pinned(`${host}/team/web:1`, { ca, ...login }, wrong), /The login was refused/);
});

t.test('an earlier pin outlasts a deleted tag, an expired login and an outage', { skip }, async (t) => {
  const locked = await startRegistry(t, { imagesOf: registry, auth: 'htpasswd' });
  const image = `${locked.host}/team/web:0`;
  const previous = { web: { [image]: { digest: web } } };
  const lines = (name: string) => service(name, image, { insecure: true, ...login });
  const keeps = async (secrets: typeof wrong, why: RegExp) => {
    const { images, warnings } = await pinServices(lines('web'), { previous, ...secrets });
    t.strictSame(images, previous);
    t.match(warnings, [why]);
    t.match(warnings, [`The service keeps ${web.slice(0, 19)}.`]);
  };
  await keeps(right, /^cluster.yaml:6:14: .*no such image or tag/);
  await keeps(wrong, /^cluster.yaml:7:17: .*login was refused/);
  await locked.stop();
  await keeps(right, /can't connect to .*ECONNREFUSED/);
  await t.rejects(pinServices(lines('new'), { previous, ...right }), {
    reason: 'registry-unavailable',
    message: /ECONNREFUSED.*by its digest.*`shoal image add`/,
  });
});
