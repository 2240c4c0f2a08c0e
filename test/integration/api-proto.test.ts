import { execFileSync } from 'node:child_process';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { installed, needs } from '@shoal/common/testing/needs';
import t, { type Test } from 'tap';
import { temporaryDirectory } from '../demo.js';
import { lastRelease } from '../lab/cluster/released-packages.js';
import { run } from '../lab/machine/command.js';

const root = join(import.meta.dirname, '../../..');
const proto = join(root, 'proto');
const skip = needs('grpc-tools');

/** What buf objects to; empty if nothing. */
async function faults(...args: string[]): Promise<string> {
  const { buf } = installed<{ buf: string }>('grpc-tools');
  const { code, stdout, stderr } = await run([buf, ...args], { check: false });
  return code === 0 ? '' : `exit ${code}: ${stdout}${stderr}`;
}

/** A copy of proto/ with one replacement. */
async function edited(t: Test, file: string, from: RegExp, to: string): Promise<string> {
  const copy = await temporaryDirectory(t);
  await cp(proto, copy, { recursive: true });
  await writeFile(join(copy, file), (await readFile(join(copy, file), 'utf8')).replace(from, to));
  return copy;
}

t.test('the typed API passes buf lint', { skip }, async (t) => {
  t.equal(await faults('lint', proto), '');
  const copy = await edited(t, 'shoal/api/v1/specs.proto', / based_on =/, ' basedOn =');
  t.match(await faults('lint', copy), 'lower_snake_case', 'a wrong name is found');
});

t.test(
  'nothing that the last release offered has changed',
  { skip: skip || needs('git', 'git-history') },
  async (t) => {
    const released = await temporaryDirectory(t);
    const input = execFileSync('git', ['archive', `${lastRelease}:proto`], { cwd: root, maxBuffer: 2 ** 28 });
    execFileSync('tar', ['-x', '-C', released], { input });
    t.equal(await faults('breaking', proto, '--against', released), '');
    const renumbered = await edited(t, 'shoal/v1/operations.proto', / operation = 1;/, ' operation = 999;');
    t.match(
      await faults('breaking', renumbered, '--against', released),
      'was deleted',
      'a new number is found',
    );
    const link = await edited(t, 'shoal/v1/link.proto', / task_order = 40;/, ' task_order = 999;');
    t.match(await faults('breaking', link, '--against', released), 'without reserving', 'also on the link');
  },
);

t.test('once the typed API is released, a renamed field is a breaking change', { skip }, async (t) => {
  const copy = await edited(t, 'shoal/api/v1/specs.proto', / based_on =/, ' base =');
  t.match(await faults('breaking', copy, '--against', proto), 'changed name from "based_on"');
});
