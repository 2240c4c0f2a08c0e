import { execFile, spawn } from 'node:child_process';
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
import { ended, temporaryDirectory } from '../demo.js';
import { releasedProgram } from './released-program.js';

// The previous release and this one in one cluster, as during an upgrade and its rollback.

const current = programFile();
const blueprints = [join(import.meta.dirname, '../../../examples/blueprints')];
const patiently = { retryErrors: true, intervalMs: 500 };
const skip = needs('git', 'git-history');

/** Which program is the command, the controller, and each of the two agents. */
interface Programs {
  readonly command: string;
  readonly controller: string;
  readonly agents: readonly string[];
}

/** Starts a controller or an agent, which stops with the test. */
async function start(t: Test, program: string, role: string, dataDir: string, config: object): Promise<void> {
  const file = `${dataDir}.yaml`;
  await writeFile(file, JSON.stringify({ dataDir, blueprints, ...config }));
  const child = spawn(process.execPath, [program, role, 'run', '--config', file]);
  const gone = ended(child);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  t.teardown(async () => {
    child.kill('SIGTERM');
    await gone;
  });
  await until(`the ${role} to start`, () => {
    if (child.exitCode !== null) throw new Error(output);
    return output.includes(`"${role} started"`);
  });
}

/** Runs a cluster on the data in `directory`, and uses it. */
async function operate(t: Test, directory: string, network: string, programs: Programs): Promise<void> {
  const credentials = ['--credentials', join(directory, 'controller/admin-credentials.json')];
  const shoal = async (...args: string[]): Promise<string> =>
    (await promisify(execFile)(process.execPath, [programs.command, ...args, ...credentials])).stdout;
  await start(t, programs.controller, 'controller', join(directory, 'controller'), {
    http: { listen: `${network}.9:9897` },
    grpc: { listen: `${network}.9:9898` },
    gossip: { listen: `${network}.9:9896` },
  });
  const token = (await shoal('token', 'create', '--uses', '2')).trim();
  for (const [index, program] of programs.agents.entries()) {
    await start(t, program, 'agent', join(directory, `node${index + 1}`), {
      node: { name: `node${index + 1}` },
      cluster: { controller: `${network}.9:9898`, token },
      gossip: { listen: `${network}.${index + 1}:9896` },
      metrics: { listen: `${network}.${index + 1}:9899` },
      supervisor: 'process',
    });
  }
  const joined = async (): Promise<boolean> => {
    const nodes = JSON.parse(await shoal('node', 'ls', '--json')) as NodeView[];
    return nodes.filter(({ connected, member }) => connected && member === 'alive').length === 2;
  };
  await until('both agents on the link and in the gossip', joined, patiently);

  const body = `change-${Date.now()}`;
  const web = { blueprint: 'gateway', nodes: 'all', params: { port: 8080, body } };
  await writeFile(join(directory, 'spec.yaml'), JSON.stringify({ cluster: 'shoal', services: { web } }));
  const applied = await shoal('apply', join(directory, 'spec.yaml'));
  t.match(applied, ': succeeded');
  if (programs.controller === current) {
    const { nodes } = JSON.parse(await shoal('rollout', 'show', '--json')) as RolloutView;
    const [own, released] = nodes.map(({ evidence }) => evidence?.[0]?.text);
    t.match([own, released], [/rehearsal: GET \/ 200/, /its agent is too old/]);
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
  if (programs.controller === current) t.match(status, 'The list of enrolled nodes is missing on node2.');
  // After a rollback of the controller, a kept list would never get new nodes.
  const list = join(directory, `node${programs.agents.indexOf(current) + 1}`, 'node-list.json');
  t.equal(
    existsSync(list),
    programs.controller === current,
    'this agent has a list only from this controller',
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
      ...credentials,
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

t.test('versions one release apart work together', { skip }, async (t) => {
  const old = await releasedProgram('ef3ba15e7a4d7a1248bba3b90660fef3f93d04be');
  const [directory, network] = [await temporaryDirectory(t), await ownNetwork('127.91')];
  await t.test('the previous controller, with this command and agents of both versions', (t) =>
    operate(t, directory, network, { command: current, controller: old, agents: [old, current] }),
  );
  await t.test(
    "this controller on that data, with the previous command, and each agent on the other version's data",
    (t) => operate(t, directory, network, { command: old, controller: current, agents: [current, old] }),
  );
  await t.test('the previous controller again, as after a rollback', (t) =>
    operate(t, directory, network, { command: current, controller: old, agents: [current, old] }),
  );
});
