import { spawnSync } from 'node:child_process';
import { closeSync, openSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { t } from 'tap';
import { needs } from '../../testing/needs.js';
import { tinyDisk } from '../../testing/tiny-disk.js';
import { createLogger } from '../log/logger.js';
import { startWithSpace } from '../process/start-with-space.js';
import { diskSpace, requireSpace } from './disk-space.js';
import { lockDirectory } from './lock-directory.js';
import { writeFileAtomic } from './write-file-atomic.js';

t.test('on a full disk', { skip: needs('mount') }, async (t) => {
  const disk = tinyDisk(64);
  const filler = join(disk, 'filler');
  t.throws(() => writeFileSync(filler, Buffer.alloc(100_000)), { code: 'ENOSPC' });
  t.same(diskSpace(disk), { totalBytes: 65_536, freeBytes: 0 });
  t.throws(() => requireSpace(disk, 1), { code: 'ENOSPC' });
  const write = () => writeFileAtomic(join(disk, 'state'), 'text').then(() => 'written');

  await t.test('a directory can be locked, and only once', async (t) => {
    const lock = await lockDirectory(disk);
    await t.rejects(lockDirectory(disk), /is in use by process/);
    await lock.release();
    t.same(readdirSync(disk), ['filler']);
  });

  await t.test('a process that logs to a file keeps running', async (t) => {
    const output = openSync(join(disk, 'log'), 'a');
    const program = `import('${new URL('../log/logger.js', import.meta.url)}').then((m) => m.createLogger({}).info('x'))`;
    const { status } = spawnSync(process.execPath, ['-e', program], {
      stdio: ['ignore', output, 'ignore'],
      timeout: 60_000,
    });
    closeSync(output);
    t.equal(status, 0);
  });

  await t.test('a repeated failure is logged once', async (t) => {
    const lines: unknown[] = [];
    const logger = createLogger({
      name: 'test',
      destination: { write: (line) => lines.push(JSON.parse(line)) },
    });
    for (const node of ['a', 'b'])
      await write().catch((err) => logger.child({ node }).warn({ err }, 'not saved'));
    t.match(lines, { length: 1, 0: { msg: 'not saved', reason: /no space left/ } });
  });

  await t.test('a start waits until it is stopped, or until there is space', async (t) => {
    const report = (text: string) => t.match(text, /no space left on the disk. Free some space/);
    t.equal(await startWithSpace(write, { stopped: Promise.resolve(), report }), undefined);
    const wait = { stopped: new Promise<void>(() => undefined), report: () => rmSync(filler), retryMs: 1 };
    t.equal(await startWithSpace(write, wait), 'written');
  });
});
