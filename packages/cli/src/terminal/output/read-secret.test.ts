import { t } from 'tap';
import { lineEndNote, readSecret } from './read-secret.js';

t.test('text after a one-line value in its file gives a warning', (t) => {
  const note = (value: string) => lineEndNote('key', value, 'key.txt');
  t.equal(note('value'), undefined);
  t.equal(note('a\nb\n'), undefined, 'a text with several lines keeps its last line end');
  for (const end of ['\n', '\r\n'])
    t.match(note(`value${end}`), /^The value includes the line end .* set key < key\.txt$/);
  for (const end of [' ', '\n\n', '\n  ', '\t\r\n'])
    t.match(note(`value${end}`), /^The value includes the spaces or empty lines /);
  t.match(note('a\r\nb\r\n'), /Windows line ends/);
  t.end();
});

t.test('a file that is too large is refused without reading all of it', async (t) => {
  await t.rejects(readSecret('key', '/dev/zero'), { message: /larger than a secret can be: 512 KiB/ });
});
