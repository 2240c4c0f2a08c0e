import { execFile } from 'node:child_process';
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { installed, needs } from '@shoal/common/testing/needs';
import { programFile } from '@shoal/common/testing/program';
import { test } from 'tap';
import { parse } from 'yaml';
import { prepareDemo, shoal, startDemo, temporaryDirectory } from '../demo.js';
import { root } from '../runner/repository.js';

const network = '127.174.0';
const head = 'cluster: demo\nrollout: { gate: { observe: 0s }, watch: 0s }\n';
const web = 'services:\n  web:\n    blueprint: gateway\n    nodes: all\n';

test('a folder is rendered, planned and applied', async (t) => {
  const cwd = await temporaryDirectory(t);
  await prepareDemo(cwd, { network, blueprints: join(root, 'examples/blueprints'), spec: head + web });
  await startDemo(t, cwd, network);
  const write = async (name: string, text: string) => {
    await mkdir(dirname(join(cwd, name)), { recursive: true });
    await writeFile(join(cwd, name), text);
  };
  const run = (line: string) => shoal(cwd, ...line.split(' '));
  const page = async () => (await fetch(`http://${network}.1:8080/`)).text();
  await write('cluster.yaml', head);
  await write('services/web.yaml', `${web}    params:\n      body: !file page.txt\n`);
  await write('page.txt', 'First\n');
  await write('environments/staging.yaml', '');
  await write('environments/production.yaml', 'cluster: production\n');

  await t.test('only the right environment is accepted', async (t) => {
    t.match(await run('apply .'), { code: 2, stderr: /has environments: production, staging\n.*--env/ });
    t.match(await run('apply . --env production'), {
      code: 2,
      stderr: /environments\/production.yaml:1:10: cluster: this is cluster "demo"/,
    });
    t.match(await run('apply cluster.yaml --env staging'), { code: 2, stderr: /--env needs a folder/ });
    t.match(await run('plan cluster.yaml'), {
      stderr: /Only cluster.yaml is read, without services\/ and environments\//,
    });
    t.match(await run('plan services/web.yaml'), { code: 2, stderr: /!file .*only works in .*a folder/ });
  });

  await t.test('the revision stores what render prints, and the exit code shows changes', async (t) => {
    t.match(await run('plan . --env staging --exit-code'), { code: 8, stdout: /First/ });
    t.match(await run('apply . --env staging'), { code: 0 });
    t.equal(await page(), 'First\n');
    t.equal(
      JSON.parse((await run('revision show --json')).stdout).spec,
      (await run('spec render . --env staging')).stdout,
    );
    await write('environments/staging.yaml', '# Only a comment\n');
    t.match(await run('plan . --env staging --exit-code'), { code: 0, stdout: /^No changes/ });
  });

  await t.test("the controller's errors and warnings name the real file", async (t) => {
    await write('environments/staging.yaml', 'services:\n  web:\n    params: { port: high }\n');
    t.match(await run('apply . --env staging'), {
      code: 2,
      stderr: /^error: environments\/staging.yaml:3:21: .*port/,
    });
    await write('environments/staging.yaml', 'services:\n  web:\n    params: { body: “Hi” }\n');
    t.match(await run('plan . --env staging'), {
      code: 0,
      stdout: /warning: environments\/staging.yaml:3:21: /,
    });
    await write('environments/staging.yaml', '');
  });

  await t.test("the scripts of the example's pipelines work with an operator's token", async (t) => {
    const read = async (name: string) =>
      parse(await readFile(join(root, 'examples/environments', name), 'utf8'));
    const [{ jobs }, gitlab] = [await read('.github/workflows/shoal.yml'), await read('.gitlab-ci.yml')];
    const env = {
      PATH: process.env['PATH'],
      SHOAL_TOKEN: (await run('api-token create pipeline --role operator')).stdout.trim(),
      SHOAL_SERVER: `${network}.1:9898`,
      TARGET: 'staging',
      RUNNER_TEMP: cwd,
      GITHUB_STEP_SUMMARY: 'summary.md',
      PULL_REQUEST: '7',
    };
    const programs = `shoal() { '${process.execPath}' '${programFile()}' "$@"; }; gh() { echo "gh $1 $2 $3"; cat "$5"; }`;
    const script = async (lines: string) =>
      (await promisify(execFile)('bash', ['-ec', `${programs}\n${lines}`], { cwd, env })).stdout;
    t.equal(await script(jobs.plan.steps[1].run), '', 'no comment without changes');
    await write('page.txt', 'Second\n');
    t.match(
      await script(jobs.plan.steps[1].run),
      /^gh pr comment 7\n### .*`staging`: changes, on 3 of 3 nodes\n.*Second/s,
    );
    await script(jobs.apply.steps[1].run);
    t.equal(await page(), 'Second\n');
    await write('page.txt', 'First\n');
    t.match(
      await run('apply . --env staging'),
      { code: 5, stderr: /reverts/ },
      "it would undo the pipeline's change",
    );
    t.match(await run('apply . --env staging --allow-reverts'), { code: 0 });
    await write('page.txt', 'Second\n');
    t.match(await script(gitlab.plan.script.join('\n')), /^### .*Second/s);
    await script(gitlab.apply.script.join('\n'));
    t.equal(await page(), 'Second\n');
  });

  await t.test("the folder's own blueprint is added with the revision", async (t) => {
    await cp(join(root, 'examples/blueprints/gateway'), join(cwd, 'blueprints/own'), { recursive: true });
    const text = await readFile(join(cwd, 'blueprints/own/blueprint.yaml'), 'utf8');
    await write('blueprints/own/blueprint.yaml', text.replace('name: gateway', 'name: own'));
    await write(
      'services/own.yaml',
      'services:\n  own: { blueprint: own, nodes: [node-2], params: { body: Own, port: 8081 } }\n',
    );
    t.match(await run('apply . --env staging'), { code: 0, stderr: /\+ services\.own/ });
    t.equal(await (await fetch(`http://${network}.2:8081/`)).text(), 'Own');
  });

  await t.test("an environment's secret overrides the shared one", { skip: needs('sops') }, async (t) => {
    const recipient = (await run('secret recipient')).stdout.trim();
    const encrypt = async (file: string, value: string) => {
      await write(file, `greeting: ${value}\n`);
      const options = { cwd, env: { SOPS_DISABLE_VERSION_CHECK: '1' } };
      await promisify(execFile)(
        installed<{ sops: string }>('sops').sops,
        ['encrypt', '-i', '--age', recipient, file],
        options,
      );
    };
    await write(
      'environments/staging.yaml',
      'services: { web: { params: { body: { secret: greeting } } } }\n',
    );
    await encrypt('shared.sops.yaml', 'For everyone');
    await encrypt('environments/staging.sops.yaml', 'For staging');
    t.match(await run('apply . --env staging'), { code: 0 });
    t.equal(await page(), 'For staging');
    await encrypt('environments/staging.sops.yaml', 'For staging');
    t.match(await run('plan . --env staging --exit-code'), { code: 0 });
    await encrypt('environments/staging.sops.yaml', 'Another value');
    const plan = await run('plan . --env staging --exit-code --markdown');
    t.match(plan, { code: 8, stdout: /secret greeting/ });
    t.notMatch(plan.stdout, /For staging|Another value/);
  });
});
