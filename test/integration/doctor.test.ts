import { chmod, mkdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { startAgent } from '@shoal/agent';
import { encodeJoinToken, parseJoinToken } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { startController } from '@shoal/controller';
import t from 'tap';
import { shoal, temporaryDirectory } from '../demo.js';

const network = '127.73.45';

t.test('shoal doctor', async (t) => {
  const directory = await temporaryDirectory(t);
  const write = async (name: string, content: object | string): Promise<string> => {
    await writeFile(join(directory, name), typeof content === 'string' ? content : JSON.stringify(content), {
      mode: 0o600,
    });
    return join(directory, name);
  };
  const doctor = (...args: string[]) => shoal(directory, 'doctor', ...args);
  const log = { level: 'silent' };
  const blueprints = join(directory, 'blueprints');
  await mkdir(blueprints);
  const controllerFile = await write('controller.yaml', {
    dataDir: join(directory, 'controller'),
    blueprints: [blueprints],
    http: { listen: `${network}.1:9897` },
    grpc: { listen: `${network}.1:9898` },
    gossip: { listen: `${network}.1:9896` },
    alerts: {
      receivers: [
        {
          webhook: `http://${network}.1:9897/planted-hook`,
          tokenFile: await write('bearer', 'planted-bearer'),
        },
      ],
    },
    log,
  });
  const controller = await startController({ env: {}, configFile: controllerFile });
  t.teardown(() => controller.stop());
  const token = (
    await shoal(directory, 'token', 'create', '--credentials', controller.credentialsFile)
  ).stdout.trim();
  const agentFile = (cluster: object) =>
    write('agent.yaml', {
      node: { name: 'web1' },
      dataDir: join(directory, 'agent'),
      cluster: { controller: `${network}.1`, ...cluster },
      gossip: { listen: `${network}.2:9896` },
      metrics: { listen: 'off' },
      supervisor: 'process',
      log,
    });

  await t.test("explains why a host can't enroll", async (t) => {
    const foreign = encodeJoinToken({ ...parseJoinToken(token), caFingerprint: '0'.repeat(64) });
    for (const [cluster, stdout] of [
      [{}, /has no join token\n.*shoal token create/],
      [{ token: token.slice(0, 40) }, /join token is truncated\n.*Copy the complete token/],
      [{ token: foreign }, /isn't a controller of this cluster/],
      [{ token, controller: `${network}.1:9897` }, /Use the controller's gRPC address/],
      [{ tokn: token }, /problem +configuration .*agent.yaml:1:\d+/],
    ] as const) {
      t.match(await doctor('--agent', await agentFile(cluster)), { code: 7, stdout });
    }
  });

  await t.test('checks the credentials on a laptop', async (t) => {
    const credentials = JSON.parse(await readFile(controller.credentialsFile, 'utf8'));
    const file = await write('laptop.json', credentials);
    t.match(await doctor('--credentials', file), { code: 0, stdout: /clock agrees/ });
    await chmod(file, 0o644);
    t.match(await doctor('--credentials', file), { code: 7, stdout: /chmod o= / });
    await write('laptop.json', { ...credentials, caPem: 'cut' });
    t.match(await doctor('--credentials', file), { code: 7, stdout: /laptop.json is damaged/ });
    t.match(await doctor('--credentials', 'missing'), { code: 7, stdout: /No credentials found/ });
  });

  await t.test('prints JSON, and writes a private bundle without secrets', async (t) => {
    const configFile = await agentFile({ token });
    const agent = await startAgent({ env: {}, configFile });
    t.teardown(() => agent.stop());
    await until('the agent', () =>
      controller.parts.nodes.views().some(({ connected, member }) => connected && member === 'alive'),
    );
    const args = ['--agent', configFile, '--controller', controllerFile, '--bundle', 'bundle.json'];
    const { problems, checks } = JSON.parse((await doctor(...args, '--json')).stdout);
    t.equal(problems, 0);
    t.match(checks[0], { scope: 'controller', topic: 'configuration', status: 'ok', remedy: null });
    const bundle = await readFile(join(directory, 'bundle.json'), 'utf8');
    t.match(JSON.parse(bundle), {
      agent: { status: { node: 'web1' } },
      cluster: { nodes: [{ name: 'web1' }] },
    });
    t.notMatch(bundle, /planted|shoal1\.|PRIVATE KEY/);
    t.equal((await stat(join(directory, 'bundle.json'))).mode & 0o777, 0o600);
    t.match(await doctor(...args), { code: 5, stderr: /never overwritten\n.*--bundle FILE/ });
  });

  await t.test('finds a broken blueprint', async (t) => {
    await mkdir(join(blueprints, 'broken'));
    await write('blueprints/broken/blueprint.yaml', 'name: broken');
    t.match(await doctor('--controller', controllerFile), {
      code: 7,
      stdout: /blueprint.yaml:1:1.*Correct or remove/s,
    });
  });
});
