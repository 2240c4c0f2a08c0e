import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { procedure } from '../../cluster/procedure.js';
import { ensureDependencies, sourcesOf } from './frameworks.js';
import { ensureFrameworksLayers } from './frameworks-layer.js';

// A BullMQ worker with Shoal's Redis, by its guide: its health command judges releases, and keeps running.

t.setTimeout(900_000);
const page = 'guides/bullmq.md';
const sources = procedure('Prepare the project', {}, page);
const deployment = procedure('Deploy it', { 'web-1': 'node1' }, page);
const project = mkdtempSync(join(tmpdir(), 'shoal-project-'));
const cluster = await createCluster({
  nodes: ['node1'],
  layers: { node1: await ensureFrameworksLayers() },
  binds: { '/root/shop': project },
});
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
  rmSync(project, { recursive: true });
});
const { lab } = cluster;
const node = lab.host('node1');
cpSync(sourcesOf('bullmq'), project, { recursive: true });
const install = 'cd "$0"; npm ci --offline --cache "$1" --no-audit --no-fund --no-update-notifier';
await lab.fabric.exec(['sh', '-ec', install, project, await ensureDependencies('bullmq')], {
  timeoutMs: 300_000,
});
writeFileSync(join(project, 'server.js'), sources('// server.js'));
writeFileSync(join(project, 'worker.js'), sources('// worker.js'));
writeFileSync(join(project, 'cluster.yaml'), deployment('services:'));

/** Returns `EXIT CODE: OUTPUT`, in one line. */
async function shell(script: string): Promise<string> {
  const options = { check: false, timeoutMs: 400_000 };
  const { code, stdout } = await cluster.controller.exec(`exec 2>&1; cd /root/shop; ${script}`, options);
  if (script.includes('shoal deploy')) t.comment(stdout.split('\n').slice(-25).join('\n'));
  return `${code}: ${stdout}`.replace(/\s+/g, ' ');
}

const until = (what: string, check: () => Promise<boolean>) =>
  lab.waitFor(check, { what, timeoutMs: 120_000, intervalMs: 1000 });
const shows = (command: string, text: RegExp) =>
  until(`${text}`, async () => text.test(await shell(`shoal ${command}`)));
const counts = async (): Promise<Record<string, number>> =>
  JSON.parse((await lab.fetch(`http://${node.address}:8080/`)).body);
const addJobs = () =>
  node.exec(`systemd-run -u jobs sh -c 'while sleep 0.5; do curl -sX POST ${node.address}:8080; done'`);
const endJobs = () => node.exec('systemctl stop jobs');

function release(job: string): Promise<string> {
  writeFileSync(join(project, 'worker.js'), sources('// worker.js').replace('job.data.to', job));
  return shell(procedure('Release a version', {}, page)('shoal deploy'));
}

t.test('the guide deploys it', { bail: true }, async (t) => {
  t.match(await shell(deployment('shoal deploy')), /^0: (?!.*worker: not verified)/);
  await node.exec(deployment('curl').replace('node1', node.address));
  await until('the job', async () => (await counts())['completed'] === 1);
});

t.test('a release that fails all its jobs is undone, and no job is lost', async (t) => {
  await addJobs();
  t.match(
    await release('job.data.user.email'),
    /^7: .*health command exited with 1.*Job \d+ failed: TypeError/,
  );
  await endJobs();
  await until('the failed jobs to be repeated', async () => {
    const { completed: _completed, ...others } = await counts();
    return Object.values(others).every((count) => count === 0);
  });
});

t.test('if the jobs only come after the rollout, the watch restores the release before', async (t) => {
  t.match(await release('job.data.account.email'), /^0: /);
  await addJobs();
  await shows('status', /revision 4: succeeded.*Revision 3 of worker failed and was rolled back/);
  const { completed: before = 0 } = await counts();
  await until('jobs to succeed', async () => ((await counts())['completed'] ?? 0) > before);
  await endJobs();
});

t.test('the check keeps running, and notices a worker that hangs', async (t) => {
  const pid = await node.mainPid('shoal-app-worker');
  await node.freeze(pid);
  await shows('service ls', /worker 0\/1/);
  t.match(await shell('shoal status'), /worker.*the health command exited with 1; active/);
  t.comment((await cluster.shoal(['status'], { check: false })).stdout);
  await node.thaw(pid);
  await shows('service ls', /worker 1\/1/);
  t.notMatch((await node.exec('systemctl --failed')).stdout, 'shoal-check');
});

t.test("a check has the worker's user and variables, and is ended if it hangs", async (t) => {
  const check = 'echo $(id -un) uses $(echo $REDIS_URL | cut -d @ -f 2) >&2; sleep 4321 & wait';
  const set = `shoal service set worker startTimeout=1s 'healthCommand=[sh, -c, "${check}"]'`;
  t.match(await shell(set), /^7: .*took longer than 10 s.*: app-worker uses 127.0.0.1:16379/);
  t.equal((await node.exec('pgrep -cf "^sleep 4321"', { check: false })).stdout, '0\n');
});
