import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { procedure } from '../lab/cluster/procedure.js';
import { root } from '../runner/repository.js';
import { filesBelow } from './manual-pages.js';

// The lab runs rarely, so this reads its tests' source. It can't see headings, values and pages that they compute.

const literal = String.raw`'[^'\n]*'|"[^"\n]*"`;
const call = new RegExp(
  String.raw`(?:const (\w+) =\s+)?\bprocedure\(\s*(${literal}),\s*(\w+|\{.*?\}),\s*(${literal}|[\w.#]+),?\s*\)(?:\(\s*(${literal})\s*,?\))?`,
  'gs',
);

const unquoted = (text: string) => text.replace(/^['"](.*).$/, '$1').replaceAll('\\n', '\n');
const allOf = (text: string, pattern: string) =>
  [...text.matchAll(new RegExp(pattern, 'gs'))].map(([, found = '']) => unquoted(found));

/** Writes out the calls of helpers such as `const guide = (heading: string) => procedure(heading, {}, page);`. */
function inlined(source: string): string {
  return [...source.matchAll(/const (\w+) = \(heading: string.*=>\s+procedure\(heading(.*);/g)].reduce(
    (text, [, name, rest]) =>
      text.replaceAll(new RegExp(`\\b${name}\\((${literal})[^()]*\\)`, 'g'), `procedure($1${rest}`),
    source,
  );
}

/** For each call of `procedure`, a function that takes the same from the page. */
function callsIn(source: string): (() => void)[] {
  return [...source.matchAll(call)].flatMap((match) => {
    const [whole, name, heading = '', values = '', page = '', containing] = match;
    const [path] = /^['"]/.test(page) ? [unquoted(page)] : allOf(source, `const ${page} = (${literal})`);
    if (path === undefined) return [];
    const [object = ''] = values.startsWith('{') ? [values] : allOf(source, `const ${values} = (\\{.*?\\});`);
    const keys = allOf(
      object.replaceAll(new RegExp(`(${literal})|\`.*?\``, 'g'), '$1'),
      `[{,]\\s*(${literal}|\\w+):`,
    );
    const [scope = ''] = source.slice(match.index + whole.length).split(`const ${name} =`);
    const texts = containing ? [unquoted(containing)] : allOf(scope, `(?<![.\\w])${name}\\((${literal})\\)`);
    return () =>
      texts.map(procedure(unquoted(heading), Object.fromEntries(keys.map((key) => [key, ''])), path));
  });
}

t.test('the pages still have the headings, values and blocks that tests take from them', async (t) => {
  const calls = filesBelow('test')
    .filter((path) => path.endsWith('.ts') && !path.includes('manual-procedures'))
    .flatMap((path) =>
      callsIn(inlined(readFileSync(join(root, path), 'utf8'))).map((take) => ({ path, take })),
    );
  t.ok(calls.length > 50, `${calls.length} calls`);
  for (const { path, take } of calls) t.doesNotThrow(take, path);
});

t.test('missing ones would be found', async (t) => {
  for (const source of [
    "procedure('gone', {}, page)",
    "procedure('Roll it out', { gone: 'x' }, page)",
    "procedure('Roll it out', {}, page)('gone')",
    "const block = procedure('Roll it out', {}, page); block('gone')",
  ])
    t.throws(() => callsIn(`const page = 'start/tutorial.md'; ${source}`)[0]?.(), /"gone"/, source);
});
