import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { Marked } from 'marked';

const docs = join(import.meta.dirname, '../../../docs');
const styles = ['../src/ui/styles/tokens.css', '../src/ui/styles/base.css', 'manual.css'];

const htmlName = (path: string) => path.replace(/\.md(?=#|$)/, '.html').replace('README.html', 'index.html');

/** Only the manual for users is served. Links to other files of the repository become text. */
const isServed = (path: string) => !/^(\.\.|internals)/.test(path);

/** Writes the manual into `target` as plain pages, which need neither a login nor the console's script. */
export function renderManual(target: string): void {
  for (const path of readdirSync(docs, { recursive: true, encoding: 'utf8' }).filter(isServed)) {
    const file = join(target, htmlName(path));
    mkdirSync(dirname(file), { recursive: true });
    if (path.endsWith('.md')) writeFileSync(file, page(content(path)));
    else if (/\.(png|svg|json)$/.test(path)) cpSync(join(docs, path), file);
  }
  const css = styles.map((path) => readFileSync(join(import.meta.dirname, path), 'utf8'));
  writeFileSync(join(target, 'manual.css'), css.join('\n'));
}

/** The anchor that GitHub gives to a heading, which the manual's links use. */
function slug(heading: string): string {
  return heading
    .replaceAll(/\]\(.*?\)/g, '')
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

function content(path: string): string {
  const repeats = new Map<string, number>();
  const marked = new Marked({
    renderer: {
      heading({ text, depth, tokens }) {
        const id = slug(text);
        const before = repeats.get(id) ?? 0;
        repeats.set(id, before + 1);
        return `<h${depth} id="${before ? `${id}-${before}` : id}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      link({ href, tokens }) {
        if (/^([a-z]+:|#)/.test(href)) return false;
        const text = this.parser.parseInline(tokens);
        return isServed(posix.join(dirname(path), href)) ? `<a href="${htmlName(href)}">${text}</a>` : text;
      },
      html: ({ text }) => (text.startsWith('<!--') ? '' : text.replaceAll('<', '&lt;')),
    },
  });
  const html = marked.parse(readFileSync(join(docs, path), 'utf8').replace(/^## Internals\n[^#]*/m, ''), {
    async: false,
  });
  // What scrolls must be reachable by keyboard.
  return html.replaceAll(/<(pre|table)>/g, '<$1 tabindex="0">').replaceAll('<th></th>', '<td></td>');
}

function page(html: string): string {
  const title = /<h1.*<\/h1>/.exec(html)?.[0].replaceAll(/<.*?>/g, '') ?? 'Manual';
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title} · Shoal</title>
<link rel="icon" href="/favicon.svg">
<link rel="stylesheet" href="/manual/manual.css">
<script src="/theme.js"></script>
<header><a href="/manual/"><img src="/favicon.svg" alt="" width="24">Shoal manual</a><a href="/">Console</a></header>
<main>
${html}</main>
</html>
`;
}
