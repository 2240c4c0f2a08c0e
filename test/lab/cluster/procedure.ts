import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Block, blocksOf, commandsOf } from '../../manual/blocks.js';

const docs = join(import.meta.dirname, '../../../../docs');

/**
 * The code blocks below a heading of a page in docs/, up to the next heading. Tests run them, so the page
 * can't go out of date unnoticed. A `sh` or `console` block is a script that stops at its first failure.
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
  const blocks = blocksOf(readFileSync(join(docs, page), 'utf8')).filter(
    (block) => block.heading === heading,
  );
  if (blocks.length === 0) throw new Error(`docs/${page} has no code below a heading "${heading}"`);
  return blocks.map(textOf);
}

function textOf(block: Block): string {
  if (block.language === 'console')
    return ['set -e', ...commandsOf(block).map(({ text }) => text), ''].join('\n');
  return block.language === 'sh' ? `set -e\n${block.code}` : block.code;
}
