import { execFile } from 'node:child_process';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type BlueprintView, builtinBlueprintsDir, loadBlueprints } from '@shoal/common';
import { programFile } from '@shoal/common/testing/program';
import { test } from 'tap';
import { servicePort } from '../demo/configuration.js';
import { findingLine, lint, readFiles } from './lint.js';
import { skeleton } from './skeleton.js';
import { blueprintTable, blueprintText } from './text.js';

const command = programFile();

/** Runs the command as a process in a directory. */
function shoal(cwd: string, ...args: string[]): Promise<{ code: number; stdout: string; stderr: string }> {
  return new Promise((resolve) => {
    execFile(process.execPath, [command, ...args], { cwd }, (error, stdout, stderr) => {
      resolve({ code: error === null ? 0 : Number(error.code), stdout, stderr });
    });
  });
}

/** The findings of lint in a folder, one per line. */
async function lines(folder: string): Promise<string[]> {
  return (await lint(await readFiles(folder))).map((finding) =>
    findingLine(finding).replace(dirname(folder), '.'),
  );
}

test('a new blueprint has no findings, and each mistake in it is reported with its position', async (t) => {
  const dir = t.testdir({});
  const folder = join(dir, 'gw');
  t.match(await shoal(dir, 'blueprint', 'new', 'gw'), { code: 0, stdout: 'created gw/blueprint.yaml\n' });
  t.match(await shoal(dir, 'blueprint', 'new', 'gw'), { code: 5, stderr: /gw already exists/ });
  t.strictSame(await lines(`${folder}/`), []);

  const file = join(folder, 'blueprint.yaml');
  const template = join(folder, 'templates', 'server.json.liquid');
  const good = await readFile(file, 'utf8');
  await writeFile(file, good.replace('    default: "hello', '    secret: true\n    default: "hello'));
  t.strictSame(await lines(folder), [], 'any parameter can become a secret');
  await writeFile(file, good);
  t.match(good, /^# yaml-language-server: \$schema=\/.*docs\/schemas\/blueprint.schema.json\n/);
  await writeFile(template, 'x\n {{ params }}');
  t.strictSame(await lines(folder), [
    './gw/templates/server.json.liquid:2:2: error: a mapping can\'t be printed: print one of its members, or use the filter "json" (rendered for systemd, with sample parameters)',
  ]);
  await writeFile(template, '{\n  {{ params.port | jsn }}\n}\n');
  await writeFile(
    file,
    good.replace('type: unit\n', 'type: untt\n').replace('"{{ directory }}/server.mjs"', 'etc/x'),
  );
  const { code, stderr, stdout } = await shoal(dir, 'blueprint', 'lint', '--json', 'gw');
  t.match({ code, stderr }, { code: 2, stderr: '' });
  t.match(JSON.parse(stdout), {
    errors: 3,
    warnings: 0,
    findings: [
      {
        severity: 'error',
        message: /^steps\[1\].path: expected an absolute path .*found string "etc\/x"$/,
        position: { file: 'gw/blueprint.yaml', line: 42, column: 11 },
      },
      { message: /^steps\[4\].type: expected one of .*found string "untt"; did you mean "unit"\?$/ },
      {
        message: 'unknown filter jsn',
        position: { file: 'gw/templates/server.json.liquid', line: 2, column: 3 },
      },
    ],
  });
  await t.rejects(readFiles(join(dir, 'none')), {
    code: 'not_found',
    message: /none doesn't exist$/,
  });
});

test("a new blueprint's port doesn't collide with the demo or the built-in blueprints", async (t) => {
  const blueprints = (await loadBlueprints([builtinBlueprintsDir()])).list();
  const taken = blueprints
    .flatMap(({ parameters }) => Object.values(parameters))
    .map(({ default: value }) => value);
  const port = /default: ([0-9]+)/.exec(skeleton('gw')['blueprint.yaml'] ?? '')?.[1];
  t.match(port, /^[0-9]{4}$/);
  t.notOk([servicePort, ...taken].includes(Number(port)));
});

test('built-in blueprints have no errors, and nginx has no findings', async (t) => {
  const examples = join(builtinBlueprintsDir(), '..', 'examples', 'blueprints');
  for (const parent of [builtinBlueprintsDir(), examples]) {
    const entries = await readdir(parent, { withFileTypes: true });
    for (const { name } of entries.filter((entry) => entry.isDirectory())) {
      const found = await lines(join(parent, name));
      t.strictSame(name === 'nginx' ? found : found.filter((line) => line.includes(': error: ')), [], name);
    }
  }
});

test('keys within parameters and former names are shown', async (t) => {
  const port = { type: 'integer', description: 'Port' } as const;
  const server = {
    type: 'object',
    properties: { port, weight: { type: 'integer' } },
    required: ['port'],
    additionalProperties: false,
  };
  const backend = {
    type: 'object',
    properties: { servers: { type: 'array', items: server, description: 'Servers' }, banned: { not: {} } },
  };
  const parameters = {
    listenPort: { ...port, default: 80, formerName: 'port' },
    backends: { type: 'object', additionalProperties: backend, default: {}, description: 'Backends' },
  } as const;
  const about = { name: 'lb', version: '1.0.0', description: 'LB' };
  const text = blueprintText({
    ...{ ...about, place: '', hash: '', newest: true, usedBy: [], note: '', uploaded: null },
    source: 'directory',
    blueprint: { ...about, parameters, steps: [], process: {} },
  });
  t.equal(
    text.split('\n\n')[1],
    `PARAMETER                       TYPE            DEFAULT     DESCRIPTION
listenPort                      integer         80          Port (former name: port)
backends                        map of object   {}          Backends
backends.NAME.servers           list of object  -           Servers
backends.NAME.servers[].port    integer         (required)  Port
backends.NAME.servers[].weight  integer         -`,
  );
});

test('blueprints are shown as readable text', async (t) => {
  const view: BlueprintView = {
    ...{ name: 'web', version: '1.0.0', description: 'Web', place: '/b/web' },
    ...{ hash: 'abcdef0123456789', newest: false, usedBy: ['shop'], note: 'beware', uploaded: null },
    source: 'directory',
  };
  t.equal(
    blueprintTable([view]),
    'NAME  VERSION        SOURCE     USED BY  DESCRIPTION\nweb   1.0.0 (older)  directory  shop     Web\nweb@1.0.0: beware\n',
  );
  const blueprint = {
    ...{ name: 'web', version: '1.0.0', description: 'Web', process: {} },
    parameters: {
      port: { type: 'integer', minimum: 1, maximum: 9, default: 5, description: 'Port' },
      mode: { type: 'string', enum: ['a', 'b'], description: 'Mode' },
      keys: { type: 'array', items: { type: 'string' }, secret: true, default: [], description: 'Keys' },
    },
    steps: [
      { id: 'dir', type: 'directory', path: '/srv' },
      { id: 'check', type: 'exec', command: ['true', 'x'], when: "supervisor == 'systemd'" },
    ],
  } as const;
  t.equal(
    blueprintText({ ...view, blueprint }),
    `web@1.0.0 (directory, /b/web): Web
content abcdef012345, used by shop
beware

PARAMETER  TYPE                    DEFAULT     DESCRIPTION
port       integer 1..9            5           Port
mode       a | b                   (required)  Mode
keys       list of string, secret  []          Keys

STEP   TYPE       WHAT    WHEN
dir    directory  /srv
check  exec       true x  supervisor == 'systemd'
`,
  );
});
