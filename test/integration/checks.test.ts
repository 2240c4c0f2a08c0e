import { execFile } from 'node:child_process';
import { join } from 'node:path';
import t from 'tap';

// Checks of the sources. The compiler has already checked the types of everything except the console.

const root = join(import.meta.dirname, '../../..');
const checks = {
  'format and lint': 'node_modules/.bin/biome check --error-on-warnings --colors=off .',
  "the console's types": 'node_modules/.bin/tsc -p packages/console',
  'generated gRPC types': 'node scripts/generate-proto.mjs --check',
  'generated API schemas': 'node scripts/generate-api-schemas.mjs --check',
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
