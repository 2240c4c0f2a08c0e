import type { TaskRunView } from '@shoal/common';
import t from 'tap';
import { startOneNode } from '../containers/containers-one-node.js';
import { onTerminal } from './terminal.js';

// Tasks with arguments, input and streamed output, for an application and a container.

const { cluster, node, apply, shell, until } = await startOneNode(t);
const said = async (...args: string[]) => {
  const { code, stdout, stderr } = await cluster.shoal(args, { check: false, timeoutMs: 120_000 });
  return `${code}: ${stdout}${stderr}`;
};
const tasks = {
  manage: { command: ['env'], arguments: true },
  fixed: { command: ['true'] },
  shell: { command: ['sh'], arguments: true, input: true },
};
const inShell = async (script: string) => {
  const { code, stdout } = await cluster.controller.exec(`exec 2>&1; cd /root; ${script}`, {
    check: false,
    timeoutMs: 180_000,
  });
  return `${code}: ${stdout}`;
};
const environment = { TEXT: { secret: 'pw' } };

t.test('both services are applied', { bail: true }, async (t) => {
  await cluster.shoal(['secret', 'set', 'pw'], { input: 'sesame7731' });
  await node.exec('mkdir -m 777 /srv/gate');
  const jobs = {
    blueprint: 'app',
    nodes: ['node'],
    params: { tasksOnly: true, environment, writablePaths: ['/srv/gate'] },
    tasks,
  };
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

  const run = `shoal task run ${service} shell --`;

  t.test(`${service}: piped input and output pass unchanged, and errors stay apart`, async (t) => {
    await inShell('head -c 30000000 /dev/urandom > random');
    const began = Date.now();
    const copied = await inShell(`cat random | ${run} -c 'cat; echo whoops >&2' > copy && cmp random copy`);
    t.match(copied, /^0: Running shell on node.*\nwhoops\n\nTask shell .*succeeded/);
    t.comment(`30 MB there and back took ${Date.now() - began} ms`);
    t.match(
      await inShell(`echo short | ${run} -c 'sleep 1; cat /dev/stdin; exit 3'`),
      /^7: .*short\n.*exited with 3/s,
    );
    t.match(await inShell(`yes | ${run} -c 'head -n 1'`), /^0: .*y\nTask .*succeeded/s);
  });

  t.test(`${service}: a task ends with the reader of its output, and the next one can start`, async (t) => {
    const said = await inShell(`${run} -c yes < /dev/null | head -n 1; ${run} -c true < /dev/null`);
    t.match(said, /^0: .*Cancelled.*Task shell .*succeeded/s);
    t.notMatch(said, /bug|EPIPE\n +at /);
  });

  t.test(`${service}: a terminal has its size and its Ctrl-C, and nothing of it is recorded`, async (t) => {
    const script =
      'trap "echo caught; exit" INT; stty size; echo "$TEXT" ready; read word; echo "<$word>"; kill -0 $$';
    const typed = await onTerminal(cluster.controller, `${run} -c '${script}'`, '7731 ready', 'typed4412\r');
    t.match(typed, /33 111\r+\nsesame7731 ready.*<typed4412>.*succeeded/s);
    t.match(await onTerminal(cluster.controller, `${run} -c '${script}'`, '7731 ready', '\x03'), 'caught');
    const [{ id = '' } = {}] = await cluster.ask<TaskRunView[]>('task', 'runs', service);
    const audit = await said('audit', '--json');
    t.match(
      audit,
      new RegExp(
        `task\\.stream.*${id}.*task\\.run.*terminal|task\\.run.*terminal.*task\\.stream.*${id}`,
        's',
      ),
    );
    const onDisk =
      'grep -rlE "typed4412|7731 ready" /var/lib/shoal* /var/log /run/shoal-tasks /run/log 2> /dev/null';
    t.same(
      [await shell(onDisk), await inShell(onDisk.replace('|7731 ready', ''))].map((text) =>
        text.replace(/^\d: /, ''),
      ),
      ['', ''],
    );
  });

  t.test(`${service}: after Ctrl-C, the task ends without seeing the end of its input`, async (t) => {
    const reader = `-c 'cat > /srv/gate/part; touch /srv/gate/whole'`;
    await shell('rm -f /srv/gate/part');
    const running = inShell(
      `{ while echo begun; do sleep 1; done; } | ${run} ${reader} & echo $! > pid; wait $!`,
    );
    await until('the input', async () => (await shell('cat /srv/gate/part')).includes('begun'));
    await inShell('kill $(cat pid)');
    t.match(await running, /Cancelled/);
    await hasEnded(service);
    t.notMatch(await shell('ls /srv/gate'), 'whole');
  });
}

function hasEnded(service: string): Promise<unknown> {
  return until('the end of the run', async () => {
    const [run] = await cluster.ask<TaskRunView[]>('task', 'runs', service);
    return run?.result === 'failed';
  });
}

/** Starts a task that reads its input, with these words before `task`. Resolves once the task has the first line. */
async function startReader(command: string): Promise<{ readonly output: Promise<string> }> {
  await shell('rm -f /srv/gate/part');
  const reader = `${command} task run jobs shell -- -c 'cat > /srv/gate/part; touch /srv/gate/whole'`;
  const output = inShell(`{ while echo more; do sleep 1; done; } | ${reader} & echo $! > pid; wait $!`);
  await until('the input', async () => (await shell('cat /srv/gate/part')).includes('more'));
  return { output };
}

t.test('a task with input ends when its agent dies', async (t) => {
  const { output } = await startReader('shoal');
  await node.exec('systemctl kill -s KILL --kill-who=main shoal-agent');
  t.match(await output, /^7: /);
  await hasEnded('jobs');
  t.notMatch(await shell('ls /srv/gate'), 'whole');
});

t.test('it needs the right to deploy the service, and ends when that is revoked', async (t) => {
  const create = (name: string, rights: string) =>
    cluster.controller.exec(`cd /root; shoal api-token create ${name} ${rights} > ${name}.token`);
  const as = (name: string) => `SHOAL_TOKEN=$(cat ${name}.token) SHOAL_SERVER=controller:9898 shoal`;
  await create('viewer', '--role viewer');
  await create('other', '--role operator --service web');
  await create('own', '--role operator --service jobs');
  for (const name of ['viewer', 'other'])
    t.match(await inShell(`${as(name)} task run jobs shell -- -c true`), /^3: /, name);
  const { output } = await startReader(as('own'));
  await cluster.shoal(['api-token', 'revoke', 'own']);
  const began = Date.now();
  t.match(await output, /^3: /);
  const refusedMs = Date.now() - began;
  await hasEnded('jobs');
  t.comment(`the command ended after ${refusedMs} ms, the task after ${Date.now() - began} ms`);
  t.notMatch(await shell('ls /srv/gate'), 'whole');
});

t.test('input for a task that takes none is refused, unless it belongs to a script', async (t) => {
  t.match(await inShell('echo dump | shoal task run jobs fixed'), /^2: .*takes no input.*input: true/s);
  const loop = await inShell('seq 2 | while read n; do shoal task run jobs fixed; done');
  t.equal(loop.match(/standard input is ignored.*?succeeded/gs)?.length, 2);
});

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
