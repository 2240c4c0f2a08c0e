import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import t from 'tap';

// `isolatedDeclarations` has no exceptions for files, so it is off in this package, and checked here.
t.test('only features and their list leave the types of exports to inference', async (t) => {
  const project = join(import.meta.dirname, '..');
  const buildInfo = join(t.testdir(), 'build-info');
  const flags = ['--isolatedDeclarations', '--noEmit', '--noCheck', '--tsBuildInfoFile', buildInfo];
  const tsc = join(project, '../../node_modules/.bin/tsc');
  const { stdout } = spawnSync(tsc, flags, { cwd: project, encoding: 'utf8' });
  const files = new Set(stdout.match(/^src\/[^(]+/gm));
  t.ok(files.has('src/features.ts'), 'the check works');
  t.strictSame(
    [...files].filter((file) => !/\/features?\.ts$/.test(file)),
    [],
  );
});
