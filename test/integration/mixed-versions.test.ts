import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type NodeView, previousRelease, version } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { programFile } from '@shoal/common/testing/program';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { temporaryDirectory } from '../demo.js';
import { releasedCommits, releasedProgram } from './released-program.js';
import { type StartedRole, startRole } from './start-role.js';

// The real agents of earlier releases under this controller. The lab has their upgrade, which needs packages.

const current = programFile();
const skip = needs('git', 'git-history');
const waitFor = (what: string, condition: () => Promise<unknown>) =>
  until(what, condition, { retryErrors: true, intervalMs: 500, timeoutMs: 120_000 });

/** A controller and agents on loopback addresses. Each can be restarted as another program, on the same data. */
async function createCluster(t: Test) {
  const [directory, network] = [await temporaryDirectory(t), await ownNetwork('127.91')];
  const credentials = ['--credentials', join(directory, 'controller/admin-credentials.json')];
  const roles = new Map<string, StartedRole>();
  let [command, token] = ['', ''];
  const shoal = async (...args: string[]): Promise<string> => {
    const { stdout, stderr } = await promisify(execFile)(process.execPath, [
      command,
      ...args,
      ...credentials,
    ]);
    return args.includes('--json') || args[0] === 'token' ? stdout : stdout + stderr;
  };
  const restart = async (name: string, program: string, role: string, config: object): Promise<void> => {
    await roles.get(name)?.stop();
    roles.set(name, await startRole(t, program, role, join(directory, name), config));
  };
  const node = async (name = 'node1') => JSON.parse(await shoal('node', 'show', name, '--json')) as NodeView;
  return {
    directory,
    network,
    credentials,
    roles,
    shoal,
    node,
    async runController(program: string): Promise<void> {
      command = program;
      const listen = (port: number) => ({ listen: `${network}.9:${port}` });
      await restart('controller', program, 'controller', {
        http: listen(9897),
        grpc: listen(9898),
        gossip: listen(9896),
      });
      token ||= (await shoal('token', 'create', '--uses', '3')).trim();
    },
    runAgent: (number: number, program: string): Promise<void> =>
      restart(`node${number}`, program, 'agent', {
        node: { name: `node${number}` },
        cluster: { controller: `${network}.9:9898`, token },
        gossip: { listen: `${network}.${number}:9896` },
        metrics: { listen: `${network}.${number}:9899` },
        supervisor: 'process',
      }),
    isLinked: (name: string, agentVersion: string) =>
      waitFor(`${name} with ${agentVersion}`, async () => {
        const view = await node(name);
        return view.connected && view.member === 'alive' && view.agentVersion === agentVersion;
      }),
    async apply(spec: object): Promise<string> {
      await writeFile(join(directory, 'spec.yaml'), JSON.stringify({ cluster: 'shoal', ...spec }));
      return shoal('apply', join(directory, 'spec.yaml'), '--yes');
    },
    async setSecret(value: string): Promise<void> {
      await writeFile(join(directory, 'value'), value);
      await shoal('secret', 'set', 'word', '--file', join(directory, 'value'));
    },
    /** What a service on node1 answers. */
    answer: async (port: number, query = ''): Promise<string> =>
      (await fetch(`http://${network}.1:${port}/?${query}`, { headers: { connection: 'close' } })).text(),
  };
}

const gateway = (port: number, body: unknown, nodes: unknown = ['node1']) => ({
  blueprint: 'gateway',
  nodes,
  params: { port, body },
});
const rollout = { watch: '0s', gate: { observe: '0s' } };

t.test('an agent of the last release under this controller', { skip }, async (t) => {
  const old = await releasedProgram(releasedCommits['0.4.0']);
  const { directory, roles, shoal, node, runController, runAgent, isLinked, apply, setSecret, answer } =
    await createCluster(t);
  const specWith = (more: object = {}) => ({
    rollout,
    create: { certificates: { own: { hosts: ['own.internal'] } } },
    signingKeys: { login: {} },
    services: {
      web: gateway(8080, { secret: 'word' }, 'all'),
      tls: gateway(8081, { certificate: 'own' }),
      tokens: gateway(8082, { signingKey: 'login', public: true }),
      ...more,
    },
  });
  const serves = (body: string) => waitFor(body, async () => (await answer(8080)) === body);
  const changes = async (port: number, change: () => Promise<unknown>): Promise<void> => {
    const before = await answer(port);
    await change();
    await waitFor(`another answer on port ${port}`, async () => (await answer(port)) !== before);
  };
  await runController(old);
  await runAgent(1, old);
  await isLinked('node1', previousRelease);
  await setSecret('first secret');
  await apply(specWith());
  const { lease } = await node();

  await runController(current);
  await isLinked('node1', previousRelease);

  await t.test(
    'it keeps its manifest and secrets through a restart, and is named but not behind',
    async (t) => {
      await runAgent(1, old);
      await serves('first secret');
      await waitFor('its health', async () => (await node()).status === 'ok');
      const status = await shoal('status');
      t.comment(status);
      t.match(status, /get no changes until their agents are upgraded: node1 \(0\.4\.0\).*shoal upgrade/s);
    },
  );

  await t.test('it reports logs, and takes a lease', async (t) => {
    await answer(8080, 'from-the-old-agent');
    await waitFor('the log line', async () => (await shoal('logs')).includes('from-the-old-agent'));
    t.ok(((await node()).lease?.expiresAt ?? 0) > (lease?.expiresAt ?? Number.POSITIVE_INFINITY));
  });

  await t.test('it takes certificates, signing keys and gossip keys', async (t) => {
    await changes(8081, () => shoal('certificate', 'renew', 'own'));
    await changes(8082, () => shoal('key', 'rotate', 'login', '--now', '--yes'));
    const before = (await node()).gossipKeys?.primary;
    await shoal('gossip-key', 'rotate', '--yes');
    const { primary, held } = (await node()).gossipKeys ?? {};
    t.not(primary, before);
    t.same(held, [primary]);
  });

  await t.test('it takes drains, and no request that it could misread', async (t) => {
    await shoal('node', 'drain', 'node1', '--service', 'web', '--wait');
    t.same((await node()).draining, ['web']);
    await shoal('node', 'undrain', 'node1');
    await waitFor('the end of the drain', async () => (await node()).draining.length === 0);
    await t.rejects(shoal('service', 'files', 'web'), {
      message: new RegExp(
        `The agent on node1 runs version ${previousRelease}, and the controller ${version}.*shoal upgrade`,
        's',
      ),
    });
  });

  await t.test('no other old agent can join, and it learns of nodes that join and leave', async (t) => {
    await runAgent(3, old);
    const log = async () => roles.get('node3')?.output() ?? '';
    await waitFor('the refusal', async () => (await log()).includes('rejected the enrollment'));
    t.match(
      await log(),
      `node3 can't join: its agent has version ${previousRelease}, and the controller ${version}`,
    );
    await roles.get('node3')?.stop();
    const isListed = async () =>
      (await readFile(join(directory, 'node1/node-list.json'), 'utf8')).includes('node2');
    await runAgent(2, current);
    await waitFor('node2 in its list', isListed);
    await waitFor('node2 to serve', async () => (await node('node2')).status === 'ok');
  });

  await t.test('a rollout skips and names it, and it catches up after its upgrade', async (t) => {
    await setSecret('second secret');
    const applied = await apply(specWith());
    t.comment(applied);
    t.match(
      applied,
      /succeeded.*node1 keeps its current configuration until its agent is upgraded.*shoal upgrade/s,
    );
    t.same([await answer(8080), (await node()).status], ['first secret', 'behind']);
    await runAgent(1, current);
    await serves('second secret');
    await waitFor('its health', async () => (await node()).status === 'ok');
    t.notMatch(await shoal('status'), 'shoal upgrade');
  });

  await t.test("after a failed upgrade, it opens this version's files", async (t) => {
    await runAgent(1, old);
    await isLinked('node1', previousRelease);
    await serves('second secret');
    await waitFor('its health', async () => (await node()).status === 'ok');
    t.notMatch(await shoal('status'), 'damaged');
  });

  await t.test('it learns that a node was removed', async (t) => {
    await shoal('node', 'rm', 'node2');
    const list = () => readFile(join(directory, 'node1/node-list.json'), 'utf8');
    await t.resolves(waitFor('a list without node2', async () => !(await list()).includes('node2')));
  });
});

t.test(
  'an agent that has missed two releases connects, serves, is named, and catches up',
  { skip },
  async (t) => {
    const [oldest, last] = [
      await releasedProgram(releasedCommits['0.3.0']),
      await releasedProgram(releasedCommits['0.4.0']),
    ];
    const { shoal, node, runController, runAgent, isLinked, apply, answer } = await createCluster(t);
    const specWith = (body: string) => ({ rollout, services: { web: gateway(8080, body, 'all') } });
    await runController(last);
    await runAgent(1, oldest);
    await isLinked('node1', '0.3.0');
    await apply(specWith('one'));
    await runController(current);
    await runAgent(1, oldest);
    await runAgent(2, current);
    await isLinked('node1', '0.3.0');
    await waitFor('both nodes', async () => (await shoal('status')).includes('2 ok'));
    t.match(await shoal('status'), /node1 \(0\.3\.0\).*shoal upgrade/s);
    await shoal('node', 'drain', 'node1', '--wait');
    t.same((await node()).draining, ['web']);
    await shoal('node', 'undrain', 'node1');
    t.match(await apply(specWith('two')), 'node1 keeps its current configuration');
    t.equal(await answer(8080), 'one');
    await runAgent(1, current);
    await waitFor('the change', async () => (await answer(8080)) === 'two');
  },
);

t.test(
  "a cluster of the last release with a plain password, and a former admin's token",
  { skip },
  async (t) => {
    const { network, credentials, shoal, runController, apply } = await createCluster(t);
    const send = (path: string, headers: object, body?: object) =>
      fetch(`http://${network}.9:9897/api/v1/${path}`, {
        headers: { 'content-type': 'application/json', 'x-shoal-csrf': '1', connection: 'close', ...headers },
        ...(body && { method: 'POST', body: JSON.stringify(body) }),
      });
    const tokenOf = async (name: string) => {
      const password = 'seven herrings in a row';
      const { url } = JSON.parse(await shoal('user', 'add', name, '--role', 'admin', '--json'));
      await send('invitation', {}, { token: new URL(url).hash.slice(1), password });
      const cookie = (await send('login', {}, { name, password })).headers.getSetCookie()[0]?.split(';')[0];
      const created = await send('api-tokens', { cookie }, { name: `of-${name}`, role: 'viewer' });
      return { authorization: `Bearer ${((await created.json()) as { token: string }).token}` };
    };
    const registry = { username: 'u', password: 'plain-Pa55word' };
    const box = {
      blueprint: 'container',
      nodes: 'all',
      params: { image: `registry.invalid/a@sha256:${'a'.repeat(64)}`, registry },
    };
    await runController(await releasedProgram(releasedCommits['0.4.0']));
    const [ann, bob] = [await tokenOf('ann'), await tokenOf('bob'), await tokenOf('cleo')];
    await shoal('user', 'rm', 'bob', '--yes');
    await apply({ services: { box } });
    t.match(await (await send('revision', bob)).text(), registry.password, 'that release leaks both');
    const { stdout } = await promisify(execFile)(process.execPath, [
      current,
      'upgrade',
      'check',
      ...credentials,
    ]);
    t.comment(stdout);
    t.match(stdout, /suspended-tokens: .*of-bob\..*plain-secrets: .*box/s);

    await runController(current);
    t.match(await (await send('revision', bob)).text(), 'api-token-suspended');
    const shown = await (await send('revision', ann)).text();
    t.match(shown, '[secret in plain text]');
    t.notMatch(shown, registry.password);
    await t.resolves(apply({ services: { box, web: gateway(8080, 'one', 'all') } }));
    registry.password = 'another-Pa55word';
    await t.rejects(apply({ services: { box } }), /registry.password: a secret can't be plain text/);
    t.match(await shoal('user', 'disable', 'ann'), 'Their API token of-ann is suspended');
  },
);
