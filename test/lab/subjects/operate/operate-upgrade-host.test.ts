import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import t, { type Test } from 'tap';
import { installShoal, packagesDirectory, packagesMount } from '../../cluster/shoal.js';
import { buildsMount, makeBuilds, nextVersion } from '../../cluster/upgrade-builds.js';
import { createLab, type Host, type Lab } from '../../machine/lab.js';

// The upgrade script on one host with a controller and an agent, while things go wrong around it.

let builds: string;
let lab: Lab;
let host: Host;
let healthy: string;

/** A package whose installation waits for as long as /run/hold exists. */
const hold = 'set -e\ntouch /run/held; while [ -e /run/hold ]; do sleep 0.2; done';
const wait = (what: string, command: string): Promise<unknown> =>
  lab.waitFor(async () => (await host.exec(command, { check: false })).code === 0, {
    what,
    timeoutMs: 240_000,
    intervalMs: 500,
  });
const reaches = (id: string, phase: string) =>
  wait(phase, `grep -Eq '^${id} (${phase}) ' /run/shoal-upgrade.state`);

/** A controller that migrates its store, and then ends. */
const migrateAndCrash = (text: string): string =>
  text
    .replace(/(thisProgram=\{version,chain:)(\w+)/, '$1[...$2,[99,async()=>{}]]')
    .replace('"controller started"', 'process.exit(1)');

/** Everything that a rollback must restore. */
async function condition(): Promise<string> {
  await wait('both programs to answer', 'shoal status && shoal status --local');
  const packages = `dpkg-query -W -f '\${Package} \${Version} \${Status}\n' 'shoal*'`;
  const files =
    'md5sum /usr/lib/shoal/*.cjs /etc/shoal/*.yaml; stat -c "%n %U:%G %a" /etc/shoal/*.yaml /var/lib/shoal';
  return (await host.exec(`${packages}; ${files}; ls /usr/lib/shoal`)).stdout;
}

async function install(build: string, seconds: number): Promise<string> {
  const id = randomBytes(8).toString('hex');
  await host.exec(
    `systemd-run -p SyslogIdentifier=shoal-upgrade sh /usr/lib/shoal/upgrade.sh install ${id} ${nextVersion} ${seconds} ${buildsMount}/${build}`,
  );
  return id;
}

async function endsUnchanged(t: Test, id: string, state: RegExp): Promise<void> {
  await reaches(id, 'refused|rolled-back|upgraded');
  t.match(await host.read('/run/shoal-upgrade.state'), state);
  await wait('the timer to be removed', '! test -e /etc/systemd/system/shoal-upgrade-recover.timer');
  t.equal(await condition(), healthy);
}

/** Sends a request as the controller's user. */
const request = (input: string) =>
  host.exec('runuser -u shoal -- socat -u - UNIX-CONNECT:/run/shoal-upgrade.socket', { input });

t.before(async () => {
  builds = await makeBuilds({
    slow: { name: 'shoal-agent', file: 'DEBIAN/preinst', edit: (text) => text.replace('set -e', hold) },
    crashing: { name: 'shoal-controller', file: 'usr/lib/shoal/controller.cjs', edit: migrateAndCrash },
    dependent: {
      name: 'shoal-agent',
      file: 'DEBIAN/control',
      edit: (text) => text.replace('Depends: ', '$&socat, '),
    },
  });
  lab = await createLab({
    hosts: ['both'],
    binds: { [packagesMount]: packagesDirectory(), [buildsMount]: builds },
  });
  host = lab.host('both');
  await installShoal(host, 'shoal', 'shoal-agent', 'shoal-controller');
  await host.install('socat');
  await wait('the controller', 'shoal status');
  const token = (await host.exec('shoal token create')).stdout.trim();
  const config = { cluster: { controller: 'both:9898', token }, gossip: { listen: `${host.address}:9895` } };
  await host.write('/etc/shoal/agent.yaml', JSON.stringify(config), 0o600);
  await host.exec('systemctl enable --now shoal-agent');
  healthy = await condition();
});

t.afterEach(async (t) => {
  if (!t.passing()) t.comment((await host.exec('journalctl -t shoal-upgrade -t shoal -n 80 -o cat')).stdout);
});

t.teardown(async () => {
  await lab?.destroy();
  rmSync(builds, { recursive: true, force: true });
});

t.test('installing only a newer shoal keeps shoal-agent', async (t) => {
  const { stdout } = await host.exec(`apt-get --simulate install ${buildsMount}/good/shoal_*.deb`);
  t.match(stdout, '1 upgraded, 0 newly installed, 0 to remove');
});

t.test("the controller's user can only ask for a newer version that root has staged", async (t) => {
  const [unstaged, older] = ['1'.repeat(16), '2'.repeat(16)];
  await request(`install ${unstaged} ${nextVersion} 60 ${buildsMount}/good`);
  await wait(
    'a request with a directory to be refused',
    'journalctl -t shoal-upgrade | grep "refused: expected"',
  );
  await request(`install ${unstaged} ${nextVersion} 60`);
  await endsUnchanged(t, unstaged, /refused .*deb is missing/);
  await request(`install ${older} 0.0.1 60`);
  await endsUnchanged(t, older, /refused .* is newer than 0.0.1/);
});

t.test('without enough disk space, nothing is installed', async (t) => {
  await host.exec('mount -t tmpfs -o size=20M,mode=755 none /var/lib/shoal/upgrade');
  await endsUnchanged(t, await install('good', 60), /refused .* not enough disk space: .* MiB free/);
  await host.exec('umount /var/lib/shoal/upgrade');
});

t.test('a disk that fills up during the installation is rolled back with the reserved space', async (t) => {
  await host.exec(`set -e; touch /run/hold; mount -t tmpfs -o size=1000M,mode=755 none /mnt
    cp -a /usr/lib/shoal/. /mnt; mount --bind /mnt /usr/lib/shoal`);
  const id = await install('slow', 60);
  await wait('dpkg to be halfway', 'rm /run/held');
  await host.exec('cat /dev/zero > /usr/lib/shoal/.filler; rm /run/hold');
  await endsUnchanged(t, id, /rolled-back .* apt failed: .*No space left on device/);
  await host.exec('rm /usr/lib/shoal/.filler; umount --lazy /usr/lib/shoal /mnt');
});

t.test(
  "after waiting for apt's lock, and a power cut during the installation, the timer rolls back",
  async (t) => {
    const hook = 'DPkg::Pre-Invoke::=touch /run/locked; while [ -e /run/locked ]; do sleep 0.2; done';
    await host.exec(['systemd-run', 'apt-get', '-y', '-o', hook, 'remove', 'socat']);
    await wait('apt to be locked', 'test -e /run/locked && touch /run/hold');
    const id = await install('slow', 5);
    await reaches(id, 'installing');
    await host.exec('sleep 3; rm /run/locked');
    await wait('dpkg to be halfway', 'rm /run/held');
    await host.powerCut();
    await host.boot();
    await endsUnchanged(t, id, /rolled-back .* the installation was interrupted/);
  },
);

const upgrade = (build: string, flags: string) =>
  host.exec(`shoal upgrade --yes ${flags} ${buildsMount}/${build}/*.deb`, {
    check: false,
    timeoutMs: 400_000,
  });

t.test("a controller that doesn't start is rolled back, with the store that it has migrated", async (t) => {
  const { code, stderr } = await upgrade('crashing', '--timeout 20s');
  t.equal(code, 7, stderr);
  t.match(stderr, /the new controller didn't start.* The host returned to version/);
  t.equal(await condition(), healthy);
  t.match((await host.exec('shoal status')).stdout, `The upgrade to version ${nextVersion} failed`);
  t.ok((await host.exec('ls /var/lib/shoal/controller/replaced')).stdout, 'the migrated store is kept');
});

t.test(
  'after all those rollbacks, both programs are upgraded together and keep their settings',
  async (t) => {
    const config = await host.read('/etc/shoal/agent.yaml');
    // The new version needs a package that the host's empty lists don't have.
    await host.exec('dpkg --purge socat && rm -r /var/lib/apt/lists/*');
    const { code, stdout, stderr } = await upgrade('dependent', '--json');
    t.equal(code, 0, stderr);
    t.match(JSON.parse(stdout), { controller: nextVersion, agents: { [nextVersion]: 1 }, available: null });
    t.equal(await host.read('/etc/shoal/agent.yaml'), config);
    await host.exec('apt-get -qy purge shoal shoal-agent shoal-controller', { timeoutMs: 240_000 });
    t.equal(
      (await host.exec('find /run /usr/lib /var/lib -maxdepth 1 -name "shoal*"')).stdout,
      '',
      'a purge leaves nothing',
    );
  },
);
