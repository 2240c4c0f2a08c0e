import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { NodeView, RolloutView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { programFile } from '@shoal/common/testing/program';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { temporaryDirectory } from '../demo.js';
import { releasedCommits, releasedProgram } from './released-program.js';
import { startRole } from './start-role.js';

// An earlier release and this one in one cluster, as during an upgrade and its rollback.

const current = programFile();
const patiently = { retryErrors: true, intervalMs: 500 };
const skip = needs('git', 'git-history');

/** Which program is the command, the controller, and each of the two agents. */
interface Programs {
  /** The earlier one is 0.1.0, which neither rehearses nor keeps a list of nodes. */
  readonly isFirst: boolean;
  readonly command: string;
  readonly controller: string;
  readonly agents: readonly string[];
}

const credentialsIn = (directory: string): string[] => [
  '--credentials',
  join(directory, 'controller/admin-credentials.json'),
];

/** Runs a cluster on the data in `directory`, and returns its command. */
async function startCluster(
  t: Test,
  directory: string,
  network: string,
  programs: Omit<Programs, 'isFirst'>,
): Promise<(...args: string[]) => Promise<string>> {
  const credentials = credentialsIn(directory);
  const shoal = async (...args: string[]): Promise<string> =>
    (await promisify(execFile)(process.execPath, [programs.command, ...args, ...credentials])).stdout;
  await startRole(t, programs.controller, 'controller', join(directory, 'controller'), {
    http: { listen: `${network}.9:9897` },
    grpc: { listen: `${network}.9:9898` },
    gossip: { listen: `${network}.9:9896` },
  });
  const token = (await shoal('token', 'create', '--uses', '2')).trim();
  for (const [index, program] of programs.agents.entries()) {
    await startRole(t, program, 'agent', join(directory, `node${index + 1}`), {
      node: { name: `node${index + 1}` },
      cluster: { controller: `${network}.9:9898`, token },
      gossip: { listen: `${network}.${index + 1}:9896` },
      metrics: { listen: `${network}.${index + 1}:9899` },
      supervisor: 'process',
    });
  }
  const joined = async (): Promise<boolean> => {
    const nodes = JSON.parse(await shoal('node', 'ls', '--json')) as NodeView[];
    return (
      nodes.filter(({ connected, member }) => connected && member === 'alive').length ===
      programs.agents.length
    );
  };
  await until('the agents on the link and in the gossip', joined, patiently);
  return shoal;
}

/** Starts a cluster, and uses it. */
async function operate(t: Test, directory: string, network: string, programs: Programs): Promise<void> {
  const shoal = await startCluster(t, directory, network, programs);
  const body = `change-${Date.now()}`;
  const web = { blueprint: 'gateway', nodes: 'all', params: { port: 8080, body } };
  await writeFile(join(directory, 'spec.yaml'), JSON.stringify({ cluster: 'shoal', services: { web } }));
  const applied = await shoal('apply', join(directory, 'spec.yaml'));
  t.match(applied, ': succeeded');
  if (programs.controller === current) {
    const { nodes } = JSON.parse(await shoal('rollout', 'show', '--json')) as RolloutView;
    const [own, released] = ['node1', 'node2'].map(
      (name) => nodes.find(({ node }) => node === name)?.evidence?.[0]?.text,
    );
    const rehearsed = /rehearsal: GET \/ 200/;
    t.match([own, released], [rehearsed, programs.isFirst ? /its agent is too old/ : rehearsed]);
  }
  for (const number of [1, 2]) {
    const answer = await fetch(`http://${network}.${number}:8080/?${body}`, {
      headers: { connection: 'close' },
    });
    t.equal(await answer.text(), body, `node${number} runs the change`);
    const logged = async () => (await shoal('logs', '--node', `node${number}`)).includes(`?${body}`);
    await until(`the request in the logs of node${number}`, logged, patiently);
  }
  const status = await shoal('status');
  t.match(status, /2 ok/);
  const isListMissing = status.includes('The list of enrolled nodes is missing on node2.');
  t.equal(isListMissing, programs.controller === current && programs.isFirst);
  // After a rollback of the controller, a kept list would never get new nodes.
  const list = join(directory, `node${programs.agents.indexOf(current) + 1}`, 'node-list.json');
  t.equal(
    existsSync(list),
    programs.controller === current || !programs.isFirst,
    'this agent has a list only from a controller that updates it',
  );
  if (programs.controller === current) {
    // The most that the previous agent reads. The previous controller then starts on this data.
    const [file, value] = [join(directory, 'long'), 'x'.repeat(127 * 1024)];
    await writeFile(file, value);
    await promisify(execFile)(process.execPath, [
      current,
      'secret',
      'set',
      'long',
      '--file',
      file,
      ...credentialsIn(directory),
    ]);
    const services = { web: { ...web, params: { port: 8080, body: { secret: 'long' } } } };
    await writeFile(join(directory, 'spec.yaml'), JSON.stringify({ cluster: 'shoal', services }));
    t.match(await shoal('apply', join(directory, 'spec.yaml')), ': succeeded');
    t.ok((await (await fetch(`http://${network}.2:8080/`)).text()) === value, 'node2 has a long secret');
  }
  if (programs.command !== current) return;
  const agentFile = join(directory, 'node1.yaml');
  // Its exit code can be 7, because alerts about the last shutdown take time to end.
  const checks = await shoal('doctor', '--agent', agentFile).catch(({ stdout }) => stdout);
  t.match(checks, /The agent is connected.*^Cluster$.*The node certificate that expires first/ms);
}

for (const [version, commit] of Object.entries(releasedCommits))
  t.test(`${version} and this version work together`, { skip }, async (t) => {
    const old = await releasedProgram(commit);
    const isFirst = version === '0.1.0';
    const [directory, network] = [await temporaryDirectory(t), await ownNetwork('127.91')];
    await t.test('the previous controller, with this command and agents of both versions', (t) =>
      operate(t, directory, network, { isFirst, command: current, controller: old, agents: [old, current] }),
    );
    await t.test(
      "this controller on that data, with the previous command, and each agent on the other version's data",
      (t) =>
        operate(t, directory, network, {
          isFirst,
          command: old,
          controller: current,
          agents: [current, old],
        }),
    );
    await t.test('the previous controller again, as after a rollback', (t) =>
      operate(t, directory, network, { isFirst, command: current, controller: old, agents: [current, old] }),
    );
  });

t.test(
  'an agent without adapters serves the routes of this version',
  { skip: skip || needs('nginx', 'haproxy') },
  async (t) => {
    const [directory, network] = [await temporaryDirectory(t), await ownNetwork('127.91')];
    const agents = [await releasedProgram(releasedCommits['0.3.0'])];
    const shoal = await startCluster(t, directory, network, {
      command: current,
      controller: current,
      agents,
    });
    await writeFile(join(directory, 'word'), '/a-secret-word');
    await shoal('secret', 'set', 'word', '--file', join(directory, 'word'));
    const ports = { haproxy: 8100, 'nginx-lb': 8200 };
    const apply = async (path: unknown): Promise<string> => {
      const routes = [{ path, redirect: '/inside', passwords: { ann: { secret: 'word' } } }];
      const sites = [{ hosts: [`${network}.1`], redirect: '/outside', routes }];
      const services = Object.entries(ports).map(([blueprint, listenPort]) => [
        blueprint,
        {
          blueprint,
          nodes: 'all',
          params: { listenOn: 'node', listenPort, adminPort: listenPort + 1, sites },
        },
      ]);
      await writeFile(
        join(directory, 'spec.yaml'),
        JSON.stringify({ cluster: 'shoal', services: Object.fromEntries(services) }),
      );
      return shoal('apply', join(directory, 'spec.yaml')).catch(({ stdout, stderr }) => stdout + stderr);
    };
    t.match(await apply('/admin'), ': succeeded');
    for (const [blueprint, port] of Object.entries(ports)) {
      const status = async (path: string, password: string): Promise<number> => {
        const headers = { authorization: `Basic ${btoa(`ann:${password}`)}`, connection: 'close' };
        return (await fetch(`http://${network}.1:${port}${path}`, { headers, redirect: 'manual' })).status;
      };
      const answers = [
        status('/', ''),
        status('/admin', 'wrong'),
        status('/admin', '/a-secret-word'),
        status('/ADMIN', ''),
      ];
      t.strictSame(await Promise.all(answers), [302, 401, 302, 400], blueprint);
    }
    t.match(await apply({ secret: 'word' }), 'too old for the references in the routes');
  },
);
