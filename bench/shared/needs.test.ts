import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { test } from 'tap';
import { UsageError } from './arguments.js';
import { checkNeeds, file, openFiles, program } from './needs.js';

test('one line names everything that is missing, and how to get it', (t) => {
  const present = [program('sh'), file(import.meta.filename, 'shoal'), openFiles(10)];
  t.doesNotThrow(() => checkNeeds('race', present));
  const missing = [program('no-such-tool', 'tools'), openFiles(2 ** 40), file('/no/such.so', 'modules')];
  const line =
    `race needs no-such-tool, ${2 ** 40} open files, /no/such.so. Raise the limit as root: ulimit -n ${2 ** 40}. ` +
    'Install as root: apt-get install tools modules';
  t.throws(() => checkNeeds('race', [...present, ...missing]), new UsageError(line));
  t.end();
});

test('a benchmark that lacks something ends before it starts, without a stack trace', (t) => {
  const main = fileURLToPath(new URL('../main.js', import.meta.url));
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, 'propagation', '--links', '8,16'], {
    encoding: 'utf8',
    env: { PATH: t.testdir() },
  });
  t.same([status, stdout], [2, '']);
  t.equal(stderr, 'propagation needs etcd. Install as root: apt-get install etcd-server\n');
  t.end();
});
