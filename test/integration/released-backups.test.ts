import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startHostlessAgent } from '@shoal/agent/testing/hostless-agent';
import { programFile } from '@shoal/common/testing/program';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { checkContents, checkSpecApplies } from './released-contents.js';
import { extracted, moveToOwnNetwork, opened, type Release, releases, resumeAgent } from './released-data.js';

// `shoal restore` restores the backup of each release on a new host. The release ran on its saved store, enrolled
// node-4, and ran `shoal backup`. Then it stored the secret `later` and revision 4, which only node-4's checkpoint has.

const [first, ...others] = releases;

/** Runs `shoal restore ARGS` in the folder, and returns the new data directory. */
async function restored(release: Release, folder: string, ...args: string[]): Promise<string> {
  const dataDir = join(folder, 'restored');
  await writeFile(join(folder, 'new.yaml'), JSON.stringify({ cluster: { name: release.cluster }, dataDir }));
  const command = [programFile(), 'restore', ...args, '--config', 'new.yaml', '--yes'];
  await promisify(execFile)(process.execPath, command, { cwd: folder, env: { HOME: folder, USER: 'ann' } });
  await moveToOwnNetwork(dataDir);
  return dataDir;
}

t.test(`${first.commit}: its backup, a copy of the data directory, is restored`, async (t) => {
  const dataDir = await restored(first, await extracted(t, first, 'controller.tar.gz'), 'controller');
  await checkSpecApplies(t, await checkContents(t, first, await opened(t, first, dataDir)));
});

for (const release of others) {
  t.test(`${release.commit}: its backup is restored, and its checkpoint is adopted`, async (t) => {
    const folder = await extracted(t, release, 'backup.tar.gz');
    const dataDir = await restored(release, folder, 'backup.age', '--key', 'backup.key');
    // TLS uses the real clock.
    const controller = await opened(t, release, dataDir, Date.now);
    const client = await checkContents(t, release, controller);
    const { get, post } = client;

    await resumeAgent(t, controller, folder, 4, startHostlessAgent);
    await until('the checkpoint', async () => JSON.stringify(await get('/recovery')).includes('fourth'), {
      timeoutMs: 60_000,
      intervalMs: 200,
    });
    t.notMatch(await post('/recovery/adopt', {}), { error: Object });
    t.match(await get('/revision?number=4'), { reason: 'fourth', spec: '# after the backup' });
    const { secrets } = await get<{ secrets: { name: string }[] }>('/secrets');
    t.ok(secrets.some(({ name }) => name === 'later'));
    await checkSpecApplies(t, client);
  });
}
