import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import t from 'tap';
import { tarHeader } from '../../base/files/tar-entries.js';
import { archivedBytes, dockerArchive, tarFileHeader } from './docker-archive.js';

const file = (text: string) => archivedBytes(Buffer.from(text));
const archive = () => buffer(dockerArchive(file('{}'), [file('one'), file('')]));

t.test('an image keeps the checksum by which stored revisions name it', async (t) => {
  t.equal(
    createHash('sha256')
      .update(await archive())
      .digest('hex'),
    'd47d7ff538463f7c67dcc50cadfae3b136b572c393a570001d3730ba23f9f183',
  );
});

t.test('tar reads the archive', async (t) => {
  const input = await archive();
  t.equal(
    String(execFileSync('tar', ['-xO'], { input })),
    '[{"Config":"config.json","Layers":["0.layer","1.layer"]}]{}one',
  );
});

t.test('a layer can be larger than 8 GiB', async (t) => {
  for (const size of [8 ** 11 - 1, 8 ** 11, 20e9])
    t.match(tarHeader(tarFileHeader('0.layer', size)), { size });
});
