import { test } from 'tap';
import { plainText } from './plain-text.js';

test('text from outside stays one line of text', async (t) => {
  t.equal(plainText(' a\r\n\u001b[31mb\u202e\tc. '), 'a [31mb c');
  t.equal(plainText('<b>é</b> …'), '<b>é</b> …');
  t.equal(plainText('wait...'), 'wait...');
  t.equal(plainText('a\u200bb\ud800c'), 'a b c');
});

test('long text is cut between characters', async (t) => {
  t.equal(plainText('😀'.repeat(1_000_000), 3), '😀😀…');
  t.equal(plainText('😀😀😀', 3), '😀😀😀');
  t.equal(plainText(`${' '.repeat(10)}${'a'.repeat(20)}`, 5), 'aaaa…');
});
