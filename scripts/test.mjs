// `npm test` and its relatives: sets a fresh clone up, then starts the runner in test/runner. See `npm test -- --help`.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import process from 'node:process';
import { endDescendantsOnExit } from './shared/descendants.mjs';

endDescendantsOnExit();
const setup = join(import.meta.dirname, 'setup.mjs');
const { status } = spawnSync(process.execPath, [setup, '--test'], { stdio: 'inherit' });
if (status !== 0) process.exit(status ?? 1);
await import('../test/dist/runner/main.js');
