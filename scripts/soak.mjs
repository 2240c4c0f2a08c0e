// `npm run soak`: builds Shoal and the lab, then starts the soak test. See `npm run soak -- --help`.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import process from 'node:process';

const preparations = [
  ['setup.mjs', '--test'],
  ...(process.argv.includes('--help') ? [] : [['lab.mjs', 'soak']]),
];
for (const [script, ...args] of preparations) {
  const { status } = spawnSync(process.execPath, [join(import.meta.dirname, script), ...args], {
    stdio: 'inherit',
  });
  if (status !== 0) process.exit(status ?? 1);
}
await import('../test/dist/lab/subjects/soak/main.js');
