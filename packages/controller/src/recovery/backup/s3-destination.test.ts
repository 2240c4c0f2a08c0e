import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { backupWorld, day } from './backup.test.support.js';
import { backupName } from './names.js';
import { s3Destination } from './s3-destination.js';

/** What goes wrong with a request; a number is its status. */
type Fault = number | 'reset' | 'silence' | 'cut' | undefined;

/** Answers like a bucket whose lists have one object per page. */
function answer(objects: Map<string, Buffer>, method: string, url: URL, body: Buffer): string | Buffer {
  const key = decodeURIComponent(url.pathname.slice('/bucket/'.length));
  const query = url.searchParams;
  if (method === 'PUT') objects.set(key, body);
  if (method === 'DELETE') objects.delete(key);
  if (!query.has('list-type')) return (method === 'GET' && objects.get(key)) || '';
  const [first, second] = [...objects.keys()]
    .sort()
    .filter((name) => name > (query.get('continuation-token') ?? ''));
  return `<ListBucketResult><Contents><Key>${first}</Key><Size>1</Size></Contents>
    <IsTruncated>${second !== undefined}</IsTruncated><NextContinuationToken>${first}</NextContinuationToken></ListBucketResult>`;
}

async function withBucket(t: Test) {
  const bucket = { objects: new Map<string, Buffer>(), fault: (_method: string): Fault => undefined };
  const server = createServer(async (request, response) => {
    const { method = '', url = '' } = request;
    const [body, fault] = [await buffer(request), bucket.fault(method)];
    const checksum = createHash('md5').update(body).digest('base64');
    // As AWS does with Object Lock. SeaweedFS checks the header, but doesn't require it.
    if (method === 'PUT' && request.headers['content-md5'] !== checksum) response.writeHead(400).end();
    else if (fault === 'reset') response.destroy();
    else if (typeof fault === 'number') response.writeHead(fault).end('<Error><Code>NotNow</Code></Error>');
    else if (fault !== 'silence') {
      const content = Buffer.from(answer(bucket.objects, method, new URL(url, 'http://127.0.0.1'), body));
      response.end(fault === 'cut' ? content.subarray(0, -1) : content);
    }
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const directory = t.testdir({ secret: Buffer.from('\ufeffhunter2\r\n', 'utf16le') });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/bucket`;
  const world = await backupWorld(t, directory, {
    s3: { url, prefix: '/a b/', accessKeyId: 'id', secretKeyFile: join(directory, 'secret') },
  });
  const backups = await world.start();
  const next = () => {
    world.now += day;
    return backups.create('ann');
  };
  return { bucket, backups, next };
}

t.test('old backups are found on all pages of the list', async (t) => {
  const { bucket, next } = await withBucket(t);
  const [first] = bucket.objects.keys();
  for (const at of [1, 2, 3]) bucket.objects.set(`a b/${backupName('c1', at)}`, Buffer.of());
  const { name } = await next();
  t.same([...bucket.objects.keys()], [first, `a b/${name}`]);
});

t.test('requests are repeated after overload and broken connections', async (t) => {
  const { bucket, backups, next } = await withBucket(t);
  const faults: Fault[] = [503, undefined, 'reset', undefined, 429, undefined, 500];
  bucket.fault = () => faults.shift();
  await next();
  t.same([faults, backups.notices(), bucket.objects.size], [[], [], 2]);
});

t.test('refusals and outages are told apart', async (t) => {
  const { bucket, next } = await withBucket(t);
  bucket.fault = () => 403;
  await t.rejects(next(), { reason: 'backup-storage-refused', message: /answered 403 NotNow/ });
  bucket.fault = () => 'reset';
  await t.rejects(next(), { name: 'ShoalError', reason: 'backup-storage-unavailable' });
});

t.test('a backup that is read back damaged is removed, and the good ones stay', async (t) => {
  const { bucket, next } = await withBucket(t);
  await next();
  const good = [...bucket.objects.keys()];
  bucket.fault = (method) => (method === 'GET' ? 'cut' : undefined);
  await t.rejects(next(), { name: 'ShoalError', reason: 'backup-damaged' });
  t.same([...bucket.objects.keys()], good);
});

t.test("a backup is good even if old ones can't be removed", async (t) => {
  const { bucket, backups, next } = await withBucket(t);
  bucket.fault = (method) => (method === 'DELETE' ? 403 : undefined);
  await next();
  t.equal((await next()).createdAt, backups.view().lastGoodAt);
  t.match(backups.notices(), [{ text: /^Old backups can't be removed/ }]);
  t.equal(backups.view().nextAt, (backups.view().lastGoodAt ?? 0) + day);
});

t.test('a backup above the size limit is refused', async (t) => {
  const destination = s3Destination({ url: 'http://127.0.0.1/bucket', accessKeyId: 'id', secretKeyFile: '' });
  const parts = Readable.from(new Array(513).fill(Buffer.alloc(1024 * 1024)));
  await t.rejects(destination.write('large', parts), /at most 512 MiB/);
});

t.test("silent storage doesn't keep the controller from stopping", { timeout: 60_000 }, async (t) => {
  const { bucket, backups, next } = await withBucket(t);
  const faults: Fault[] = ['silence'];
  bucket.fault = () => faults.shift();
  const rejected = t.rejects(next());
  await until('the upload', () => faults.length === 0);
  await backups.stop();
  await rejected;
});
