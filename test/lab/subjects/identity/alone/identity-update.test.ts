import { version } from '@shoal/common';
import t from 'tap';
import { parse } from 'yaml';
import { describeLogins } from '../../../../load/logins/report.js';
import { javaOptions, serveKeycloak, startLogins } from '../../../cluster/identity.js';
import { keycloakFiles } from '../../../cluster/keycloak.js';
import { lastRelease } from '../../../cluster/released-packages.js';
import { ensureIdentityLayer } from '../../../machine/repository-layer.js';
import { createReleasedCluster } from '../../upgrade/released-cluster.js';

// The previous release's recipe, with Keycloak and its directory on two nodes, is updated while a person logs in.

t.setTimeout(2_400_000);
const [layer, { mirror }] = await Promise.all([ensureIdentityLayer(), keycloakFiles()]);
const cluster = await createReleasedCluster(t, lastRelease, {
  nodes: ['n1', 'n2'],
  layers: { n1: layer, n2: layer },
  binds: { '/mnt/mirror': mirror },
});
const { lab, controller, type } = cluster;
const [n1, suffix] = [lab.host('n1'), 'dc=example,dc=org'];

async function logins(perSecond: number) {
  const { stdout: ca } = await cluster.shoal(['certificate', 'ca']);
  const user = { realm: 'staff', username: 'hal', password: 'first' };
  return startLogins(lab, { host: 'id.example', addresses: [n1.address], ca, ...user, perSecond });
}

async function logIn(): Promise<true> {
  const report = await (await logins(0)).stop();
  if (report.failed > 0) throw new Error(describeLogins(report));
  return true;
}

t.test('a person from the directory logs in', { bail: true }, async (t) => {
  const answers = `host=id.example realm=staff directory=yes directoryNodes=n1,n2 suffix=${suffix}`;
  const download = `download=yes downloadFrom=${await serveKeycloak(cluster)} version=26.7.3 'javaOptions=${javaOptions.join(' ')}'`;
  t.equal(
    (await type(`shoal init identity-cluster --name id --nodes n1 ${answers} ${download} -o recipe.yaml`))
      .code,
    0,
  );
  const spec = parse(await controller.read('/root/recipe.yaml'));
  spec.services.id.nodes = ['n1', 'n2'];
  const clients = [
    { clientId: 'app', publicClient: true, redirectUris: ['https://app.example.com/callback'] },
  ];
  // The protection refuses one user's logins that overlap.
  spec.services.id.params.realms.staff.definition = { clients, bruteForceProtected: false };
  await controller.write('/root/cluster.yaml', JSON.stringify(spec));
  const hal = `dn: uid=hal,${suffix}\nobjectClass: inetOrgPerson\ncn: hal\ngivenName: A\nsn: B\nmail: hal@example.org\nuserPassword: first\n`;
  await controller.write('/root/people.ldif', hal);
  for (const command of ['apply cluster.yaml --yes', 'service run id-ldap import --file people.ldif']) {
    const { code, text } = await type(`shoal ${command}`);
    t.equal(code, 0, text.slice(-500));
  }
  // A new Keycloak's first logins are slow.
  for (const _ of [1, 2, 3, 4]) await lab.waitFor(logIn, { what: 'a login', timeoutMs: 180_000 });
});

t.test('the update fails no login, and brings the new defaults', async (t) => {
  const load = await logins(0.5);
  t.teardown(() => load.stop());
  t.equal((await type(`shoal upgrade /opt/new/shoal*_${version}_*.deb --yes`)).code, 0);
  const { code, text } = await type('shoal blueprint update id id-ldap id-lb --yes');
  t.equal(code, 0, text.slice(-1500));
  const report = await load.stop();
  t.comment(describeLogins(report));
  t.match(report, { failed: 0, refused: 0 }, describeLogins(report));
  const script = `import sys; sys.path.insert(0, '/etc/shoal-keycloak/id/program'); import commands; api = commands.connected()[2]
print(api.call('GET', '/master')['bruteForceProtected'], api.call('GET', '/staff/components?name=shoal:directory')[0]['config']['editMode'])`;
  t.equal((await n1.exec(['python3', '-Bc', script])).stdout, "True ['WRITABLE']\n");
  t.match(await type('shoal service run id status'), { code: 0, text: 'match the spec' });
});
