import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Step } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { tinyDisk } from '@shoal/common/testing/tiny-disk';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import {
  fetchText,
  manifestOf,
  member,
  notesOf,
  startHost,
  toyService,
} from '../testing/harness.test.support.js';
import { Journal } from './journal.js';

const skip = needs('mount');

t.test('the disk of a file is full: the step fails clearly, the old file stays', { skip }, async (t) => {
  const directory = t.testdir();
  const disk = tinyDisk(64);
  const host = await startHost(t, { dataDir: join(directory, 'data') });
  const steps = (size: number): readonly Step[] => [
    { type: 'file', id: 'small', path: join(disk, 'small'), content: '{{ params.body }}' },
    { type: 'file', id: 'big', path: join(disk, 'big'), content: 'x'.repeat(size) },
  ];
  const toy = { directory, port: 18401 };
  const good = await host.converge(manifestOf(1, toyService({ ...toy, body: 'one', steps: steps(10) })));
  t.equal(good.failedHash, '');
  const report = await host.converge(
    manifestOf(2, toyService({ ...toy, body: 'two', steps: steps(100_000) })),
  );
  t.match(report.failure, {
    step: 'big',
    message: /can't write .*big: no space left on the disk/,
    parts: [{}, { code: 'disk-full' }],
    undone: true,
  });
  t.equal(report.runningRevision, 1);
  t.equal(readFileSync(join(disk, 'big'), 'utf8'), 'x'.repeat(10));
  t.equal(readFileSync(join(disk, 'small'), 'utf8'), 'one');
  t.same(readdirSync(disk).sort(), ['big', 'small']);
  t.equal(await fetchText('http://127.40.0.1:18401/'), 'one');
});

t.test(
  "the agent's own disk is full: nothing is touched, and it goes on once there is space",
  { skip },
  async (t) => {
    const directory = t.testdir();
    const disk = tinyDisk(256);
    const host = await startHost(t, { dataDir: join(disk, 'data') });
    const toy = { directory, port: 18402 };
    await host.converge(manifestOf(1, toyService({ ...toy, body: 'one' })));
    const filler = join(disk, 'filler');
    t.throws(() => writeFileSync(filler, Buffer.alloc(1024 * 1024)), { code: 'ENOSPC' });
    const second = manifestOf(2, toyService({ ...toy, body: 'two' }));
    const report = await host.converge(second);
    t.match(report, { runningRevision: 1, failedRevision: 2, state: 'FAILED' });
    t.match(report.failure, { message: /no space left on the disk/, undone: true });
    t.equal(await fetchText('http://127.40.0.1:18402/'), 'one');
    t.same(notesOf(directory), ['start']);
    rmSync(filler);
    host.offer(second, true);
    await until('the retry', () => host.converger.report().runningRevision === 2);
    t.equal(await fetchText('http://127.40.0.1:18402/'), 'two');
  },
);

t.test(
  'an entry of the journal that follows one which the disk cut short can be read',
  { skip },
  async (t) => {
    const disk = tinyDisk(64);
    const directory = join(disk, 'attempt');
    const manifest = manifestOf(1);
    const begin = { id: 'x', purpose: 'manifest', hash: 'h', revision: 1, manifest } as const;
    const journal = await Journal.create(directory, begin);
    // The rest of its block is there for the next entry's beginning.
    await journal.append({ kind: 'resumed' });
    const filler = join(disk, 'filler');
    t.throws(() => writeFileSync(filler, Buffer.alloc(1024 * 1024)), { code: 'ENOSPC' });
    const failure = { service: 'web', step: 'conf', message: 'm', output: 'o'.repeat(10_000), undone: false };
    await t.rejects(journal.append({ kind: 'undoing', failure }), { code: 'resource_exhausted' });
    rmSync(filler);
    await journal.append({ kind: 'undoing', failure: { ...failure, output: '' } });
    await journal.close();
    const found = await Journal.open(directory);
    t.match(found?.failure(), { step: 'conf' });
    await found?.close();
  },
);

t.test(
  'members that changed while the disk was full are applied once there is space',
  { skip },
  async (t) => {
    const disk = tinyDisk(256);
    const directory = t.testdir();
    const path = join(disk, 'members');
    const host = await startHost(t, { dataDir: join(directory, 'data') });
    const steps: Step[] = [{ type: 'file', id: 'members', path, content: '{{ members | size }}' }];
    await host.converge(manifestOf(1, toyService({ directory, port: 18492, body: 'one', steps })));
    const filler = join(disk, 'filler');
    t.throws(() => writeFileSync(filler, Buffer.alloc(1024 * 1024)), { code: 'ENOSPC' });
    host.members = [...host.members, member('two', '127.40.0.2')];
    host.converger.factsChanged();
    await until('the failure', () => host.kinds().includes('members:failed'));
    rmSync(filler);
    await until('the new member', () => readFileSync(path, 'utf8') === '2', { timeoutMs: 60_000 });
  },
);
