import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { previousRelease, version } from '@shoal/common';
import t from 'tap';
import { root } from '../runner/repository.js';
import { pages } from './manual-pages.js';

/** The parts of a text that begin with a heading of this level. */
function sections(text: string, level: number): { title: string; body: string }[] {
  const [, ...parts] = text.split(new RegExp(`^#{${level}} `, 'm'));
  return parts.map((part) => {
    const [title = '', ...lines] = part.split('\n');
    return { title, body: lines.join('\n').trim() };
  });
}

const changelog = pages.find(({ path }) => path === 'CHANGELOG.md')?.prose ?? '';
const [howToUpgrade, ...versions] = sections(changelog, 2);

t.test('users of each release find their next upgrade', async (t) => {
  const saved = readdirSync(join(root, 'test/integration/released')).filter((name) =>
    /^[\da-f]+$/.test(name),
  );
  t.ok(saved.length >= 5);
  for (const commit of saved) t.match(howToUpgrade?.body, new RegExp(`\\| commit ${commit} \\| \\[?to `));
});

t.test('only this version and the last release have an entry', async (t) => {
  t.strictSame(
    versions.map(({ title }) => title.split(' ')[0]),
    [version, previousRelease],
  );
});

for (const { title, body } of versions) {
  t.test(`${title} begins with its upgrade steps`, async (t) => {
    t.match(body, /^### Before you upgrade\n/);
    const [{ body: upgrade } = { body: '' }, ...others] = sections(body, 3);
    const steps = upgrade.match(/^\d+\. .*/gm) ?? [];
    t.not(steps.length, 0);
    for (const [index, step] of steps.entries())
      t.match(step, new RegExp(`^${index + 1}\\. \\*\\*(If|Everyone)`), 'a step says who is affected');
    t.match(sections(upgrade, 4), [{ title: 'What restarts' }, { title: 'What changes for scripts' }]);
    for (const other of others)
      t.notMatch(other.body, /before\s+you\s+(upgrade|apply)/i, `no step is under ${other.title}`);
  });
}
