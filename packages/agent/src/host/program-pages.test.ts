import { readFileSync } from 'node:fs';
import t from 'tap';
import { unchangedRanges } from './program-pages.js';

const program = '/opt/my programs/node';

function mapping(access: string, { path = program, anonymous = 0, swap = 0 } = {}): string {
  const sizes = `Rss:   8 kB\nAnonymous:   ${anonymous} kB\nSwap:   ${swap} kB\nSwapPss:   0 kB\n`;
  return `7f00a000-7f00c000 ${access} 00000000 fe:00 1064    ${path}\n${sizes}`;
}

t.test('code and constants of the program can be read from disk again', async (t) => {
  const range = { start: 0x7f00a000n, bytes: 0x2000n };
  t.strictSame(unchangedRanges(mapping('r-xp') + mapping('r--p'), program), [range, range]);
  t.not(unchangedRanges(readFileSync('/proc/self/smaps', 'utf8'), process.execPath).length, 0);
});

t.test('whatever may differ from the file on disk is kept', async (t) => {
  const kept = [
    mapping('r--p', { anonymous: 4 }),
    mapping('r--p', { swap: 8 }),
    mapping('rw-p'),
    mapping('r-xp', { path: '' }),
    mapping('r-xp', { path: `${program} (deleted)` }),
  ];
  t.strictSame(unchangedRanges(kept.join(''), program), []);
});
