import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLogger } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { admin } from '@shoal/controller/testing/two-sites';
import t from 'tap';
import { Agents } from '../agents.js';
import { controllerFor } from '../controller.js';
import { shoal, temporaryDirectory } from '../demo.js';
import { namesIn, namesInSources } from './own-names.js';

// A real controller and agent run a service, with a secret and a certificate, under every name that their files have.

t.setTimeout(1_200_000);

/** Its file is staged before the directory exists, and its process logs that file. It ends with this test. */
const blueprint = `name: echo
version: 1.0.0
description: Logs a text
parameters:
  text: { type: string, description: What it logs }
  secret: { type: string, secret: true, description: Any secret }
  certificate: { type: string, description: Any certificate }
steps:
  - { id: folder, type: directory, path: "{{ service.directory }}/texts" }
  - id: text
    type: file
    path: "{{ service.directory }}/texts/text"
    content: "{{ params.text }} of {{ service.name }}.\\n"
    validate: [test, -s, "{{ staged }}"]
    notify: restart
  - { id: secret, type: file, path: "{{ service.directory }}/secret", content: "{{ params.secret }}", mode: "0600" }
  - { id: run, type: service }
process:
  command: [sh, -c, 'test -s "$1" && cat "$0" >> "$0.log" && exec tail -s 5 --pid ${process.pid} -f /dev/null', "{{ files.text.path }}", "{{ params.certificate }}"]
logs: [{ source: text, file: "{{ files.text.path }}.log" }]
`;

const [directory, network] = [await temporaryDirectory(t), await ownNetwork('127.102')];
const blueprints = await temporaryDirectory(t);
mkdirSync(join(blueprints, 'echo'));
writeFileSync(join(blueprints, 'echo/blueprint.yaml'), blueprint);
const logger = createLogger({ name: 'controller', level: 'silent' });
const controller = await controllerFor(t, { directory, network, logger, blueprints: [blueprints] });
const agents = new Agents(t, { directory, network, controller: controller.addresses.grpc });
const { token } = await controller.parts.tokens.create({ ttlMs: 60_000, uses: 1, createdBy: 'ann' });
await agents.start(1, token);

async function command(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await shoal(
    blueprints,
    '--credentials',
    controller.credentialsFile,
    ...args,
  );
  if (code !== 0) throw new Error(`shoal ${args.join(' ')}: ${(stdout + stderr).slice(-3000)}`);
  return stdout;
}

const byName = <T>(of: readonly string[], value: (name: string) => T) =>
  Object.fromEntries(of.map((name) => [name, value(name)]));

const { specChanges, rollouts } = controller.parts;
let revision = 0;

/** Replaces all services with these, and waits until the controller has the line of each. */
async function release(names: readonly string[], text: string): Promise<void> {
  const spec = {
    cluster: 'shoal',
    rollout: { gate: { observe: '0s' }, watch: '0s' },
    create: { secrets: names, certificates: byName(names, () => ({ hosts: ['echo.internal'] })) },
    services: byName(names, (name) => ({
      blueprint: 'echo',
      nodes: ['n1'],
      params: { text, secret: { secret: name }, certificate: { certificate: name } },
    })),
  };
  const input = { spec: JSON.stringify(spec), file: 'cluster.yaml', reason: '', confirmed: true };
  await specChanges.apply(input, admin);
  await until('the rollout', () => rollouts.running.length === 0, { timeoutMs: 300_000, intervalMs: 200 });
  const { status } = await rollouts.get(++revision);
  if (status !== 'succeeded') throw new Error(await command('rollout', 'show'));
  const hasAll = (logs: string) => names.every((name) => logs.includes(`${text} of ${name}.`));
  await until('their lines', async () => hasAll(await command('logs', '--grep', text, '--all')));
}

const running = () =>
  readdirSync(join(directory, 'n1/run'))
    .flatMap((file) => /^(.*)\.pid$/.exec(file)?.[1] ?? [])
    .sort();
const connected = () =>
  until('the node', () => controller.parts.nodes.ask('n1').members(), { retryErrors: true });

await connected();
await release(['web'], 'sample');
const pathsOfRun = readdirSync(directory, { recursive: true, encoding: 'utf8' });
const names = [...new Set([...namesInSources(), ...pathsOfRun.flatMap(namesIn)])].sort();

t.test('the names come from the sources and from a run', async (t) => {
  t.comment(`${names.length} names`);
  for (const name of ['journal', 'side-attempts', 'spool', 'store', 'tasks'])
    t.ok(names.includes(name), name);
});

t.test("the controller's folders of nodes have nothing else that a node could be named after", async (t) => {
  const folders = pathsOfRun.filter((path) => /^controller\/.*\/n1$/.test(path));
  t.ok(folders.length > 0);
  for (const folder of folders) t.same(readdirSync(join(directory, folder, '..')), ['n1'], folder);
});

const batchSize = 20;
for (let at = 0; at < names.length; at += batchSize) {
  const batch = names.slice(at, at + batchSize);
  t.test(`services from ${batch[0]} to ${batch.at(-1)} start, log and outlast their agent`, async (t) => {
    await release(batch, `batch-${at}`);
    t.same(running(), batch);
    await agents.stop('n1');
    await agents.start(1);
    await connected();
  });
}

t.test('the one name that every object seems to have is refused', async (t) => {
  await t.rejects(release(['constructor'], 'refused'), { message: /a service can't be named "constructor"/ });
});

t.test('they can be removed', async (t) => {
  await release([], 'none');
  t.same(running(), []);
});
