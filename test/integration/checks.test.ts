import { execFile, spawnSync } from 'node:child_process';
import { installed, needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { root, sourceFiles } from '../runner/repository.js';

// Checks of the sources. The compiler has already checked the types of everything except the console.

const checks = {
  'format and lint': 'node_modules/.bin/biome check --error-on-warnings --colors=off .',
  "the console's types": 'node_modules/.bin/tsc -p packages/console',
  'generated gRPC types': 'node scripts/generate/proto.mjs --check',
  'generated API schemas': 'node scripts/generate/api-schemas.mjs --check',
  'generated typed API': 'node scripts/generate/typed-api.mjs --check',
  'generated schemas for editors': 'node scripts/generate/schemas.mjs --check',
  'generated reference': 'node scripts/generate/reference.mjs --check',
};

for (const [name, command] of Object.entries(checks)) {
  t.test(name, (t) => {
    const [program = '', ...args] = command.split(' ');
    execFile(program, args, { cwd: root }, (error, stdout, stderr) => {
      t.ok(error === null, command, { output: stdout + stderr });
      t.end();
    });
  });
}

t.test('shell scripts', { skip: needs('actionlint') }, async (t) => {
  const { shellcheck } = installed<{ shellcheck: string }>('actionlint');
  const scripts = [...sourceFiles(['deploy', 'test']).filter((path) => path.endsWith('.sh')), '.ci/run'];
  const { status, stdout } = spawnSync(shellcheck, ['--severity=warning', ...scripts], {
    cwd: root,
    encoding: 'utf8',
  });
  t.strictSame([status, stdout], [0, '']);
});
