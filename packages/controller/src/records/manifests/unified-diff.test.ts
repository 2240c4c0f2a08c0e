import { applyPatch } from 'diff';
import t from 'tap';
import { unifiedDiff } from './unified-diff.js';

const specOf = (services: number, indent: string): string =>
  `cluster: shoal\nservices:\n${Array.from(
    { length: services },
    (_, index) => `# service ${index}\n${indent}s${index}:\n${indent}${indent}blueprint: web\n`,
  ).join('')}`;
const unchangedIn = (diff: string): number => diff.split('\n').filter((line) => line.startsWith(' ')).length;

t.test('a small change is shown line by line', async (t) => {
  t.equal(unifiedDiff('a\n', 'a\n', 'old', 'new'), '');
  t.equal(unchangedIn(unifiedDiff(specOf(20, '  '), specOf(20, '    '), 'old', 'new')), 22);
});

t.test('a re-indented large spec is shown as one replaced block', async (t) => {
  const end = '# 1\n# 2\n# 3\n# 4\n';
  const [before, after] = [specOf(300, '  ') + end, specOf(300, '    ') + end];
  const diff = unifiedDiff(before, after, 'old', 'new');
  t.equal(unchangedIn(diff), 6, 'no common lines are searched within the block');
  t.match(diff, /^--- old\n\+\+\+ new\n@@ -1,905 \+1,905 @@\n/);
  t.equal(applyPatch(before, diff), after);
});

t.test('the diff of a large change can be applied', async (t) => {
  const large = specOf(400, '  ');
  for (const [before, after] of [
    ['', large],
    [large, ''],
    [large, large + large],
    [large.trimEnd(), specOf(400, '    ')],
    [large, specOf(400, '    ').trimEnd()],
  ] as const)
    t.ok(applyPatch(before, unifiedDiff(before, after, 'old', 'new')) === after);
});
