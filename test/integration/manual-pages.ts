import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Block, blocksOf, fenced } from '../manual/blocks.js';
import { root } from '../runner/repository.js';

/** A Markdown file. */
export interface Page {
  /** From the repository's root. */
  readonly path: string;
  readonly text: string;
  /** The text without the code blocks. */
  readonly prose: string;
  readonly blocks: readonly Block[];
  readonly isGenerated: boolean;
}

/** The files below a folder, except installed, built and hidden ones. This works without Git. */
export function filesBelow(folder = ''): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => !/^(\.(?!ci$).*|node_modules|dist|out|__pycache__)$/.test(name))
    .flatMap((entry) =>
      entry.isDirectory() ? filesBelow(join(folder, entry.name)) : join(folder, entry.name),
    );
}

/** Splits a Markdown text. */
export function parsePage(path: string, text: string): Page {
  const blocks = blocksOf(text);
  const isGenerated = /^# .*\n\nThis page is generated/.test(text);
  return { path, text, prose: text.replaceAll(fenced, ''), blocks, isGenerated };
}

/** All Markdown files of the repository. */
export const pages: readonly Page[] = filesBelow()
  .filter((path) => path.endsWith('.md'))
  .map((path) => parsePage(path, readFileSync(join(root, path), 'utf8')));

/** The written pages that describe today's product. Decisions also describe what was rejected or replaced. */
export const manual: readonly Page[] = pages.filter(
  ({ path, isGenerated }) =>
    !isGenerated && /^(README|examples\/|docs\/(?!internals\/decisions\/))/.test(path),
);
