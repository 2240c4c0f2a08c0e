import t from 'tap';
import { failureExcerpt } from './failure-excerpt.js';

const numbered = (count: number, text: (n: number) => string) =>
  Array.from({ length: count }, (_, n) => text(n));

t.test('an error is kept although buffered output follows it', async (t) => {
  const before = numbered(50, (n) => `== ${n} AddErrorsToImports: migrated`);
  const error = ['rails aborted!', 'PG::UndefinedTable: ERROR:  relation "a" does not exist'];
  const excerpt = failureExcerpt([...before, ...error, ...numbered(100, (n) => `-- row ${n}`)], 20);
  t.equal(excerpt.length, 20);
  t.same(excerpt.slice(9, 11), error);
  t.same(excerpt.slice(-5), ['(92 more lines)', '-- row 96', '-- row 97', '-- row 98', '-- row 99']);
});

t.test('a long stack trace does not push its error out', async (t) => {
  for (const frame of [
    "\tfrom /app/error.rb:1:in `load'",
    '    at next (/app/a.js:1:1)',
    '#1 /app/a.php(3): fail()',
    "  severity: 'ERROR',",
  ]) {
    const excerpt = failureExcerpt(['cannot load such file', ...numbered(60, () => frame)], 20);
    t.same(excerpt, ['cannot load such file', frame, frame, '  (56 more lines)', frame, frame]);
  }
});

t.test('otherwise the last lines are kept', async (t) => {
  const lines = numbered(100, (n) => `line ${n}`);
  t.same(failureExcerpt(lines, 20), lines.slice(-20));
  t.same(failureExcerpt([...lines, 'error: no', 'bye'], 20), [...lines.slice(-18), 'error: no', 'bye']);
});
