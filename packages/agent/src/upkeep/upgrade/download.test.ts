import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { downloadFile, downloadPackages } from './download.js';

const content = Buffer.from('0123456789');
const sha256 = createHash('sha256').update(content).digest('hex');
const packages = [{ name: 'shoal', version: '2.0.0-rc.1', architecture: 'amd64', bytes: 10, sha256 }];
const task = { signal: new AbortController().signal, progress() {} };

t.test('a download continues where the link broke', async (t) => {
  const directory = t.testdir();
  const offsets: number[] = [];
  const fetchPart = async (_: string, at: number) =>
    offsets.push(at) === 2 ? undefined : content.subarray(at, at + 4);
  await downloadPackages(packages, directory, fetchPart, task);
  t.same(offsets, [0, 4, 4, 8]);
  t.same(readFileSync(join(directory, 'shoal_2.0.0~rc.1_amd64.deb')), content);
});

for (const [what, served] of Object.entries({ 'cut short': '01234', altered: '012345678x' })) {
  t.test(`a package that is ${what} is refused and removed`, async (t) => {
    const directory = t.testdir();
    const fetchPart = async (_: string, at: number) => Buffer.from(served.slice(at));
    await t.rejects(downloadPackages(packages, directory, fetchPart, task), /doesn't match its checksum/);
    t.notOk(existsSync(directory));
  });
}

t.test('a file from an earlier attempt is continued, or replaced if it is damaged', async (t) => {
  for (const [had, expected] of Object.entries({ '0123': [4], '01x3': [4, 0] })) {
    const path = join(t.testdir({ file: had }), 'file');
    const offsets: number[] = [];
    const fetchPart = async (_: string, at: number) => {
      offsets.push(at);
      return content.subarray(at);
    };
    t.ok(await downloadFile({ sha256, bytes: 10 }, path, fetchPart, task.signal, { resume: true }));
    t.same([offsets, readFileSync(path)], [expected, content]);
  }
});
