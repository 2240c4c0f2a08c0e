import { existsSync, readFileSync } from 'node:fs';
import t from 'tap';

const page = new URL('../../../docs/internals/asvs.md', import.meta.url);
const text = readFileSync(page, 'utf8');

/** How many requirements of levels 1 and 2 each section of ASVS 5.0.0 has, by chapter. They come first in it. */
const sections = {
  6: [3, 12, 4, 4, 5, 3, 0, 4],
  7: [3, 4, 2, 5, 2, 2],
  8: [2, 3, 1, 1],
  // Only those for clients.
  10: [2, 2, 0, 0, 5],
};
const statuses = ['met', 'partly', 'not met', 'not applicable'];

t.test('docs/internals/asvs.md answers every requirement, and its tests exist', async (t) => {
  const numbers = Object.entries(sections).flatMap(([chapter, lengths]) =>
    lengths.flatMap((length, section) =>
      Array.from({ length }, (_, i) => `${chapter}.${section + 1}.${i + 1}`),
    ),
  );
  const lines = [...text.matchAll(/^\| ([\d.]+) \| .+ \| \**([a-z ]+)\** \| (.+) \| (.+) \|$/gm)].map(
    ([, number, status = '', how, tests = '']) => ({ number, status, how, tests }),
  );
  t.strictSame(
    lines.map(({ number }) => number),
    numbers,
  );
  t.same(
    lines.filter(({ status }) => !statuses.includes(status)),
    [],
  );

  const files = new Map(
    [...text.matchAll(/^(\[.+\]): (.+\.test\.ts)$/gm)].map(([, name, file = '']) => [name, file]),
  );
  const named = new Set(lines.flatMap(({ tests }) => (tests === '-' ? [] : tests.split(', '))));
  t.same([...named].sort(), [...files.keys()].sort(), 'each named test has a link');
  t.same(
    [...files.values()].filter((file) => !existsSync(new URL(file, page))),
    [],
  );

  for (const { number, status, how } of lines) if (status !== 'met') t.comment(`${number} ${status}: ${how}`);
  const counts = statuses.map((name) => `${lines.filter(({ status }) => status === name).length} ${name}`);
  t.comment(`${lines.length} requirements: ${counts.join(', ')}`);
});
