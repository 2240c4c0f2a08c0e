import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import type { Spec } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { createWork, serveHttps } from '@shoal/controller/testing/git';
import t from 'tap';
import { parse } from 'yaml';
import { startCluster } from '../browser/small-cluster.js';
import { shoal, temporaryDirectory } from '../demo.js';

const command = fileURLToPath(new URL('../../../packages/cli/bin/shoal.js', import.meta.url));
const files = {
  dist: { run: '#!/bin/sh\n' },
  '.env': 'SECRET_KEY=hush-one\nMOTTO=hush-two\nSITE_KEY=public\n',
};
const offline = '--cluster own --nodes a,b,c';

const specText = (cwd: string) => readFileSync(join(cwd, 'cluster.yaml'), 'utf8');
const services = (cwd: string): Spec['services'] => parse(specText(cwd)).services;
const init = (cwd: string, line: string, ...more: string[]) =>
  shoal(cwd, 'init', ...line.split(' '), ...more);

/** Runs init in a pseudo-terminal, and types each answer once its prompt is there. */
async function converse(
  cwd: string,
  line: string,
  dialog: readonly (readonly [prompt: string, keys: string])[],
) {
  const child = spawn('script', ['-qec', `'${process.execPath}' '${command}' init ${line}`, '/dev/null'], {
    cwd,
    timeout: 90_000,
  });
  const closed = once(child, 'close');
  let [output, seen] = ['', 0];
  child.stdout.setEncoding('utf8').on('data', (text) => {
    output += stripVTControlCharacters(text);
  });
  for (const [prompt, keys] of dialog) {
    await until(prompt, () => output.includes(prompt, seen) && /[:\]] $/.test(output));
    seen = output.length;
    child.stdin.write(keys);
  }
  const [code] = await closed;
  return { code, output };
}

t.test('no means no, and settings of parts that are off are neither needed nor refused', async (t) => {
  const cwd = t.testdir();
  const line = `identity-cluster ${offline} host=id.example directory=no cache=false external=0 suffix=o=a version=26.7.3`;
  t.match(await init(cwd, line), { code: 0, stderr: /^[^\n]*suffix= has no effect[^\n]*\n$/ });
  t.same(Object.keys(services(cwd)).sort(), ['id', 'id-db', 'id-lb']);
  t.equal(services(cwd)['id']?.params?.['version'], '26.7.3');
});

t.test('without a terminal, and with --json, it lists all that is missing or wrong', async (t) => {
  const cwd = t.testdir();
  t.match(await init(cwd, 'identity-cluster --cluster own directory=yes cache=maybe tlsPort=0'), {
    code: 2,
    stderr:
      /needs --nodes NODES and host=VALUE and suffix=VALUE.*tlsPort: Expected.*cache: Expected yes or no/s,
  });
  const { code, output } = await converse(cwd, `application ${offline} --json`, []);
  t.equal(code, 2);
  t.match(JSON.parse(output), { error: { reason: 'argument-missing', hint: 'source=image' } });
});

t.test('variables in an argument are taken literally, but a password is refused', async (t) => {
  const cwd = t.testdir();
  const line = `application ${offline} url=https://shop.example/shop sha256=${'a'.repeat(64)}`;
  const { stderr } = await init(cwd, line, 'password=hush-one');
  t.match(stderr, 'password=@FILE');
  t.notMatch(stderr, 'hush');
  t.match(await init(cwd, line, 'environment=A="b" #c\\n\nAPI_KEY=abcd'), {
    code: 0,
    stderr: 'can read API_KEY',
  });
  t.has(services(cwd)['app']?.params, { environment: { A: '"b" #c\\n', API_KEY: 'abcd' } });
});

t.test('without a controller, it names what is left to store', async (t) => {
  const { stdout } = await init(
    t.testdir(files),
    `application ${offline} upload=dist environment=.env --plain SITE_KEY --json`,
  );
  t.same(JSON.parse(stdout).pending, ['shoal upload add app PATH', 'shoal secret set app-secret-key']);
});

t.test('Ctrl-C and Ctrl-D write nothing', async (t) => {
  const cwd = t.testdir();
  for (const keys of ['shop\x03', '\x04'])
    t.match(await converse(cwd, `api-gateway ${offline}`, [['Host name', keys]]), {
      code: 5,
      output: 'Cancelled',
    });
  t.notOk(existsSync(join(cwd, 'cluster.yaml')));
});

t.test("a terminal takes several pasted answers, and doesn't show a password", async (t) => {
  const cwd = t.testdir();
  const { code, output } = await converse(cwd, `application ${offline} registryUser=me`, [
    ['Host name', 'shop.example\rshop:1\r\r\r\r\r\r\r2\r'],
    ['(not shown)', 'hush-one\r'],
  ]);
  t.equal(code, 0);
  t.notMatch(output + specText(cwd), 'hush');
  t.same(Object.keys(services(cwd)), ['app', 'app-lb']);
});

t.test('with a controller', async (t) => {
  const { credentialsFile, ...cluster } = await startCluster(t);
  const ask = async (...args: string[]) =>
    (await shoal('.', '--credentials', credentialsFile, '--json', ...args)).stdout;
  await cluster.join('a', JSON.parse(await ask('token', 'create')).token);
  await until('the node', async () => (await ask('node', 'ls')).includes('lisbon'));
  const line = `application --credentials ${credentialsFile} --secret MOTTO --plain SITE_KEY`;

  await t.test('a terminal asks for what is missing, and again after a mistake', async (t) => {
    const cwd = t.testdir(files);
    const { code, output } = await converse(cwd, `${line} command=./run`, [
      ['Host name', 'two words\r'],
      ['Expected one host name', 'https://Bücher.example/\r'],
      ['Program [upload]', '\r'],
      ['Build', 'build\r'],
      ["build doesn't exist", 'dist\r'],
      ['Health path', 'healthz\r'],
      ['Migration', '\r'],
      ['Going back one release is safe', 'y\r'],
      ['Variables', '.env\r'],
      ['PostgreSQL [new]', '\r'],
      ['Health path', '/healthz\r'],
    ]);
    t.equal(code, 0, output);
    t.match(output, 'Stored as secrets: app-secret-key, app-motto');
    t.notMatch(output + specText(cwd), 'hush');
    t.match(services(cwd)['app'], {
      nodes: ['a'],
      params: {
        upload: /^app\.tar\.gz@/,
        healthPath: '/healthz',
        restore: 'safe',
        environment: { SITE_KEY: 'public' },
      },
    });
    t.match(await shoal(cwd, '--credentials', credentialsFile, 'plan', 'cluster.yaml'), { code: 0 });
  });

  await t.test('a second run makes no second set of secrets, and replaces none unasked', async (t) => {
    const cwd = t.testdir(files);
    const again = `${line} --nodes a upload=dist command=./run environment=.env`;
    t.match(await init(cwd, again), { stderr: /app-secret-key.*--replace-secrets/s });
    const { stdout } = await init(cwd, again, '--replace-secrets', '--json');
    t.same(JSON.parse(stdout).secrets, ['app-secret-key', 'app-motto']);
  });

  await t.test('if the cluster follows Git, it advises a commit', { skip: needs('git') }, async (t) => {
    const work = createWork(t);
    work.commit('Start', { 'cluster.yaml': 'cluster: harbor\nservices: {}\n' });
    const { url } = await serveHttps(t, work);
    await ask('git', 'follow', url);
    const { stdout } = await init(await temporaryDirectory(t), `--credentials ${credentialsFile}`);
    t.match(stdout, 'follows Git');
    t.notMatch(stdout, 'shoal apply');
  });
});
