import { version } from '@shoal/common';
import t from 'tap';
import { pages } from './manual-pages.js';
import { releasedCommits } from './released-program.js';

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

t.test('users of this version and of each release find their place', async (t) => {
  t.equal(versions[0]?.title.split(' ')[0], version);
  for (const commit of Object.values(releasedCommits).map((hash) => hash.slice(0, 7))) {
    t.match(howToUpgrade?.body, commit);
    t.equal(versions.filter(({ title }) => title.includes(commit)).length, 1, commit);
  }
});

// Nobody upgrades to the first release.
for (const { title, body } of versions.slice(0, -1)) {
  t.test(`${title} begins with its upgrade steps`, async (t) => {
    t.match(body, /^### Before you upgrade\n/);
    const [{ body: upgrade } = { body: '' }, ...others] = sections(body, 3);
    const steps = upgrade.match(/^\d+\. .*/gm) ?? [];
    t.not(steps.length, 0);
    for (const [index, step] of steps.entries())
      t.match(step, new RegExp(`^${index + 1}\\. \\*\\*(If|Everyone)`), 'a step says who is affected');
    t.match(sections(upgrade, 4), [{ title: 'What restarts' }, { title: 'What changes for scripts' }]);
    for (const other of others)
      t.notMatch(other.body, /before\s+you\s+(upgrade|apply|downgrade)/i, `no step is under ${other.title}`);
  });
}
