import { join } from 'node:path';
import t from 'tap';
import { ShoalError } from '../errors/shoal-error.js';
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
    'UTF-16 without a mark': utf16(sample),
    'UTF-16 without a mark, big-endian': swapped(sample),
  };
  for (const [name, bytes] of Object.entries(table)) t.equal(decodeText(bytes, 'a.yaml'), sample, name);
  t.equal(decodeText(Buffer.from('a\r\n'), 'a.yaml'), 'a\r\n', 'line ends are kept');
  t.equal(withPlainLineEnds('a\r\nb\rc\n'), 'a\nb\nc\n');
  t.equal(decodeText(Buffer.alloc(0), 'a.yaml'), '');
});

t.test('other content is refused with its place, its kind and the command that converts it', async (t) => {
  const table: readonly (readonly [string, Buffer, string, string])[] = [
    [
      'ISO-8859-1',
      latin1(sample),
      'a.yaml:1:5: not UTF-8 text; its encoding is probably Windows-1252 or ISO-8859-1',
      'iconv -f WINDOWS-1252 -t UTF-8 a.yaml > NEW-FILE',
    ],
    [
      'a later line, after Windows line ends',
      latin1('a: 1\r\nb: "caf\xe9"\r\n'),
      'a.yaml:2:8: not UTF-8 text; its encoding is probably Windows-1252 or ISO-8859-1',
      'iconv -f WINDOWS-1252',
    ],
    [
      'the Windows command prompt',
      latin1('name: M\x81ller\n'),
      'a.yaml:1:8: not UTF-8 text; its encoding is probably code page 850 (the Windows command prompt)',
      'iconv -f CP850',
    ],
    [
      'another script',
      latin1('# \xcf\xf0\xe8\xe2\xe5\xf2\n'),
      'a.yaml:1:3: not UTF-8 text; it is probably in an older encoding, such as Windows-1251, GB18030 or Shift_JIS',
      'iconv -f ENCODING',
    ],
    [
      'two encodings',
      Buffer.concat([Buffer.from('a: é\n'), latin1('b: é\n')]),
      'a.yaml:2:4: not UTF-8 text; a character here is in another encoding than the rest of the file',
      'Type this character again',
    ],
    ['a NUL', Buffer.from('a: 1\nb: \0\n'), 'a.yaml:2:1: not a text file: it has a NUL byte', ''],
    [
      'half a character of UTF-16',
      utf16(`\ufeff${sample}`).subarray(0, -1),
      'a.yaml:1:1: not a text file: it starts as UTF-16, but is damaged or truncated',
      '',
    ],
    [
      'binary content',
      Buffer.from([0x89, 0x50, 0x4e, 0x47, 13, 10, 26, 10, 0, 0, 0, 13, 0xff]),
      'a.yaml:1:1: not a text file: it has binary content',
      '',
    ],
    [
      'gzip',
      Buffer.from([0x1f, 0x8b, 8, 0, 0, 0]),
      'a.yaml:1:1: not a text file: it is compressed with gzip',
      'gunzip a.yaml',
    ],
  ];
  for (const [name, bytes, message, hint] of table) {
    try {
      decodeText(bytes, 'a.yaml');
      t.fail(`${name}: accepted`);
    } catch (thrown) {
      const error = ShoalError.from(thrown);
      t.equal(error.code, 'invalid_input', name);
      t.equal(error.message, message, name);
      t.ok((error.hint ?? '').includes(hint), `${name}: ${error.hint}`);
    }
  }
});

t.test('a file is named by its path', async (t) => {
  const folder = t.testdir({ 'a.yaml': latin1(sample) });
  await t.rejects(readTextFile(join(folder, 'a.yaml')), { message: /\/a\.yaml:1:5: not UTF-8/ });
  await t.rejects(readTextFile(join(folder, 'b.yaml')), { code: 'ENOENT' });
});
