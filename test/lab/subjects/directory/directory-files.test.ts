import t from 'tap';
import { type FolderStatus, filesSubject, uploads } from './directory-files-subject.js';
import { DirectoryLab, described } from './directory-lab.js';

// The blueprint files with bad input. For a measurement, raise SHOAL_LAB_FILE_MB and SHOAL_LAB_FILES.

t.setTimeout(3_000_000);
const megabytes = Number(process.env['SHOAL_LAB_FILE_MB'] ?? 50);
const manyFiles = Number(process.env['SHOAL_LAB_FILES'] ?? 500);
const nodes = ['n1', 'n2'];
const directory = await DirectoryLab.start(nodes);
const { cluster } = directory;
const { lab } = cluster;
const files = filesSubject(directory);
t.teardown(async () => {
  if (!t.passing()) console.error(await directory.journals('files-*'));
  await cluster.destroy();
});

/** Runs a script in the shared folder, and returns all that it prints. */
async function on(node: string, script: string, check = true): Promise<string> {
  const { stdout, stderr } = await lab
    .host(node)
    .exec(`cd ${uploads} && ${script}`, { check, timeoutMs: 600_000 });
  return (stdout + stderr).trim();
}
const settled = (): Promise<void> => files.settled(nodes);
const apply = (changes: Parameters<typeof files.spec>[1], check = true): Promise<string> =>
  directory.apply([files.spec(nodes, changes)], check);
const healthOf = async (node: string): Promise<string> => {
  const { status, body } = await lab.fetch(`http://${lab.host(node).address}:8384/health`);
  return `${status} ${body.trim()}`;
};
const health = (node: string, pattern: RegExp): Promise<boolean> =>
  lab.waitFor(
    async () => {
      const found = await healthOf(node);
      if (!pattern.test(found)) throw new Error(found);
      return true;
    },
    { what: `${node} to report ${pattern}`, timeoutMs: 90_000, intervalMs: 500 },
  );

t.test('a file reaches the other node with the right owner, whatever its name', { bail: true }, async (t) => {
  await lab.host('n2').exec(`mkdir ${uploads} && mount -t tmpfs -o size=100m disk ${uploads}`);
  await apply({});
  await on(
    'n1',
    `mkdir -p a/b && for name in 'a/b/ü ß' -rf 'x:*?\\' Case case .hidden "$(printf 'new\\nline')"; do echo one > "./$name"; done`,
  );
  await on('n1', 'echo secret > old.key && chmod 600 old.key && touch -d 2001-01-01 old.key');
  await settled();
  t.equal(
    await on('n2', "stat -c '%U:%G %a' a/b 'a/b/ü ß' old.key"),
    'www-data:www-data 755\nwww-data:www-data 644\nwww-data:www-data 600',
  );
  const sockets = await on('n1', 'ss -Htuanp | grep syncthing');
  t.same(
    sockets.split('\n').filter((line) => !/^tcp .*:22000 /.test(line)),
    [],
    'Syncthing only has its own port',
  );

  // Syncthing 1.29 ignores events for such names, but scans a new directory.
  await on('n1', `mkdir odd && touch "$(printf 'odd/latin\\351')"`);
  await health('n1', /^200 .*can't be replicated/);
  t.match(await on('n1', 'files-folders problems', false), /latin.*UTF8/);
  await on('n1', 'rm -r odd');
});

t.test('a versioned folder is switched, restored and repaired', async (t) => {
  const page = (node: string): Promise<string> => on(node, 'cat /srv/pages/index.html');
  const second = 'files: { index.html: "{{ second }}" }';
  await apply({ pages: second });
  t.equal(await page('n2'), '{{ second }}');
  await cluster.shoal(['revision', 'restore', '1', '--reason', 'test'], { timeoutMs: 120_000 });
  t.equal(await page('n2'), 'first');

  await on('n2', 'echo edited > /srv/pages/index.html');
  await health('n2', /^200 .*folder pages differs from the spec/);
  t.match(await on('n2', 'files-folders problems', false), /index.html +changed by hand/);
  await on('n2', 'files-folders repair pages');
  t.equal(await page('n2'), 'first');
});

t.test('deletions and overwrites can be undone on the node that made them', async (t) => {
  await on('n1', 'echo two > case');
  await settled();
  await on('n1', 'rm -r ./*');
  await health('n1', /^503 .*was emptied/);
  await on('n1', 'files-folders confirm-deletions uploads --yes');
  await settled();
  t.match(await on('n1', 'files-folders undelete uploads .'), /Restored \d+ files/);
  await settled();
  t.equal(
    await on('n1', "cat case 'a/b/ü ß' new*line; stat -c '%U %a' old.key"),
    'two\none\none\nwww-data 600',
  );
  const versions = await files.table<{ version: string }>('n1', 'deleted', 'uploads', 'case');
  await on(
    'n1',
    `files-folders undelete uploads case --version ${versions.map(({ version }) => version).sort()[0]}`,
  );
  await settled();
  t.equal(await on('n1', 'cat case'), 'one');
});

t.test('a node that was away, with a wrong clock, causes a conflict and revives nothing', async (t) => {
  await on('n2', 'systemctl stop files-folders');
  await on('n1', "rm Case && echo first > case && touch -d '-30 days' case");
  await on('n2', "echo second > case && touch -d '+5 minutes' case");
  const dropIn = '/run/systemd/system/files-folders-monitor.service.d';
  const library = await on('n2', 'ls /usr/lib/*/faketime/libfaketimeMT.so.1');
  await lab
    .host('n2')
    .write(
      `${dropIn}/clock.conf`,
      `[Service]\nEnvironment=LD_PRELOAD=${library} FAKETIME=+5m FAKETIME_DONT_FAKE_MONOTONIC=1\n`,
    );
  await on('n2', 'systemctl daemon-reload && systemctl start files-folders');
  await health('n1', /^200 .*the clock of n2 differs.*uploads has conflicts/);
  await settled();
  t.equal(await on('n2', 'cat case; test ! -e Case'), 'second');
  const [conflict] = await files.table<{ file: string; copy: string }>('n2', 'conflicts');
  t.equal(conflict?.file, 'case');
  await on('n2', `files-folders resolve uploads ${conflict?.copy} --keep copy`);
  await settled();
  t.equal(await on('n1', 'cat case*'), 'first');
  await on('n2', `rm -r ${dropIn} && systemctl daemon-reload && systemctl restart files-folders-monitor`);
});

t.test('a full disk is reported, and the node catches up later', async (t) => {
  await on('n2', 'mount -o remount,size=15m .');
  await on('n1', 'head -c 20M /dev/urandom > large');
  await health('n2', /^503 .*too full/);
  t.match(await healthOf('n1'), /^200/);
  await on('n2', 'mount -o remount,size=100m .');
  await settled();
  await on('n1', 'rm large');
});

t.test('an unmounted folder deletes nothing, and can be filled again', async (t) => {
  const before = await on('n1', 'ls -R');
  await lab.host('n2').exec(['umount', uploads]);
  await health('n2', /^503 .*unmounted/);
  await on('n2', 'touch stale');
  t.match(
    await on('n2', 'files-folders rejoin uploads', false),
    'has files, and the folder already exists on n1',
  );
  await on('n2', 'rm stale && files-folders rejoin uploads');
  await settled();
  t.equal(await on('n2', 'ls -R'), before);
});

t.test('ignore patterns make a node unhealthy until they are deleted', async () => {
  await on('n1', 'echo ignored > .stignore && systemctl restart files-folders && touch ignored');
  await health('n1', /^503 .*stignore/);
  await on('n1', 'rm .stignore');
  await settled();
  await health('n1', /^200/);
});

t.test('a backup is restored on all nodes', async (t) => {
  const before = await on('n1', 'ls -R; cat case');
  const backup = await on('n1', 'files-folders backup');
  await on('n1', 'rm -r a && echo later > case && touch later');
  await settled();
  t.match(await on('n2', `files-folders restore ${backup}`, false), '4 to write, 1 to delete');
  await on('n2', `files-folders restore ${backup} --yes`);
  await settled();
  t.equal(await on('n1', 'ls -R; cat case'), before);
  t.match(await on('n2', 'files-folders backups'), backup);
});

t.test('restarts lose no writes', async (t) => {
  const operations = await files.loadDuring(async () => {
    for (const node of nodes) await on(node, 'systemctl restart files-folders');
  }, nodes);
  t.comment(`restarts: ${described(operations)}`);
  t.match(operations, { failed: 0, lost: 0 });
});

const loads = [
  {
    what: `a file of ${megabytes} MB`,
    count: 1,
    script: `openssl enc -aes-128-ctr -K 0 -iv 0 < /dev/zero 2> /dev/null | head -c ${megabytes}MB > ../load/large`,
  },
  {
    what: `${manyFiles} files`,
    count: manyFiles,
    script: `python3 -c 'import os
for n in range(${manyFiles}): os.makedirs(f"../load/{n // 1000}", exist_ok=True); open(f"../load/{n // 1000}/{n}", "w").write(str(n))'`,
  },
];
for (const { what, count, script } of loads) {
  t.test(`both nodes stay healthy while they copy ${what}`, async (t) => {
    const statusOf = async (node: string) => (await files.table<FolderStatus>(node, 'status'))[0];
    for (const node of nodes) await health(node, /^200/);
    const expected =
      Number(await on('n1', "find . -path './.st*' -prune -o -type f -printf x | wc -c")) + count;
    await on('n1', `mkdir ../load && ${script} && mv ../load load-${count}`);
    const [begun, seen] = [performance.now(), new Set<string>()];
    await lab.waitFor(
      async () => {
        for (const node of nodes) seen.add(await healthOf(node));
        const status = await statusOf('n2');
        return status?.state === 'up to date' && status.files === expected;
      },
      { what, timeoutMs: 1_200_000, intervalMs: 2000 },
    );
    const peak =
      'for unit in files-folders files-folders-monitor; do grep VmHWM /proc/$(systemctl show -P MainPID $unit)/status; done';
    const memory = (await Promise.all(nodes.map((node) => on(node, peak)))).join(' ').match(/\d+ kB/g);
    t.comment(
      `${what}: ${((performance.now() - begun) / 1000).toFixed(0)} s; peak memory of Syncthing and monitor on each node: ${memory?.join(', ')}`,
    );
    t.same(
      [...seen].filter((answer) => !answer.startsWith('200')),
      [],
    );
  });
}

t.test('a node delivers its writes before it is removed', async (t) => {
  await on('n1', 'touch last');
  await directory.apply([files.spec(['n2'])]);
  t.equal(await on('n2', 'ls last'), 'last');
  await health('n2', /^200/);
  t.same(await files.table('n2', 'peers'), []);
});

t.test('a removed node that was emptied deletes nothing when it returns', async (t) => {
  const before = await on('n2', 'ls -R');
  t.match(await apply({}, false), 'has files, and the folder already exists on n2');
  await on('n1', 'rm -r ./* .hidden');
  await apply({});
  await settled();
  t.equal(await on('n1', 'ls -R'), before);
});
