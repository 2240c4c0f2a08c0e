import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { backupWorld, day } from './backup.test.support.js';
import { s3Destination } from './s3-destination.js';
import { type Seaweed, startSeaweed } from './seaweedfs.test.support.js';

const skip = needs('seaweedfs', 'curl');
let seaweed: Seaweed;
if (!skip) seaweed = await startSeaweed(t);

const retention = `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>
  <Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>`;

t.test('a large file comes back as it was written', { skip }, async (t) => {
  const destination = s3Destination({ ...(await seaweed.bucket('plain')), prefix: 'a b/ü+' });
  const content = randomBytes(20_000_001);
  await destination.write('shoal-1', Readable.from([content]));
  t.strictSame(await destination.list(), [{ name: 'shoal-1', bytes: 20_000_001 }]);
  t.ok(content.equals(await buffer(destination.read('shoal-1'))));
  await destination.remove('shoal-1');
  await t.rejects(buffer(destination.read('shoal-1')), { message: /doesn't exist/ });
});

t.test(
  'with Object Lock, backups are made and expire, and the bucket keeps their data',
  { skip },
  async (t) => {
    const s3 = await seaweed.bucket('locked', true);
    await seaweed.curl('locked?object-lock=', '-XPUT', '-H', 'content-type: text/xml', '-d', retention);
    const world = await backupWorld(t, t.testdir(), { s3, keep: 1 });
    const backups = await world.start();
    world.now += day;
    const { name } = await backups.create('ann');
    t.strictSame(backups.notices(), []);
    t.strictSame(
      (await s3Destination(s3).list()).map((file) => file.name),
      [name],
    );
    t.match(await seaweed.curl(`locked/${name}`, '--head'), /object-lock-mode: COMPLIANCE/i);
    t.equal((await seaweed.curl('locked?prefix=shoal-&versions=')).match(/<Version>/g)?.length, 2);
  },
);

t.test("a refusal has the server's own explanation", { skip }, async (t) => {
  const s3 = await seaweed.bucket('refusing');
  await t.rejects(s3Destination({ ...s3, accessKeyId: 'other' }).list(), {
    reason: 'backup-storage-refused',
    message: /answered 403 InvalidAccessKeyId: The access key ID you provided does not exist/,
  });
  const secretKeyFile = `${t.testdir({ secret: 'wrong' })}/secret`;
  await t.rejects(
    s3Destination({ ...s3, secretKeyFile }).write('shoal-1', Readable.from([randomBytes(5_000_000)])),
    {
      message: /answered 403 SignatureDoesNotMatch/,
    },
  );
});
