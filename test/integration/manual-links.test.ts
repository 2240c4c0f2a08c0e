import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import t from 'tap';
import { root } from '../runner/repository.js';
import { filesBelow, type Page, pages, parsePage } from './manual-pages.js';

/** The anchors that GitHub gives to a page's headings. Repeated ones get a number. */
function anchors({ prose }: Page): string[] {
  const slugs = [...prose.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .replaceAll(/\]\(.*?\)/g, '')
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
  return slugs.map((slug, index) => {
    const before = slugs.slice(0, index).filter((other) => other === slug).length;
    return before === 0 ? slug : `${slug}-${before}`;
  });
}

/** `target`: a path from the repository's root, perhaps with an anchor. */
function exists(target: string): boolean {
  const [path = '', anchor] = target.split('#');
  if (anchor === undefined) return existsSync(join(root, path));
  const page = pages.find((one) => one.path === path || one.path === join(path, 'README.md'));
  return page !== undefined && anchors(page).includes(anchor);
}

function brokenLinks({ path, prose }: Page): string[] {
  const text = prose.replaceAll(/`[^`]*`/g, '');
  return [...text.matchAll(/(?:\]\(|^\[.+\]: |\b(?:src|srcset|href)=")([^\s)"]+)/gm)]
    .map(([, link = '']) => link)
    .filter((link) => !/^[a-z]+:/.test(link))
    .filter((link) => !exists(link.startsWith('#') ? path + link : join(dirname(path), link)))
    .map((link) => `${path}: ${link}`);
}

t.test('every relative link, image and anchor leads somewhere', async (t) => {
  t.ok(pages.length > 100);
  t.strictSame(pages.flatMap(brokenLinks), []);
  const wrong = '[a](gone.md) ![b](gone.png) [c](reference/cli.md#gone) [d](reference/cli.md#exit-codes)';
  t.equal(brokenLinks(parsePage('docs/made-up.md', wrong)).length, 3, 'broken ones would be found');
});

t.test('every page that code names exists', async (t) => {
  // Released files never change, and these tests make up paths.
  const skipped = /\.(md|png|gz)$|\/released\/|\/(select|manual-links)\.test\.ts$/;
  const named = filesBelow()
    .filter((path) => !skipped.test(path))
    .flatMap((path) => {
      const found = readFileSync(join(root, path), 'utf8').match(/\bdocs\/[\w/-]+\.md(#[\w-]+)?/g) ?? [];
      return found.map((target) => ({ path, target }));
    });
  t.ok(named.length > 100);
  t.strictSame(
    named.filter(({ target }) => !exists(target)).map(({ path, target }) => `${path}: ${target}`),
    [],
  );
});
