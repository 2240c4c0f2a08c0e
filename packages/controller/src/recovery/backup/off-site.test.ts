import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { sha256 } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { backupWorld, day } from './backup.test.support.js';
import { readBackupKey } from './backup-key.js';
import { listedFiles, restoreFiles, type UsedFile } from './large-files.js';
import { s3Destination } from './s3-destination.js';
import { startSeaweed } from './seaweedfs.test.support.js';
import { openSource } from './source.js';

function upload(content: Buffer): UsedFile {
  const read = async (offset: number) => content.subarray(offset, offset + 1_000_003);
  return { kind: 'upload', sha256: sha256(content), bytes: content.length, read };
}

t.test(
  'uploads stay in the bucket for as long as a backup lists them',
  { skip: needs('seaweedfs', 'curl') },
  async (t) => {
    const s3 = await (await startSeaweed(t)).bucket('backups');
    const destination = s3Destination(s3);
    const directory = t.testdir({ old: {}, fresh: {} });
    const content = randomBytes(17 * 1024 * 1024);
    const [first, second] = [upload(content), upload(randomBytes(10))];
    let [revision, files] = [1, [first]];
    const world = await backupWorld(t, join(directory, 'old'), {}, async () => ({
      s3,
      revision,
      files: async () => files,
    }));
    const backups = await world.start();
    const after = (ms: number) => {
      world.now += ms;
      return backups.runIfDue();
    };
    const partsOf = async (file: UsedFile) =>
      (await destination.list()).filter(({ name }) => name.includes(file.sha256)).length;
    t.equal(backups.view().leftHostAt, world.now);

    const keyFile = join(directory, 'old/backup.key');
    const config = async () => ({ dataDir: '', backup: { s3, everyMs: day, keep: 2 } });
    const listed = await listedFiles((await openSource({ backup: 'latest', keyFile }, config)).records());
    const store = { destination, key: await readBackupKey(keyFile), clusterId: 'c1' };
    t.same(await restoreFiles(listed, store, join(directory, 'fresh')), { uploads: 1 });
    t.ok(content.equals(await readFile(join(directory, 'fresh/uploads', first.sha256))));

    files = [second];
    for (revision = 2; revision < 5; revision++) await after(600_000);
    t.equal((await backups.list()).backups.length, 4, 'each revision is backed up, and pushes out nothing');
    t.same([await partsOf(first), await partsOf(second)], [2, 1]);
    await after(day);
    await after(day);
    t.same([await partsOf(first), await partsOf(second)], [0, 1]);
    await t.rejects(restoreFiles(listed, store, join(directory, 'fresh')), /doesn't exist/);
  },
);
