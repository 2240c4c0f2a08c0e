import { existsSync, readdirSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { createLogger, isRolloutEnded } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { type Actor, startController } from '@shoal/controller';
import t from 'tap';
import { Agents } from '../agents.js';
import { temporaryDirectory } from '../demo.js';
import { guardedBlueprint } from './guarded-blueprint.js';

const admin: Actor = { name: 'ann', role: 'admin', door: 'grpc' };

function specOf(certificate: string): string {
  const web = { blueprint: 'guarded', nodes: 'all', params: { certificate: { certificate } } };
  return JSON.stringify({ cluster: 'shoal', services: { web } });
}

const skip = needs('nginx');

t.test('services get their certificates, and new versions without a rollout', { skip }, async (t) => {
  const [directory, network] = [await temporaryDirectory(t), await ownNetwork('127.119')];
  await mkdir(join(directory, 'blueprints/guarded'), { recursive: true });
  await writeFile(join(directory, 'blueprints/guarded/blueprint.yaml'), guardedBlueprint);
  const logged: string[] = [];
  const controller = await startController({
    env: {},
    config: {
      dataDir: join(directory, 'controller'),
      blueprints: [join(directory, 'blueprints')],
      http: { listen: `${network}.1:0` },
      grpc: { listen: `${network}.1:0` },
      gossip: { listen: `${network}.1:9896` },
    },
    logger: createLogger({ name: 'controller', destination: { write: (line) => logged.push(line) } }),
  });
  t.teardown(() => controller.stop());
  const { parts } = controller;
  const agents = new Agents(t, { directory, network, controller: controller.addresses.grpc });
  const { token } = await parts.tokens.create({ ttlMs: 600_000, uses: 2, createdBy: 'ann' });
  for (const number of [1, 2]) await agents.start(number, token);
  await until('both nodes', () => parts.nodes.views().filter(({ connected }) => connected).length === 2);

  const filesOf = (node: string, name: string): string[] => {
    const folder = join(directory, node, 'certificates', name);
    return existsSync(folder) ? readdirSync(folder).map((file) => join(folder, file)) : [];
  };
  const statesAre = (name: string, states: string) =>
    until(`${name} to be ${states}`, async () => {
      const { nodes } = await parts.certificates.get(name);
      return nodes.map(({ state }) => state).join() === states;
    });
  const rolledOut = async ({ revision }: { revision: number }) => {
    await until('the rollout', async () => isRolloutEnded((await parts.rollouts.get(revision)).status));
    t.match(await parts.rollouts.get(revision), { status: 'succeeded' });
  };
  const apply = async (name: string) =>
    rolledOut(await parts.specChanges.apply({ spec: specOf(name), file: 'cluster.yaml', reason: '' }, admin));

  const create = { certificates: { inner: { hosts: ['web.internal'] } } };
  const dryRun = async (spec: string) => {
    const plan = await parts.planner.plan({ spec, file: 'cluster.yaml', onNodes: true }, admin);
    t.match(plan.nodes, [{ note: /^$/, differences: [{ step: 'config' }] }, { note: /^$/ }]);
    t.notOk(
      plan.nodes.some(({ differences }) => differences.some(({ problem }) => problem)),
      'the dry run passes',
    );
    t.strictSame(filesOf('n1', 'inner'), []);
  };
  await dryRun(JSON.stringify({ ...JSON.parse(specOf('inner')), create }));
  await parts.certificates.issue({ name: 'inner', hosts: ['web.internal'] }, admin);
  await dryRun(specOf('inner'));
  await apply('inner');
  await statesAre('inner', 'current,current');

  const ca = await parts.certificateDelivery.authorityPem();
  const client = await readFile(filesOf('n2', 'inner')[0] ?? '', 'utf8');
  /** Asks n1 with the certificate of n2, and verifies that it is `servername`. */
  const ask = (servername: string) =>
    new Promise<{ serial: string; answer: string }>((resolve, reject) => {
      const socket = connect({
        host: `${network}.11`,
        port: 8443,
        servername,
        ca,
        cert: client,
        key: client,
      });
      socket.on('error', reject).on('secureConnect', async () => {
        const serial = socket.getPeerCertificate().serialNumber;
        socket.write('GET / HTTP/1.0\r\n\r\n');
        socket.toArray().then((parts) => resolve({ serial, answer: parts.join('') }), reject);
      });
    });
  const first = await ask('web.internal');
  t.match(first.answer, /hello CN=n2$/);
  t.equal((await ask('n1')).serial, first.serial);

  const startedAt = performance.now();
  await parts.certificates.renew({ name: 'inner' }, admin);
  await until('the renewal', async () => (await ask('n1')).serial !== first.serial);
  t.comment(`the new version was served after ${Math.round(performance.now() - startedAt)} ms`);
  await statesAre('inner', 'current,current');

  const challenges = { thumbprint: 'print', hosts: ['shop.example'] };
  await agents.stop('n2');
  await statesAre('inner', 'current,offline');
  const answers = await parts.certificateDelivery.answerChallenges(challenges, new AbortController().signal);
  t.strictSame(answers, { answering: ['n1'], missing: ['n2'] });
  await until('the challenges', async () => (await ask('n1')).answer.endsWith(' print'));

  // The certificate of n2 stands in for one that was bought.
  const files = [{ name: 'bought.pem', content: Buffer.from(client + ca).toString('base64') }];
  await parts.certificates.add({ name: 'inner', files }, admin);
  await statesAre('inner', 'current,offline');
  await until('the imported version', () => ask('n2'), { retryErrors: true });
  await agents.start(2);
  await statesAre('inner', 'current,current');
  await t.rejects(parts.rollouts.get(2), 'none of that was a revision');
  await until('challenges on the returned node', async () =>
    (await readFile(join(directory, 'n2/services/web/nginx.conf'), 'utf8')).includes(' print'),
  );

  await parts.certificates.issue({ name: 'other', hosts: [] }, admin);
  await apply('other');
  await until('the unused files to be deleted', () => filesOf('n1', 'inner').length === 0);
  await parts.nodeNames.rename('n1', 'shop', admin);
  await until('a certificate for the new name', () => ask('shop'), { retryErrors: true });
  await rolledOut(await parts.specChanges.restore({ revision: 1 }, admin));
  await t.resolves(until('the earlier certificate', () => ask('n2'), { retryErrors: true }));

  const keyLine = client.trim().split('\n').at(-3) ?? '';
  t.notOk(
    logged.some((line) => line.includes(keyLine)),
    "the controller's log has no key",
  );
});
