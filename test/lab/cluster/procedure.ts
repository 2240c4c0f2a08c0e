import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const docs = join(import.meta.dirname, '../../../../docs');

/**
 * The code blocks below a heading of a page in docs/, up to the next heading. Tests run them, so the page
 * can't go out of date unnoticed. A `sh` block is a script that stops at its first failure.
 * @param values the page's example values → the lab's, e.g. `{ web1: 'node1' }`
 * @param page its path below docs/, e.g. `guides/backups.md`
 * @throws Error if the page has no such heading, or its blocks lack one of the example values
 */
export function procedure(
  heading: string,
  values: Readonly<Record<string, string>>,
  page: string,
): Procedure {
  const blocks = blocksBelow(heading, page);
  const unused = Object.keys(values).find((value) => !blocks.some((block) => block.includes(value)));
  if (unused !== undefined) throw new Error(`"${heading}" in docs/${page} doesn't use "${unused}"`);
  return (containing) => {
    const block = blocks.find((text) => text.includes(containing));
    if (block === undefined) throw new Error(`"${heading}" in docs/${page} has no "${containing}"`);
    return Object.entries(values).reduce((text, [from, to]) => text.split(from).join(to), block);
  };
}

/** Returns the first code block that contains this text. */
export type Procedure = (containing: string) => string;

function blocksBelow(heading: string, page: string): string[] {
  const parts = readFileSync(join(docs, page), 'utf8').matchAll(/^```(\w*)\n([\s\S]*?)^```$|^#+ (.+)$/gm);
  const blocks: string[] = [];
  let current: string | undefined;
  for (const [, language, code = '', title] of parts) {
    if (title !== undefined) current = title;
    else if (current === heading) blocks.push(language === 'sh' ? `set -e\n${code}` : code);
  }
  if (blocks.length === 0) throw new Error(`docs/${page} has no code below a heading "${heading}"`);
  return blocks;
}
