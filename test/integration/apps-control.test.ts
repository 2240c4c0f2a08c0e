import { randomBytes } from 'node:crypto';
import { mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { MaintenanceRunView, ServiceView } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { test } from 'tap';
import { prepareDemo, shoal, shoalOnTerminal, startDemo, temporaryDirectory } from '../demo.js';

const network = '127.143.0';
const password = 'correct horse 7731';
const blueprint = `name: app
version: 1.0.0
description: Answers with its process id and the number of reloads
parameters:
  password: { type: string, default: none, description: A password }
  work: { type: string, description: The test's directory }
  text: { type: string, default: one, description: A text }
  link: { type: string, default: none, description: A URL }
steps:
  - id: config
    type: file
    path: "{{ service.directory }}/app.conf"
    content: "text={{ params.text }}\\npassword={{ params.password }}\\nloud={{ params.password | upcase }}\\nlink={{ params.link }}\\n"
    mode: "0600"
    notify: restart
  - { id: run, type: service }
process:
  command:
    - "{{ nodeBinary }}"
    - -e
    - |
      let reloads = 0;
      process.on('SIGHUP', () => (reloads += 1));
      const status = fs.existsSync('{{ params.work }}/broken') ? 500 : 200;
      http.createServer((_, response) => response.writeHead(status).end(process.pid + ' ' + reloads)).listen(8080, '{{ node.address }}')
  reloadSignal: SIGHUP
health: { url: "http://{{ node.address }}:8080/", healthyFor: 200ms, interval: 200ms, deadline: 5s }
drain: { settle: 200ms, quiet: 0s }
actions:
  - name: echo
    description: Print the arguments
    command: [printf, "%s|", "{{ node.name }}"]
    parameters:
      - { name: text, description: A text, required: true }
      - { name: full, type: flag, description: A flag }
      - { name: level, option: --level, description: An option }
  - name: load
    description: Print a file
    command: [cat]
    parameters: [{ name: file, type: file, description: The file, required: true }]
  - name: wipe
    description: Delete the data
    command: [sh, -c, 'test "$1" = --yes || { echo would delete; exit 1; }; rm "$0/data"; echo deleted', "{{ params.work }}"]
    confirm: The data will be lost
    previews: true
  - { name: leak, description: Fail, command: [sh, -c, 'cat "$0"; exit 3', "{{ files.config.path }}"] }
  - { name: password, description: Show it, command: [cat, "{{ files.config.path }}"], role: admin, revealsSecrets: true }
  - { name: hang, description: Print for ever, command: [sh, -c, 'touch "$0/began"; yes', "{{ params.work }}"], timeout: 8s }
  - name: store
    description: Store a file
    command: [sh, -c, 'test "$1" = --yes -o ! -e "$0/stored" || exit 3; cat > "$0/new" && mv "$0/new" "$0/stored"', "{{ params.work }}"]
    input: The file
    confirm: It will be replaced
    previews: true
    previewExitCode: 3
  - { name: fetch, description: Fetch it, command: [cat, "{{ params.work }}/stored"], output: The file, role: admin }
`;

test('operators control a service, and run its actions', async (t) => {
  const cwd = await temporaryDirectory(t);
  const blueprints = join(cwd, 'blueprints');
  await mkdir(join(blueprints, 'app'), { recursive: true });
  await writeFile(join(blueprints, 'app/blueprint.yaml'), blueprint);
  const spec = (more: string, rollout = '') =>
    `cluster: demo\nrollout: { gate: { observe: 0s }, watch: 0s, ${rollout} }\nservices:\n  app: { blueprint: app, nodes: all, params: { work: ${cwd}, ${more} } }\n`;
  await prepareDemo(cwd, { network, blueprints, spec: spec('') });
  await startDemo(t, cwd, network);
  const said = async (...args: string[]) => {
    const { code, stdout, stderr } = await shoal(cwd, ...args);
    return `${code}: ${stdout}${stderr}`;
  };
  const json = async <T>(...args: string[]) => JSON.parse((await shoal(cwd, ...args, '--json')).stdout) as T;
  const apply = async (text: string, ...flags: string[]) => {
    await writeFile(
      join(cwd, 'cluster.yaml'),
      spec(
        `password: { secret: pw }, link: { url: ["db://a:", { secret: pw }] }, text: ${text}`,
        flags.length > 0 ? 'strategy: canary' : '',
      ),
    );
    return said('apply', 'cluster.yaml', ...flags);
  };
  const answers = () =>
    Promise.all(
      [1, 2, 3].map((host) =>
        fetch(`http://${network}.${host}:8080/`, { headers: { connection: 'close' } }).then(
          (one) => one.text(),
          () => 'down',
        ),
      ),
    );
  const members = async () => (await json<ServiceView>('service', 'show', 'app')).nodes;
  const [first = '', second = ''] = (await members()).map(({ node }) => node);
  await writeFile(join(cwd, 'password'), password);
  await shoal(cwd, 'secret', 'set', 'pw', '--file', 'password');
  t.match(await apply('one'), /^0:/);

  await t.test('a restart replaces each process, one after another, and a reload keeps it', async (t) => {
    const before = await answers();
    const { nodes, status } = await json<MaintenanceRunView>('service', 'restart', 'app');
    const after = await answers();
    t.strictSame([status, after.filter((one) => one === 'down' || before.includes(one))], ['succeeded', []]);
    t.ok(nodes.slice(1).every(({ startedAt }, at) => Number(startedAt) >= Number(nodes[at]?.endedAt)));
    t.match(await said('service', 'reload', 'app', second), /^0:.*reloaded/s);
    t.strictSame(await answers(), after.with(1, after[1]?.replace(/0$/, '1') ?? ''));
  });

  await t.test('a restart that fails stops at the first node, and can be repeated there', async (t) => {
    const [, ...others] = await answers();
    await writeFile(join(cwd, 'broken'), '');
    t.match(
      await said('service', 'restart', 'app'),
      new RegExp(`^7:.*Restart of app failed on ${first}: health.*500`, 's'),
    );
    t.strictSame((await answers()).slice(1), others);
    await rm(join(cwd, 'broken'));
    t.match(await said('service', 'restart', 'app', first), /^0:/);
  });

  await t.test(
    'a stopped service stays stopped through a revision and a repair, and is no drift',
    async (t) => {
      t.match(await said('service', 'stop', 'app'), /^2:.*--yes/s, 'all nodes need a confirmation');
      t.match(await said('service', 'stop', 'app', first), /^0:/);
      t.match(await apply('two'), /^0:/);
      await shoal(cwd, 'drift', 'repair', first);
      t.match(await said('service', 'restart', 'app', first), /^0:.*stays stopped/s);
      t.equal((await answers())[0], 'down');
      t.strictSame(
        (await members()).map(({ state }) => state),
        ['stopped', 'serving', 'serving'],
      );
      const status = await said('status');
      t.match(status, `An operator has stopped app on ${first}`);
      t.notMatch(status, /drift|unhealthy/i);
      t.match(await said('service', 'start', 'app'), /^0:.*1 done, 2 unchanged/s);
      t.notOk((await answers()).includes('down'));
      t.strictSame(
        (await members()).map(({ state }) => state),
        ['serving', 'serving', 'serving'],
      );
    },
  );

  await t.test('a release to a stopped service is no success, and its failed start names it', async (t) => {
    t.match(await said('service', 'stop', 'app', '--yes'), /^0:/);
    t.match(
      await apply('three'),
      /^5:(?!.*(succeeded in| is at )).*has never started, because app is stopped/s,
    );
    t.match(await said('rollout', 'show'), /: not started, .*not verified: it is stopped/s);
    await writeFile(join(cwd, 'broken'), '');
    t.match(await said('service', 'start', 'app'), /^7:.*changed app while it was stopped.*shoal undo app/s);
    await rm(join(cwd, 'broken'));
    t.match(await said('undo', 'app', '--yes'), /^0:/);
    t.match(await said('service', 'start', 'app'), /^0:/);
  });

  await t.test('files are shown without secrets, however a template changed them', async (t) => {
    t.match(await said('service', 'files', 'app'), /app\.conf +0600 +4\n/);
    t.equal(
      await said('service', 'files', 'app', 'app.conf'),
      '0: text=two\npassword=[secret pw]\nloud=[SECRET PW]\nlink=db://a:[secret pw]\n',
    );
  });

  await t.test('an action gets only what it declares', async (t) => {
    const run = (...args: string[]) => said('service', 'run', 'app', ...args);
    t.match(await run(), /^0: echo +Print the arguments\n +text=VALUE +A text\n +\[full\]/);
    t.match(
      await run('echo', 'text=a=b; $(id)', 'full', 'level=2', '--node', second),
      `0: ${second}|a=b; $(id)|--full|--level|2|\n`,
    );
    t.match(await run('echo'), /^2:.*missing parameter "text"/);
    t.match(await run('echo', 'text=--yes'), /^2:.*doesn't begin with "-"/);
    t.match(await run('echo', 'txet=a'), /^2:.*unknown parameter "txet"/);
    t.match(await run('sh'), /has no action "sh"/);
    await writeFile(join(cwd, 'upload'), 'Zoë\n');
    t.match(await run('load', '--file', 'upload'), /^0: Zoë\n/);
    t.match(await run('leak'), /^7:.*exit.* 3.*password=\[secret pw\].*link=db:..a:\[secret pw\]/s);
    t.match(await run('password'), `password=${password}`);
    const audit = await said('audit', '--json');
    t.match(audit, /service\.run.*"password"/s);
    t.notMatch(audit, password);
  });

  await t.test('an action shows what it would do, and waits for a yes', async (t) => {
    await writeFile(join(cwd, 'data'), 'kept');
    t.match(
      (await shoalOnTerminal(cwd, 'n\n', 'service', 'run', 'app', 'wipe')).stdout,
      /would delete.*The data will be lost.*Cancelled/s,
    );
    t.equal(await readFile(join(cwd, 'data'), 'utf8'), 'kept');
    t.match(await said('service', 'run', 'app', 'wipe', '--yes'), /^0: deleted/);
  });

  await t.test(
    'files of any size go to an action and come back, and it only asks when it must',
    async (t) => {
      const run = (...args: string[]) => said('service', 'run', 'app', ...args);
      t.match(await run('fetch', '--output', 'copy'), /^7:.*No such file/s);
      t.same(
        (await readdir(cwd)).filter((name) => name.startsWith('copy')),
        [],
      );
      const content = randomBytes(9_000_001);
      await writeFile(join(cwd, 'large'), content);
      t.match(await run('store'), /^2:.*missing --file PATH/);
      t.match(await run('store', '--file', 'nowhere'), /^2:.*Can't read nowhere/);
      t.match(await run('store', '--file', 'large'), /^0:/);
      t.match(await run('store', '--file', 'upload'), 'Confirmation is needed');
      t.match(await run('fetch', '--output', 'copy'), /^0:/);
      t.ok(content.equals(await readFile(join(cwd, 'copy'))));
      t.equal((await stat(join(cwd, 'copy'))).mode & 0o777, 0o600);
      t.match(await run('fetch', '--output', 'copy'), /^2:.*it exists/);
      await shoalOnTerminal(cwd, 'y\n', 'service', 'run', 'app', 'store', '--file', 'upload');
      t.equal((await shoal(cwd, 'service', 'run', 'app', 'fetch', '--output', '-')).stdout, 'Zoë\n');
      t.match(await said('audit', '--json'), /"action":"fetch",[^}]*"outputOffset":9000001/);
    },
  );

  await t.test('an action that prints for ever is ended, and no other runs beside it', async (t) => {
    const hanging = said('service', 'run', 'app', 'hang', '--node', first);
    await until('it runs', () =>
      readFile(join(cwd, 'began')).then(
        () => true,
        () => false,
      ),
    );
    t.match(
      await said('service', 'run', 'app', 'echo', 'text=a', '--node', first),
      'another action is running',
    );
    const output = await hanging;
    t.match(output, /^7:.*8 ?s/s);
    t.ok(output.length < 2000);
  });

  await t.test("a restart waits for the service's rollout", async (t) => {
    await apply('three', '--detach');
    t.match(await said('service', 'restart', 'app', '--detach'), /waiting for the rollout of revision \d+/);
  });
});
