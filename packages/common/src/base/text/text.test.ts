import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import t from 'tap';
import { decodeText, withPlainLineEnds } from './decode-text.js';
import { readTextFile } from './read-text.js';

const sample = '# Grüße\nname: Müller\n';
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const swapped = (text: string): Buffer => utf16(text).swap16();

t.test('a text is read however its encoding is marked', async (t) => {
  const table: Readonly<Record<string, Buffer>> = {
    'UTF-8': Buffer.from(sample),
    'UTF-8 with a mark': Buffer.from(`\ufeff${sample}`),
    'UTF-16, as PowerShell writes it': utf16(`\ufeff${sample}`),
    'UTF-16, big-endian': swapped(`\ufeff${sample}`),
  };
  for (const [name, bytes] of Object.entries(table)) t.equal(decodeText(bytes, 'a.yaml'), sample, name);
  t.equal(decodeText(Buffer.from('a\r\n'), 'a.yaml'), 'a\r\n', 'line ends are kept');
  t.equal(withPlainLineEnds('a\r\nb\rc\n'), 'a\nb\nc\n');
  t.equal(decodeText(Buffer.alloc(0), 'a.yaml'), '');
});

t.test('other content is refused with the place of its first unreadable character', async (t) => {
  const table: readonly (readonly [string, Buffer, string])[] = [
    ['ISO-8859-1', latin1(sample), '1:5'],
    ['a later line, after Windows line ends', latin1('a: 1\r\nb: "caf\xe9"\r\n'), '2:8'],
    ['Windows-1251', latin1('# \xcf\xf0\xe8\xe2\xe5\xf2\n'), '1:3'],
    ['two encodings', Buffer.concat([Buffer.from('a: é\n'), latin1('b: é\n')]), '2:4'],
    ['a character that an editor has lost', Buffer.from('a: M\ufffdller\n'), '1:5'],
    ['a NUL', Buffer.from('a: 1\nb: \0\n'), '2:4'],
    ['UTF-16 without a mark', utf16(sample), '1:2'],
    ['UTF-16 without a mark, big-endian', swapped(sample), '1:1'],
    ['half a character of UTF-16', utf16(`\ufeff${sample}`).subarray(0, -1), '2:13'],
    ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), '1:1'],
    ['gzip', gzipSync(sample), '1:2'],
  ];
  for (const [name, bytes, place] of table) {
    const message = `a.yaml:${place}: this character can't be read as UTF-8 text`;
    const error = { reason: 'text-invalid', message, hint: /^Save the file as UTF-8/ };
    t.throws(() => decodeText(bytes, 'a.yaml'), error, name);
  }
});

t.test('a file is named by its path', async (t) => {
  const folder = t.testdir({ 'a.yaml': latin1(sample) });
  await t.rejects(readTextFile(join(folder, 'a.yaml')), { message: /\/a\.yaml:1:5: .* UTF-8/ });
  await t.rejects(readTextFile(join(folder, 'b.yaml')), { code: 'ENOENT' });
});
