import type { TaskRunView } from '@shoal/common';
import t from 'tap';
import { startOneNode } from '../containers/containers-one-node.js';

// Tasks with arguments and their streamed output, for an application and a container.

const { cluster, node, apply, shell, until } = await startOneNode(t);
const said = async (...args: string[]) => {
  const { code, stdout, stderr } = await cluster.shoal(args, { check: false, timeoutMs: 120_000 });
  return `${code}: ${stdout}${stderr}`;
};
const tasks = { manage: { command: ['env'], arguments: true }, fixed: { command: ['true'] } };
const environment = { TEXT: { secret: 'pw' } };

t.test('both services are applied', { bail: true }, async (t) => {
  await cluster.shoal(['secret', 'set', 'pw'], { input: 'sesame7731' });
  await node.exec('mkdir /srv/gate');
  const jobs = { blueprint: 'app', nodes: ['node'], params: { tasksOnly: true, environment }, tasks };
  const web = {
    entrypoint: ['env'],
    command: ['/bin/web'],
    secretEnvironment: environment,
    volumes: [{ hostPath: '/srv/gate', path: '/srv/gate' }],
  };
  const { code, text } = await apply(web, { jobs }, tasks);
  t.equal(code, 0, code === 0 ? 'applied' : text);
});

for (const service of ['jobs', 'web']) {
  const manage = (...args: string[]) => said('task', 'run', service, 'manage', '--', ...args);

  t.test(`${service}: arguments stay text, and are audited`, async (t) => {
    const words = ['', "it's", '$(id) `id`; *', '$TEXT %i \\', '--json', '--help', '--', 'größe\n2'];
    t.match(
      await manage('printf', '<%s>', ...words),
      `0: ${words.map((word) => `<${word}>`).join('')}\n\nTask`,
    );
    t.match(await said('audit', '--json'), /task\.run.*\$\(id\) `id`; \*/s);
    t.match(await manage(), 'TEXT=[secret pw]\n', 'the next run has none of them');
    t.match(await manage('sh', '-c', 'cat; exit 3'), /^7: Task manage .*it exited with 3/);
  });

  t.test(`${service}: output arrives during the run, without secrets, and completely`, async (t) => {
    const script = `echo "first $TEXT"; until [ -e /srv/gate/${service} ]; do sleep 1; done; seq 300000`;
    const command = `shoal task run ${service} manage -- sh -c '${script}' > /root/${service}`;
    const running = cluster.controller.exec(command, { timeoutMs: 180_000 });
    const printed = () => cluster.controller.read(`/root/${service}`);
    await until('the first line', async () => (await printed()) === 'first [secret pw]\n');
    const [run] = await cluster.ask<TaskRunView[]>('task', 'runs', service);
    t.match(
      await said('task', 'show', service, run?.id ?? ''),
      /^0: first \[secret pw\]\n\nTask .*: running/,
    );
    await node.exec(`touch /srv/gate/${service}`);
    await running;
    const numbers = (await printed()).split('\n').slice(1, -3);
    t.equal(numbers.length, 300_000);
    t.ok(numbers.every((line, index) => Number(line) === index + 1));
    t.comment(await said('task', 'runs', service));
  });
}

t.test('a flood of output takes bounded space, and its end arrives', async (t) => {
  await cluster.controller.exec('shoal task run jobs manage -- seq 20000000 > /root/flood', {
    timeoutMs: 120_000,
  });
  const { stdout } = await cluster.controller.exec('tail -n 3 /root/flood');
  t.match(stdout, /^20000000\n\nTask .*succeeded/);
  t.comment(stdout);
  t.ok(Number.parseInt(await shell('du -sk /run/shoal-tasks/output/jobs_*'), 10) <= 5 * 1024);
});

t.test('arguments that a task does not take are refused', async (t) => {
  t.match(
    await said('task', 'run', 'jobs', 'fixed', '--', 'x'),
    /^2: .*takes no arguments.*arguments: true/s,
  );
  t.match(await said('task', 'run', 'jobs', 'manage', '--', 'x'.repeat(9000)), /^2: .*up to 8192 bytes/);
});
