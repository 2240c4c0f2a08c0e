import { execFileSync } from 'node:child_process';
import { buffer } from 'node:stream/consumers';
import t from 'tap';
import { parseTarHeader, tarFileHeader } from '../../base/files/tar-header.js';
import { archivedBytes, dockerArchive } from './docker-archive.js';

t.test('tar reads the archive', async (t) => {
  const file = (text: string) => archivedBytes(Buffer.from(text));
  const input = await buffer(dockerArchive(file('{}'), [file('one'), file('')]));
  t.equal(
    String(execFileSync('tar', ['-xO'], { input })),
    '[{"Config":"config.json","Layers":["0.layer","1.layer"]}]{}one',
  );
});

t.test('a layer can be larger than 8 GiB', async (t) => {
  for (const size of [8 ** 11 - 1, 8 ** 11, 20e9])
    t.match(parseTarHeader(tarFileHeader('0.layer', size)), { size });
});
