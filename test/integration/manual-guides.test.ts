import t from 'tap';
import { commandsOf } from '../manual/blocks.js';
import { manual, type Page } from './manual-pages.js';

/** Their examples are clicks, and what the console shows then. */
const inConsole = [
  'docs/guides/account.md',
  'docs/guides/console.md',
  'docs/guides/map.md',
  'docs/guides/routes.md',
];

/** The first sections may prepare it, for example with a project's files. */
function beginsWithOutput({ blocks }: Page): boolean {
  const opening = [...new Set(blocks.map(({ section }) => section))].slice(0, 3);
  return blocks
    .filter(({ language, section }) => language === 'console' && opening.includes(section))
    .some((block) => commandsOf(block).some(({ output = '' }) => /\w/.test(output)));
}

t.test('each guide begins with an example and what it prints', async (t) => {
  const guides = manual.filter(({ path }) => path.startsWith('docs/guides/') && !inConsole.includes(path));
  t.ok(guides.length > 50);
  t.strictSame(
    guides.filter((page) => !beginsWithOutput(page)).map(({ path }) => path),
    [],
  );
});
