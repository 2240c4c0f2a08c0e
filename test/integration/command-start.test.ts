import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { TestVendor } from '@shoal/common/testing';
import t, { type Test } from 'tap';

// What `shoal` loads in a checkout, and the builds that make it start quickly.

const root = join(import.meta.dirname, '../../..');
const [command, modules] = [join(root, 'bin/shoal.js'), join(root, 'packages/cli/dist/main.js')];
const { bundleOf } = (await import(join(root, 'packages/cli/bin/bundled.js'))) as {
  bundleOf(root: string): { stampFile: string; stamp: string; isCurrent: boolean };
};
const { transpile, isCompiledByTypeScript } = (await import(join(root, 'scripts/shared/transpile.mjs'))) as {
  transpile(root: string, folders: string[]): Promise<void>;
  isCompiledByTypeScript(root: string, folders: string[]): boolean;
};
execFileSync(process.execPath, [join(root, 'scripts/package/bundle-for-checkout.mjs')]);

/** A debugger that attaches late is told about every script that the process has. */
const listScripts = `process.on('exit', () => {
  const session = new (require('node:inspector').Session)();
  const urls = [];
  session.connect();
  session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url));
  session.post('Debugger.enable');
  require('node:fs').writeFileSync(__dirname + '/loaded.json', JSON.stringify(urls));
});`;

/** The files that Node loads for these arguments. */
function loadedFiles(t: Test, ...args: string[]): string[] {
  const directory = t.testdir({ 'list.cjs': listScripts });
  execFileSync(process.execPath, ['--require', join(directory, 'list.cjs'), ...args]);
  const urls = JSON.parse(readFileSync(join(directory, 'loaded.json'), 'utf8')) as string[];
  return urls.filter((url) => /^(file:|\/)/.test(url) && !url.endsWith('/list.cjs'));
}

t.test('the help loads neither gRPC, nor YAML, nor the agent or the controller', async (t) => {
  const files = loadedFiles(t, modules, '--help').filter(
    (file) => !file.endsWith('/grpc-js/build/src/constants.js'),
  );
  const libraries = files.flatMap((file) => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1] ?? []);
  t.strictSame([...new Set(libraries)].sort(), [
    '@exodus/bytes',
    'commander',
    'fastest-levenshtein',
    'get-east-asian-width',
    'p-limit',
    'proxy-from-env',
    'strip-json-comments',
    'yocto-queue',
  ]);
  t.strictSame(
    files.filter((file) => /\/packages\/(agent|controller)\//.test(file)),
    [],
  );
});

t.test('in a checkout, the command loads a few files instead of its modules', async (t) => {
  const files = loadedFiles(t, command, '--help');
  t.ok(files.length > 0 && files.length <= 6, 'at most six', { files });
});

t.test("the bundle reads the checkout's files, and reaches agent and controller", async (t) => {
  const cwd = t.testdir({
    'wrong.yaml': 'colour: red\n',
    'other.license': await (await TestVendor.create()).issue(),
  });
  const shoal = (line: string) =>
    spawnSync(process.execPath, [command, ...line.split(' ')], { cwd, encoding: 'utf8' });
  for (const part of ['agent', 'controller'])
    t.match(shoal(`${part} run --config wrong.yaml`), {
      status: 2,
      stderr: /^error: .*unknown key "colour"/,
    });
  t.match(shoal('license verify other.license'), { status: 3, stderr: /SHOAL_LICENSE_KEYS=FILE npm start/ });
});

t.test('the bundle is dropped after a compilation, an installation or a move', async (t) => {
  let clone = join(t.testdir(), 'clone');
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  };
  const bundle = (): void => write(bundleOf(clone).stampFile, bundleOf(clone).stamp);
  t.notOk(bundleOf(clone).isCurrent, 'there is none at first');
  const compiled = ['gossip', 'common', 'hosts', 'agent', 'cli'].map(
    (n) => `packages/${n}/dist/.tsbuildinfo`,
  );
  for (const path of [...compiled, 'node_modules/.package-lock.json']) {
    write(join(clone, path), '');
    bundle();
    t.ok(bundleOf(clone).isCurrent);
    utimesSync(join(clone, path), 1, 1);
    t.notOk(bundleOf(clone).isCurrent, path);
  }
  bundle();
  renameSync(clone, `${clone}-moved`);
  clone = `${clone}-moved`;
  t.notOk(bundleOf(clone).isCurrent, 'it has the old paths in it');
});

t.test("the demo's quick compilation follows the sources, and TypeScript then starts anew", async (t) => {
  const compilerOptions = {
    composite: true,
    types: [],
    rootDir: 'src',
    outDir: 'dist',
    tsBuildInfoFile: 'dist/.tsbuildinfo',
  };
  const clone = t.testdir({
    one: {
      'tsconfig.json': JSON.stringify({ compilerOptions, include: ['src'] }),
      src: { 'a.ts': 'export const a: number = 1;', 'a.test.ts': 'export {};' },
    },
  });
  const compiled = (name: string): string => join(clone, 'one/dist', name);
  await transpile(clone, ['one']);
  t.match(readFileSync(compiled('a.js'), 'utf8'), 'a = 1;');
  t.notOk(existsSync(compiled('a.test.js')), 'it leaves out tests');
  writeFileSync(join(clone, 'one/src/a.ts'), 'export const a: number = 2;');
  await transpile(clone, ['one']);
  t.match(readFileSync(compiled('a.js'), 'utf8'), 'a = 2;');
  t.notOk(isCompiledByTypeScript(clone, ['one']));

  execFileSync(join(root, 'node_modules/.bin/tsc'), ['-b', 'one'], { cwd: clone });
  for (const name of ['a.d.ts', 'a.test.js']) t.ok(existsSync(compiled(name)), name);
  t.ok(isCompiledByTypeScript(clone, ['one']));
});
