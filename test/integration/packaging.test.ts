import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';

const scripts = join(import.meta.dirname, '../../../scripts/package');
const { stripSymbols } = await import(join(scripts, 'node-runtime.mjs'));
const { buildRpm } = await import(join(scripts, 'rpm.mjs'));
const { bundle } = await import(join(scripts, 'bundle.mjs'));
const skip = needs('rpm');

t.test("a bundle reports its package's version", async (t) => {
  const outfile = join(t.testdir(), 'common.cjs');
  await bundle({ entry: 'packages/common/dist/index.js', outfile, version: '9.8.7~rc1' });
  t.equal((await import(outfile)).default.version, '9.8.7-rc1');
});

t.test("if strip is missing or can't read the program, there is only a warning", async (t) => {
  const directory = t.testdir({ node: 'for another processor' });
  const warnings = t.capture(console, 'warn');
  stripSymbols(join(directory, 'node'));
  t.intercept(process, 'env', { value: { PATH: directory } });
  stripSymbols(join(directory, 'node'));
  t.match(warnings.args(), [[/binutils/], [/binutils/]]);
});

for (const [arch, expected] of [
  ['x64', 'x86_64'],
  ['arm64', 'aarch64'],
]) {
  t.test(`the controller's .rpm is built for ${arch}, in a folder with a space`, { skip }, async (t) => {
    const tree = { usr: { share: { shoal: { packages: {} } }, lib: { shoal: {} } } };
    const out = join(t.testdir({ 'my clone': { tree } }), 'my clone');
    t.intercept(process, 'arch', { value: arch });
    const file = buildRpm({
      name: 'shoal-controller',
      tree: join(out, 'tree'),
      version: '1.0.0',
      date: 1,
      out,
    });
    const query = ['--dbpath', out, '--queryformat', '%{ARCH}[ %{RECOMMENDNAME}]', '-qp', file];
    t.equal(execFileSync('rpm', query, { encoding: 'utf8' }), `${expected} git-core openssh-clients`);
  });
}
