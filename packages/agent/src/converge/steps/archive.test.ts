import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { type Test, t } from 'tap';
import type { RenderedArchive } from '../model/rendered.js';
import { archiveHandler } from './archive.js';
import { testContext } from './context.test.support.js';
import { checkStep } from './run-step.js';

/** Directories for the archive's content, the archive and what it is unpacked to. */
function scene(t: { testdir(): string }) {
  const root = t.testdir();
  const content = join(root, 'content');
  mkdirSync(join(content, 'web-1.0', 'bin'), { recursive: true });
  writeFileSync(join(content, 'web-1.0', 'bin', 'web'), 'program', { mode: 0o755 });
  writeFileSync(join(content, 'web-1.0', 'conf "a"'), 'conf');
  mkdirSync(join(root, 'opt'));
  return { root, content, context: testContext({ directory: root }), path: join(root, 'opt', 'web') };
}

function tar(content: string, name: string, ...options: string[]): string {
  const source = join(content, '..', name);
  execFileSync('tar', [
    '--create',
    '--auto-compress',
    '--absolute-names',
    `--file=${source}`,
    `--directory=${content}`,
    ...options,
  ]);
  return source;
}

function zip(content: string, name: string): string {
  const source = join(content, '..', name);
  execFileSync('zip', ['--quiet', '--recurse-paths', '--symlinks', source, '.'], { cwd: content });
  return source;
}

function stepOf(source: string, path: string, more: Partial<RenderedArchive> = {}): RenderedArchive {
  const limits = { maxBytes: 1e6, maxEntries: 100 };
  const format = source.endsWith('.zip') ? 'zip' : 'tar';
  return {
    type: 'archive',
    id: 'a',
    source,
    format,
    sha256: null,
    path,
    strip: 0,
    ...limits,
    notify: null,
    ...more,
  };
}

t.test('an archive is unpacked as a whole, and another one takes its place', async (t) => {
  const { content, context, path } = scene(t);
  symlinkSync('bin/web', join(content, 'web-1.0', 'current'));
  linkSync(join(content, 'web-1.0', 'bin', 'web'), join(content, 'web-1.0', 'twin'));
  chmodSync(join(content, 'web-1.0', 'conf "a"'), 0o4666);
  const step = stepOf(tar(content, 'one.tar.gz', 'web-1.0'), path, { strip: 1, creates: 'bin/web' });
  t.equal(
    (await archiveHandler.check(step, context)).difference,
    `new directory ${path}, unpacked from ${step.source}`,
  );
  const undo = await archiveHandler.prepareUndo(step, context);
  t.equal(await archiveHandler.apply(step, context), `6 entries unpacked into ${path}`);
  t.same(await archiveHandler.check(step, context), { holds: true, difference: '' });
  t.same(readdirSync(path).sort(), ['.shoal-archive', 'bin', 'conf "a"', 'current', 'twin']);
  t.equal(readFileSync(join(path, 'current'), 'utf8'), 'program');
  t.equal(
    statSync(join(path, 'conf "a"')).mode & 0o7777,
    0o644,
    'nothing runs as another, or is for all to write',
  );

  const second = stepOf(tar(content, 'two.tar', 'web-1.0/bin'), path, { strip: 2 });
  t.match((await archiveHandler.check(second, context)).difference, /doesn't match .*two\.tar$/);
  const undoSecond = await archiveHandler.prepareUndo(second, context);
  await archiveHandler.apply(second, context);
  t.same(readdirSync(path).sort(), ['.shoal-archive', 'web']);
  await archiveHandler.undo(undoSecond, context);
  t.same(await archiveHandler.check(step, context), { holds: true, difference: '' });

  execFileSync('rm', ['-r', join(path, 'bin')]);
  t.match((await archiveHandler.check(step, context)).difference, /bin\/web is missing, expected from /);
  execFileSync('rm', [step.source]);
  const gone = { ...step, creates: 'current' };
  t.ok(
    (await archiveHandler.check(gone, context)).holds,
    'an archive that is gone from the host is not missed',
  );
  await t.rejects(archiveHandler.apply(step, context), { message: `archive ${step.source} doesn't exist` });
  await archiveHandler.undo(undo, context);
  t.same(readdirSync(join(path, '..')), []);
});

t.test('files of a reproducible archive get the present time, and others keep theirs', async (t) => {
  const { content, context, path } = scene(t);
  const yearOf = async (time: string, normalize: boolean) => {
    await archiveHandler.apply(
      stepOf(tar(content, 'one.tar', `--mtime=${time}`, '.'), path, { normalize }),
      context,
    );
    return statSync(join(path, 'web-1.0/bin/web')).mtime.getUTCFullYear();
  };
  const now = new Date().getUTCFullYear();
  for (const time of ['@0', '1980-02-01', '1985-10-26']) t.equal(await yearOf(time, false), now, time);
  t.same([await yearOf('2020-06-01', false), await yearOf('2020-06-01', true)], [2020, now]);
});

t.test("a release loses its packer's umask and a Mac's metadata, but not a private file", async (t) => {
  const { content, context, path } = scene(t);
  writeFileSync(join(content, '._001.sql'), Buffer.from('0005160700020000', 'hex'));
  writeFileSync(join(content, '._mine'), 'text');
  mkdirSync(join(content, '__MACOSX'));
  const modes = async (normalize: boolean, ...options: string[]) => {
    await archiveHandler.apply(
      stepOf(tar(content, 'one.tar', ...options, '.'), path, { normalize }),
      context,
    );
    return ['web-1.0', 'web-1.0/bin/web', '._mine'].map((name) =>
      (statSync(join(path, name)).mode & 0o777).toString(8),
    );
  };
  t.same(await modes(false, '--mode=o='), ['750', '750', '640']);
  t.same(await modes(true, '--mode=o='), ['755', '755', '644']);
  t.same(readdirSync(path).sort(), ['._mine', '.shoal-archive', 'web-1.0']);
  t.same(await modes(true, '--mode=go='), ['755', '755', '644']);
  chmodSync(join(content, '._mine'), 0o600);
  t.same(await modes(true), ['755', '755', '600']);
});

/** Packs with Python. Each entry has the bytes of its name, the system that packed it, and its attributes. */
function pythonZip(
  root: string,
  entries: readonly (readonly [name: Buffer, system: number, attributes: number])[],
): string {
  const program = `import json, sys, zipfile
class Raw(zipfile.ZipInfo):
    def _encodeFilenameFlags(self): return self.raw, self.flag_bits
with zipfile.ZipFile(sys.argv[1], "w") as archive:
    for name, system, attributes in json.loads(sys.argv[2]):
        entry = Raw(name)
        entry.raw, entry.create_system, entry.external_attr = bytes(name, "latin1"), system, attributes
        archive.writestr(entry, "" if name[-1] in "/\\\\" else "content " * 9, zipfile.ZIP_DEFLATED)`;
  const listed = entries.map(([name, ...rest]) => [name.toString('latin1'), ...rest]);
  execFileSync('/usr/bin/python3', ['-c', program, join(root, 'a.zip'), JSON.stringify(listed)]);
  return join(root, 'a.zip');
}

t.test('zips of Windows and of Python are unpacked', { skip: needs('python3') }, async (t) => {
  const { root, context, path } = scene(t);
  const source = pythonZip(root, [
    [Buffer.from('assets\\'), 0, 0x10],
    [Buffer.from('assets\\app.js'), 0, 0x20],
    [Buffer.from('caf\x82.html', 'latin1'), 0, 0x20],
    [Buffer.from('größe.html'), 0, 0x20],
    [Buffer.from('index.html'), 3, 0o600 * 0x10000],
  ]);
  await archiveHandler.apply(stepOf(source, path), context);
  for (const name of ['assets/app.js', 'café.html', 'größe.html', 'index.html'])
    t.equal(readFileSync(join(path, name), 'utf8'), 'content '.repeat(9), name);
  const outside = stepOf(pythonZip(root, [[Buffer.from('a\\..\\..\\b'), 0, 0x20]]), path);
  await t.rejects(archiveHandler.apply(outside, context), { message: /is outside the directory/ });
});

t.test('a damaged or encrypted zip names its file', { skip: needs('zip') }, async (t) => {
  const { root, content, context, path } = scene(t);
  const source = zip(content, 'a.zip');
  writeFileSync(source, readFileSync(source, 'latin1').replace('program', 'pogrram'), 'latin1');
  await t.rejects(archiveHandler.apply(stepOf(source, path), context), { message: /bin\/web is damaged/ });
  execFileSync('zip', ['--quiet', '--password', 'a', '../b.zip', 'web-1.0/bin/web'], { cwd: content });
  await t.rejects(archiveHandler.apply(stepOf(join(root, 'b.zip'), path), context), {
    message: /bin\/web is encrypted/,
  });
});

t.test('a zip archive is unpacked', { skip: needs('zip') }, async (t) => {
  const { content, context, path } = scene(t);
  symlinkSync('bin/web', join(content, 'web-1.0', 'current'));
  const step = stepOf(zip(content, 'one.zip'), path, { creates: 'web-1.0/bin/web' });
  await archiveHandler.apply(step, context);
  t.equal(readFileSync(join(path, 'web-1.0/current'), 'utf8'), 'program');
  t.equal(statSync(join(path, 'web-1.0/bin/web')).mode & 0o7777, 0o755);
});

t.test('a directory that holds something else is not touched', async (t) => {
  const { content, context, path } = scene(t);
  mkdirSync(path);
  writeFileSync(join(path, 'mine'), 'x');
  const step = stepOf(tar(content, 'one.tar', 'web-1.0'), path);
  await t.rejects(archiveHandler.check(step, context), {
    message: /isn't empty and wasn't created by an archive step/,
  });
});

for (const format of ['tar', 'zip'])
  t.test(
    `links in a ${format} archive can point outside, and nothing changes there`,
    { skip: format === 'zip' && needs('zip') },
    async (t) => {
      const { root, content, context, path } = scene(t);
      const python = join(root, 'python');
      writeFileSync(python, 'interpreter');
      chmodSync(python, 0o777);
      const links = {
        python3: python,
        python: 'python3',
        up: '../..',
        '.shoal-archive': python,
        own: 'web-1.0',
      };
      for (const [name, target] of Object.entries(links)) symlinkSync(target, join(content, name));
      const before = statSync(python).ctimeMs;
      const step = stepOf(format === 'zip' ? zip(content, 'a.zip') : tar(content, 'a.tar', '.'), path);
      const undo = await archiveHandler.prepareUndo(step, context);
      await archiveHandler.apply(step, context);
      t.equal(readFileSync(join(path, 'python'), 'utf8'), 'interpreter');

      const later = (name: string) =>
        checkStep({ type: 'directory', id: 'later', path: join(path, name), mode: 0o700 }, context);
      await t.rejects(later('up/new'), { message: /goes through a link that leads out of the archive/ });
      await t.rejects(later('up'), { message: /isn't a directory/ });
      await t.resolves(later('own/new'));
      await archiveHandler.undo(undo, context);
      t.equal(statSync(python).ctimeMs, before);
    },
  );

/** A tar archive of content in which `l` is a symbolic link to the program's directory, and twins are hard links. */
function linked(content: string, ...options: string[]): string {
  symlinkSync(join(content, 'web-1.0/bin'), join(content, 'l'));
  linkSync(join(content, 'l'), join(content, 'l-twin'));
  linkSync(join(content, 'web-1.0/bin/web'), join(content, 'twin'));
  return tar(content, 'a.tar', ...options);
}

type Fault = readonly [RegExp, (content: string) => string, Partial<RenderedArchive>?];

async function expectRefused(t: Test, faults: readonly Fault[]): Promise<void> {
  for (const [message, make, more] of faults) {
    const { root, content, context, path } = scene(t);
    const step = stepOf(make(content), path, more);
    const undo = await archiveHandler.prepareUndo(step, context);
    await t.rejects(archiveHandler.apply(step, context), { message });
    t.notOk(existsSync(path));
    await archiveHandler.undo(undo, context);
    t.same(readdirSync(join(root, 'opt')), [], String(message));
  }
}

t.test(
  'an archive that reaches out, or is too much, is refused before anything takes its place',
  async (t) => {
    const faults: readonly Fault[] = [
      [/: \/etc\/hostname is an absolute path$/, (content) => tar(content, 'a.tar', '/etc/hostname')],
      [
        /: \.\.\/content\/web-1\.0\/bin\/ is outside the directory$/,
        (content) => tar(content, 'a.tgz', '../content/web-1.0/bin'),
      ],
      [/: l\/web is below the link l\. Pack either/, (content) => linked(content, 'l', './l//web')],
      [/: l\/web is below the link l\./, (content) => linked(content, 'l/web', 'l')],
      [
        /: l is both a link and a file or directory/,
        (content) => linked(content, '--no-recursion', 'l', 'l/.'),
      ],
      [
        /: l\/web is below the link l\./,
        (content) => linked(content, '--transform=s,^l$,a/l,;s,^l/,b/l/,', 'l', 'l/web'),
        { strip: 1 },
      ],
      [/: l-twin\/web is below the link l-twin\./, (content) => linked(content, 'l', 'l-twin', 'l-twin/web')],
      [
        /: l\/web is below the link l\./,
        (content) => linked(content, '--transform=s,.*,l/web,RS', 'l', 'web-1.0', 'twin'),
      ],
      [
        /: twin is a hard link to a file outside$/,
        (content) => linked(content, '--transform=s,.*,../web,RS', 'web-1.0', 'twin'),
      ],
      [
        /: p is not a file, directory or link$/,
        (content) => {
          execFileSync('mkfifo', [join(content, 'p')]);
          return tar(content, 'a.tar', 'p');
        },
      ],
      [
        /it unpacks to more than 1000000 bytes \(maxBytes\)$/,
        (content) => {
          writeFileSync(join(content, 'big'), Buffer.alloc(2e6));
          return tar(content, 'a.tar.gz', 'big');
        },
      ],
      [
        /it has more than 2 entries \(maxEntries\)$/,
        (content) => tar(content, 'a.tar', '.'),
        { maxEntries: 2 },
      ],
      [
        /doesn't contain none, which the step names under "creates"$/,
        (content) => tar(content, 'a.tar', '.'),
        { creates: 'none' },
      ],
      [
        /a\.tar can't be read: tar exited with 2$/,
        (content) => {
          writeFileSync(join(content, '../a.tar'), 'no archive');
          return join(content, '../a.tar');
        },
      ],
      [/has the SHA-256 \w{64}, expected aa$/, (content) => tar(content, 'a.tar', '.'), { sha256: 'aa' }],
    ];
    await expectRefused(t, faults);
  },
);

t.test('so is a zip archive', { skip: needs('zip') }, async (t) => {
  await expectRefused(t, [
    [
      /: l\/web is below the link l\./,
      (content) => {
        symlinkSync(join(content, 'web-1.0/bin'), join(content, 'l'));
        execFileSync('zip', ['--quiet', '--symlinks', '../a.zip', 'l', 'l/web'], { cwd: content });
        return join(content, '../a.zip');
      },
    ],
    [/it unpacks to more than 10 bytes \(maxBytes\)$/, (content) => zip(content, 'a.zip'), { maxBytes: 10 }],
    [
      /a\.zip can't be read: .*not a zip file/,
      (content) => {
        writeFileSync(join(content, '../a.zip'), 'no archive');
        return join(content, '../a.zip');
      },
    ],
  ]);
});

t.test("a site's private files stay unreadable, unless most files are private", async (t) => {
  const { content, context, path } = scene(t);
  const modes = async (...options: string[]) => {
    const source = tar(content, 'one.tar', ...options, '.');
    await archiveHandler.apply(stepOf(source, path, { normalize: true, keepPrivate: true }), context);
    return ['index.html', 'key'].map((name) => (statSync(join(path, name)).mode & 0o777).toString(8));
  };
  for (const name of ['index.html', 'key']) writeFileSync(join(content, name), 'text');
  chmodSync(join(content, 'index.html'), 0o644);
  chmodSync(join(content, 'key'), 0o640);
  t.same(await modes(), ['644', '640']);
  t.same(await modes('--mode=o='), ['644', '644']);
});
