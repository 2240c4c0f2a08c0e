import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { procedure } from '../../cluster/procedure.js';
import { ensureDependencies } from './frameworks.js';
import { ensureFrameworksLayers } from './frameworks-layer.js';

const timeout = 600_000;
t.setTimeout(3 * timeout);
const layer = await ensureFrameworksLayers();
const cluster = await createCluster({
  nodes: ['web-1', 'web-2'],
  layers: { 'web-1': layer, 'web-2': layer },
  binds: { '/etc/xdg/pip': await ensureDependencies('python') },
});
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});

async function shell(script: string): Promise<string> {
  const prepared = `exec 2>&1; cd /root; export SHOAL_VERBOSE=0\n${script}`;
  const { stdout } = await cluster.controller.exec(prepared, { timeoutMs: timeout });
  return stdout;
}

/** Each block names its file in its first line. */
async function save(...blocks: readonly string[]): Promise<void> {
  for (const block of blocks) await cluster.controller.write(`/root/${/^# (.+)/.exec(block)?.[1]}`, block);
}

const serverPid = () => cluster.lab.host('web-1').mainPid('shoal-app-shop');

t.test("a Flask application takes the place of the tutorial's site", { bail: true, timeout }, async (t) => {
  await cluster.apply(procedure('Describe the site', {}, 'start/tutorial.md')('services:'), 'the tutorial');
  for (const service of ['balancer', 'shop']) await shell(`shoal service rm ${service} --yes`);

  const project = procedure('Prepare the project', {}, 'guides/python.md');
  const spec = procedure('Describe the services', {}, 'guides/python.md')('services:');
  await save(project('app.py'), project('requirements.txt'), spec);
  const steps = procedure('Deploy it', {}, 'guides/python.md');
  await shell(steps('shoal deploy'));
  t.match(await shell(steps('curl')), 'Hello from the database shop.');
});

t.test('a FastAPI application beside it gets its own name and database', { timeout }, async (t) => {
  const pid = await serverPid();
  const project = procedure('Prepare the project', {}, 'guides/second-application.md');
  const spec = procedure('Extend the spec', {}, 'guides/second-application.md')('services:');
  await save(project('main.py'), project('requirements.txt'), spec);
  const steps = procedure('Deploy it', {}, 'guides/second-application.md');
  await shell(steps('shoal deploy'));
  t.match(await shell(steps('curl')), /Hello from the database shop\..*{"database":"blog"}/s);
  t.equal(await serverPid(), pid, "the first application hasn't restarted");
});
