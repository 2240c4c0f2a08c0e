import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { catalog, compiledPath, filesNamed, formatDurations, groups, parseDurations } from './catalog.js';
import { root, sourceFiles } from './repository.js';

const listed = [
  { path: 'packages/agent/src/lease/clock.test.ts', kind: 'shared', seconds: 0.3 },
  { path: 'test/lab/subjects/license/lease.test.ts', kind: 'lab', seconds: 240 },
] as const;

t.test('the list of durations is read however an editor saved it', async (t) => {
  const text = formatDurations(listed);
  t.match(text, /\n 0\.3 shared packages\/agent\/src\/lease\/clock\.test\.ts\n 240 lab {4}test\/lab/);
  t.strictSame(parseDurations(text), listed);
  t.strictSame(parseDurations(`\ufeff${text.replaceAll('\n', ' \r\n\r\n').replaceAll(' ', '\t')}`), listed);
  for (const line of ['1 quick a.test.ts', '0,3 own a.test.ts', '1 own', '1 own a b'])
    t.throws(() => parseDurations(`# x\n${line}`), { message: /^test\/durations\.txt:2: expected seconds/ });
});

t.test('a file that nobody listed still runs', async (t) => {
  const paths = ['test/new.test.ts', 'test/lab/new.test.ts', 'test/new.ts', 'test/new.test.support.ts'];
  t.match(catalog([...paths, listed[0].path], listed), [{ kind: 'own' }, { kind: 'lab' }, listed[0]]);
  t.equal(catalog(paths, listed).length, 2);
});

t.test('files are found by a word in their name, or by a part of their path', async (t) => {
  const found = (word: string): string[] => filesNamed(listed, [word]).map(({ kind }) => kind);
  t.strictSame(found('lease'), ['lab']);
  t.strictSame(found('clock.test.ts'), ['shared']);
  t.strictSame(found('agent/src/'), ['shared']);
  t.strictSame(found('test/dist/lab/subjects/license/lease.test.js'), ['lab']);
  t.throws(() => filesNamed(listed, ['lease', 'test']), { message: /No test file has "test" in its name/ });
  t.equal(compiledPath(listed[0].path), 'packages/agent/dist/lease/clock.test.js');
});

t.test("a group's word selects the files of all its parts", async (t) => {
  const files = catalog(sourceFiles(), []);
  for (const [word, parts] of groups) t.strictSame(filesNamed(files, [word]), filesNamed(files, parts), word);
});

t.test('a new duration leaves the timeout as it is', async (t) => {
  const files = parseDurations('700 lab test/lab/a.test.ts 2400\n').map((file) => ({ ...file, seconds: 90 }));
  t.match(formatDurations(files), /^ +90 lab +test\/lab\/a.test.ts 2400$/m);
  t.throws(() => parseDurations('700 lab test/lab/a.test.ts soon'), /durations.txt:1/);
});

t.test(
  "the repository's list names only files that exist, and keeps the essential ones in npm test",
  async (t) => {
    const list = parseDurations(readFileSync(join(root, 'test/durations.txt'), 'utf8'));
    const sources = sourceFiles();
    t.strictSame(
      list.filter(({ path }) => !sources.includes(path)),
      [],
    );
    t.strictSame(
      list.filter(({ path, kind }) => path.startsWith('test/lab/') !== (kind === 'lab')),
      [],
    );
    const essential = ['checks', 'first-steps', 'people-rights', 'released', 'released-blueprints'];
    const files = filesNamed(catalog(sources, list), [
      ...essential.map((name) => `test/integration/${name}.test.ts`),
      'test/layers/layers.test.ts',
    ]);
    t.strictSame(
      files.filter(({ kind }) => kind === 'slow'),
      [],
    );
  },
);
