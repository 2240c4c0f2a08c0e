import { readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { createLogger } from '@shoal/common';
import t from 'tap';
import { DamageReport } from './host/damage-report.js';
import { dataFile } from './host/data-files.js';
import { isLost, writeMirrored } from './host/mirrored-file.js';
import { recoverFiles } from './recover-files.js';
import { isRemovedWithToken } from './trust/enroll/removed-mark.js';
import { SecretStore } from './trust/secrets/secret-store.js';
import { TaskRecords } from './upkeep/maintenance/task-record.js';

// test/integration/outage-state.test.ts damages the files of a running node. These are the other files and cases.

const read = (path: string): string => readFileSync(path, 'utf8');

async function recover(dataDir: string): Promise<string[]> {
  await recoverFiles(dataDir, new SecretStore(dataDir));
  const report = new DamageReport(createLogger({ name: 'agent', level: 'silent' }));
  await report.scan([dataDir]);
  return report.sentences;
}

for (const [file, field] of [
  ['pendingKey', 'keyPem'],
  ['removedMark', 'tokenId'],
  ['hostNames', 'addresses'],
] as const) {
  t.test(`the file ${file} is restored if it is empty, cut short, zeroed, foreign or outdated`, async (t) => {
    const dataDir = t.testdir();
    const path = dataFile(dataDir, file);
    await writeMirrored(path, { [field]: 'old' });
    const old = read(path);
    await writeMirrored(path, { [field]: 'new' });
    for (const bad of [
      '',
      old.slice(0, -9),
      '\0'.repeat(old.length),
      '{}',
      `{"${field}":1,"format":"1"}`,
      old,
    ]) {
      writeFileSync(path, bad);
      t.match(await recover(dataDir), [/was restored from its copy/]);
      t.same([JSON.parse(read(path))[field], read(`${path}.damaged`)], ['new', bad]);
    }
    utimesSync(`${path}.damaged`, 0, 0);
    t.same(await recover(dataDir), [], 'the report ends');
  });
}

t.test('a copy replaces neither the file of an earlier agent, nor a deleted one', async (t) => {
  const dataDir = t.testdir();
  const path = dataFile(dataDir, 'task');
  await writeMirrored(path, { id: 'before the downgrade' });
  writeFileSync(path, '{"id":"after"}');
  t.same([await recover(dataDir), read(`${path}.copy`)], [[], '{"id":"after"}']);
  rmSync(path);
  await recover(dataDir);
  t.same(
    readdirSync(dataDir).filter((name) => name.startsWith('task')),
    [],
  );
});

t.test('the state of a later version is not taken for damage', async (t) => {
  const dataDir = t.testdir({ converge: { 'state.json': '{"format":2}' } });
  await recover(dataDir);
  t.notOk(isLost(dataFile(dataDir, 'state')));
});

t.test('lost records neither repeat a maintenance task, nor bring a removed node back', async (t) => {
  const dataDir = t.testdir({ 'task.json': '', 'removed.json': '' });
  t.match(await recover(dataDir), [/had no usable copy/, /had no usable copy/]);
  await t.rejects(new TaskRecords(dataDir, () => true).open('reboot', false), /can't continue/);
  t.ok(await isRemovedWithToken(dataDir, 'its old token'));
});
