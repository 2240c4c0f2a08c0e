import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { VersionsView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import type { Page } from 'playwright-core';
import t, { type Test } from 'tap';
import { launchBrowser, openPage } from '../../../browser/browser.js';
import { checkLooks } from '../../../browser/looks.js';
import { button } from '../../../browser/story.js';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { createAdministrator } from '../../cluster/first-run.js';
import { procedure } from '../../cluster/procedure.js';
import { buildsMount, makeBuilds, nextVersion } from '../../cluster/upgrade-builds.js';

// Root trusts a key once. From then on, packages come from a browser or from another computer.

const slow = { timeout: 400_000 };
const commands = procedure('Sign the packages', { '0.5.0': nextVersion }, 'guides/signed-packages.md');
const index = '/var/lib/shoal/packages/index.json';

/** Skips the controller's own checks: its user sends a package straight to root's helper. Returns the answer. */
async function sendToHelper({ controller }: Cluster, signatureFile: string): Promise<string> {
  const file = '/root/signed/shoal-agent_*.deb';
  const bytes = Number((await controller.exec(`stat -c %s ${file}`)).stdout);
  const signature = (await controller.exec(`cat ${signatureFile}`)).stdout;
  const list = JSON.stringify([{ name: 'agent.deb', bytes, signature }]);
  const send = `cat - ${file} | runuser -u shoal -- socat -t 120 - UNIX-CONNECT:/run/shoal-upgrade.socket`;
  return (await controller.exec(send, { input: `stage ${list.length}\n${list}` })).stdout;
}

async function trustKey(t: Test, cluster: Cluster): Promise<void> {
  const { controller } = cluster;
  await controller.install('socat');
  await controller.exec(`set -e; mkdir /root/signed; cd /root/signed; cp ${buildsMount}/good/*.deb .
    shoal upgrade key create ../other.pem
    shoal upgrade sign shoal-agent_*.deb --key ../other.pem; mv *.sig ../other.sig`);
  t.match(await sendToHelper(cluster, '/root/other.sig'), 'trusts no signing key');
  await controller.exec(`set -e; cd /root/signed\n${commands('key create')}${commands('trust')}`, {
    timeoutMs: 240_000,
  });
  t.match(await sendToHelper(cluster, '/root/other.sig'), 'no valid signature');
  t.match(await sendToHelper(cluster, '/root/signed/shoal_*.sig'), 'signature of another package');
  const writable = 'find /etc/shoal /var/lib/shoal/packages -writable';
  t.equal((await controller.exec(`cd /; runuser -u shoal -- ${writable}`)).stdout, '');
}

async function uploadByCommand(t: Test, { controller }: Cluster): Promise<void> {
  const { stdout, stderr } = await controller.exec(
    'cp /root/signed/shoal-agent_* /tmp && cd /tmp && runuser -u shoal -- shoal upgrade add shoal-agent_*',
  );
  t.match(stderr, /^Uploading shoal-agent_.*\nStaged/);
  t.equal(stdout, (await controller.exec('cd /tmp && sha256sum shoal-agent_*.deb')).stdout);
}

async function upgradeByClicking(t: Test, page: Page, cluster: Cluster, directory: string): Promise<void> {
  const { controller } = cluster;
  const names = readdirSync(directory).filter((name) => name.endsWith('.deb'));
  for (const name of names)
    writeFileSync(join(directory, `${name}.sig`), await controller.read(`/root/signed/${name}.sig`));
  const upload = async (files: readonly string[]): Promise<void> => {
    await page
      .getByLabel('Packages and signatures')
      .setInputFiles(files.map((name) => join(directory, name)));
    await button(page, /^Upload$/).click();
  };
  await button(page, 'Upload packages…').click();
  await upload(names);
  await page.getByText('.deb.sig is missing').waitFor();

  const before = await controller.read(index);
  const original = join(directory, names[0] ?? '');
  writeFileSync(join(directory, '<b>.deb'), readFileSync(original).fill(0, 5000, 5010));
  writeFileSync(join(directory, '<b>.deb.sig'), readFileSync(`${original}.sig`));
  await upload(['<b>.deb', '<b>.deb.sig']);
  await page.getByText('<b>.deb was changed after it was signed').waitFor(slow);
  t.equal(await controller.read(index), before);
  await checkLooks(t, page, 'upgrade-upload-refused');

  const began = performance.now();
  await upload(names.flatMap((name) => [name, `${name}.sig`]));
  await button(page, 'Start upgrade').click(slow);
  t.comment(
    `three packages were uploaded and verified in ${((performance.now() - began) / 1000).toFixed(1)} s`,
  );
  await page
    .getByText(/upgrade .* succeeded/i)
    .first()
    .waitFor(slow);
  t.match(await cluster.ask<VersionsView>('upgrade', 'show'), {
    controller: nextVersion,
    agents: { [nextVersion]: 1 },
  });
  await checkLooks(t, page, 'upgrade-uploaded');
  t.equal((await controller.exec('ls /var/lib/shoal/controller/uploads')).stdout, '');
  t.match((await cluster.shoal(['audit', '--json'])).stdout, /upgrade\.add/);
}

t.test('signed packages are uploaded, and upgrade the cluster', { skip: needs('chromium') }, async (t) => {
  const builds = await makeBuilds({});
  t.teardown(() => rmSync(builds, { recursive: true, force: true }));
  const cluster = await createCluster({ nodes: ['web'], binds: { [buildsMount]: builds } });
  t.teardown(() => cluster.destroy());
  const { page } = await openPage(await launchBrowser(t));
  await createAdministrator(t, page, cluster.controller);
  await page.waitForURL((url) => !url.href.includes('first-run'));
  await page.goto(new URL('/maintenance', page.url()).href);
  await page.getByText('shoal upgrade key trust').waitFor();
  t.equal(await button(page, 'Upload packages…').count(), 0);
  await checkLooks(t, page, 'upgrade-without-key');
  await trustKey(t, cluster);
  await uploadByCommand(t, cluster);
  await upgradeByClicking(t, page, cluster, join(builds, 'good'));
});
