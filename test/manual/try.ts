// Follows one page, and prints what its commands print: node test/dist/manual/try.js PAGE
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { root } from '../runner/repository.js';
import { follow } from './follow.js';
import { sceneOf } from './scene.js';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { hosts: { type: 'boolean' }, json: { type: 'boolean' }, sandboxed: { type: 'boolean' } },
});
const [page] = positionals;
if (page === undefined) throw new Error('usage: try.js [--hosts] [--json] PAGE');

if (!values.hosts && !(values.sandboxed && process.pid === 1)) {
  const namespaces = ['--mount', '--net', '--pid', '--uts', '--ipc', '--kill-child'];
  const sandbox = ['sh', join(root, 'test/manual/sandbox.sh'), resolve(root)];
  const command = [
    '--pdeathsig',
    'KILL',
    'unshare',
    ...namespaces,
    ...sandbox,
    ...process.argv,
    '--sandboxed',
  ];
  const { status } = spawnSync('setpriv', command, {
    input: readFileSync(page),
    stdio: ['pipe', 'inherit', 'inherit'],
  });
  process.exit(status ?? 1);
}

const [text, scene] = [readFileSync(values.hosts ? page : 0, 'utf8'), sceneOf(page)];
const testbed = values.hosts
  ? await (await import('./lab-testbed.js')).labTestbed(scene, text)
  : await (await import('./sandbox-testbed.js')).sandboxTestbed(scene);
const counts = { passed: 0, failed: 0, skipped: 0 };
for await (const outcome of follow(text, scene, testbed)) {
  const { command, printed, skipped, failure } = outcome;
  counts[skipped ? 'skipped' : failure ? 'failed' : 'passed'] += 1;
  const verdict = skipped ? `## skipped: ${skipped}` : failure ? `## FAILED: ${failure}` : '';
  console.log(values.json ? JSON.stringify(outcome) : `$ ${command}\n${printed}${verdict}`.trimEnd());
}
if (!values.json) console.log('##', counts);
await testbed.stop?.();
process.stdout.write('', () => process.exit(counts.failed > 0 && !values.json ? 1 : 0));
