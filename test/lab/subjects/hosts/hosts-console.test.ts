import { needs } from '@shoal/common/testing/needs';
import type { Page } from 'playwright-core';
import { type Test, t } from 'tap';
import { launchBrowser, openPage } from '../../../browser/browser.js';
import { checkLooks } from '../../../browser/looks.js';
import { button, row, section } from '../../../browser/story.js';
import { region } from '../../../browser/visit.js';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { createAdministrator } from '../../cluster/first-run.js';
import type { Host } from '../../machine/host.js';
import { createOperator, enableSsh, fingerprintOf } from '../../machine/ssh.js';

// Hosts are added from a browser.

const names = Array.from({ length: Number(process.env['SHOAL_LAB_NODES'] ?? 10) }, (_, n) => `web-${n + 1}`);
const sudoPassword = 'nine sprats, one "net"';
const spec = `cluster: shoal
services:
  web: { blueprint: nginx, nodes: all, params: { port: 8080, body: hello } }
`;
const slow = { timeout: 600_000 };

/** From the empty cluster to the check's result. The controller has no SSH client at first. */
async function check(page: Page, controller: Host, hosts: readonly Host[]): Promise<void> {
  await section(page, 'Add hosts').click();
  await button(page, 'Import a list…').click();
  const lines = hosts.map(({ name, address }) => `${name};${address};ops`);
  await page.getByLabel('Paste a list').fill(['name;address;user', ...lines].join('\n'));
  await button(page, /^Import$/).click();
  await button(page, 'Continue').click();
  await page.getByText('Install the package openssh-client').waitFor();
  await createOperator(controller);
  await button(page, 'Continue').click();
  const command = await region(page, 'Command that allows the key').textContent();
  for (const host of hosts) {
    await host.exec(['runuser', '-l', 'ops', '-c', command ?? '']);
    await page.getByRole('checkbox', { name: `${host.name} ${await fingerprintOf(host)}` }).check();
  }
  await button(page, 'Confirm and check').click();
  await row(page, 'web-1').getByText('asks for a password').waitFor(slow);
  await page.getByLabel('Password for sudo').fill(sudoPassword);
  await button(page, 'Check again').click();
  await row(page, 'web-1')
    .getByText(/Problem:.*8080.*socat/)
    .waitFor(slow);
}

async function addHosts(t: Test, page: Page, cluster: Cluster): Promise<void> {
  const { lab, controller } = cluster;
  const hosts = names.map((name) => lab.host(name));
  const [bad, good] = [lab.host('web-1'), hosts.slice(1)];
  const keysOf = (host: Host) => host.read('/home/ops/.ssh/authorized_keys');
  await Promise.all([enableSsh(good), enableSsh([bad], { sudoPassword })]);
  await bad.install('socat');
  await bad.exec('systemd-run socat TCP-LISTEN:8080,fork /dev/null');
  await cluster.apply(spec, 'before any host');
  await createAdministrator(t, page, controller);
  await check(page, controller, hosts);

  await button(page, `Install on ${good.length} hosts`).click();
  const began = performance.now();
  const showsOutput = async (hasText: string) => {
    await page.getByLabel('Show the output of').selectOption('web-2');
    await region(page, 'Steps on web-2').filter({ hasText }).waitFor(slow);
  };
  await showsOutput('Unpacking');
  await controller.exec('systemctl restart shoal-controller');
  await lab.waitFor(async () => (await cluster.shoal(['node', 'ls'])).code === 0, {
    what: 'the controller',
    timeoutMs: 120_000,
  });
  await page.reload();
  await showsOutput('checksums verified');
  const status = await page.getByText('Waiting for you').textContent(slow);
  t.comment(
    `${good.length} hosts served after ${Math.round((performance.now() - began) / 1000)} s, with a restart of the controller`,
  );
  t.match(status, `${good.length} of ${hosts.length} hosts added`);
  await showsOutput('serves web');
  for (const host of good) {
    t.equal((await lab.fetch(`http://${host.address}:8080/`)).status, 200, `${host.name} serves`);
    t.equal(await keysOf(host), '', `${host.name} has no key`);
  }
  await checkLooks(t, page, 'addition-installed');

  t.match(await keysOf(bad), /^restrict,expiry-time=/);
  await button(page, 'Cancel the rest…').click();
  await button(page, 'Stop and delete the key').click();
  await page.getByText('The key was deleted on the controller and on all hosts').waitFor();
  t.equal(await keysOf(bad), '');
  t.equal(
    (await bad.exec('find /etc /opt /var/lib /var/cache -maxdepth 1 -name shoal')).stdout,
    '',
    'web-1 is untouched',
  );
  const secrets = ['-e', 'OPENSSH PRIVATE KEY', '-e', 'nine sprats'];
  const found = await controller.exec(['grep', '-rl', ...secrets, '/var/lib/shoal', '/var/log', '/tmp'], {
    check: false,
  });
  t.same([found.code, found.stdout], [1, ''], 'no file on the controller has the key or the password');
  t.match((await cluster.shoal(['audit', '--json'])).stdout, /addition\.end/);
}

t.test(
  'hosts are added from the console, except one that fails its check',
  { skip: needs('chromium') },
  async (t) => {
    const cluster = await createCluster({ nodes: [], spares: names });
    t.teardown(() => cluster.destroy());
    const { page, problems } = await openPage(await launchBrowser(t));
    await addHosts(t, page, cluster).catch((error: Error) => t.error(error));
    // The tunnel accepts connections while the controller restarts.
    t.same(
      problems.filter((problem) => !problem.includes('net::ERR_')),
      [],
    );
    if (!t.passing()) t.comment(`${await page.locator('body').textContent()}\n${await cluster.journals()}`);
  },
);
