import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';

const root = join(import.meta.dirname, '../../..');
const skip = needs('packaged-node', 'dpkg', 'binutils', 'lintian');
const run = (program: string, ...args: string[]) =>
  execFileSync(program, args, { encoding: 'utf8', stdio: 'pipe' });

t.test('one command builds packages and a license of their own', { skip, timeout: 1_200_000 }, async (t) => {
  const directory = t.testdir();
  const [out, tree] = [join(directory, 'out'), join(directory, 'tree')];
  const env = { ...process.env, XDG_CONFIG_HOME: join(directory, 'config'), SHOAL_LICENSE_KEYS: '' };
  const build = (more = {}) =>
    spawnSync(
      process.execPath,
      [
        join(root, 'scripts/package.mjs'),
        '--own-license',
        '--no-build',
        '--no-rpm',
        '--if-stale',
        '--out',
        out,
      ],
      { encoding: 'utf8', env: { ...env, ...more } },
    );
  t.match(build(), { status: 0, stdout: /shoal license install shoal\.license/ });
  const debs = readdirSync(out).flatMap((name) => (name.endsWith('.deb') ? join(out, name) : []));
  t.equal(debs.length, 3);
  for (const deb of debs) run('dpkg-deb', '--extract', deb, tree);
  const library = join(tree, 'usr/lib/shoal');
  const node = join(library, 'node');

  await t.test('the packaged command accepts the license, also after the next build', async (t) => {
    const verify = () =>
      run(node, join(library, 'shoal.cjs'), 'license', 'verify', join(out, 'shoal.license'));
    t.match(verify(), /enterprise/);
    t.equal(statSync(join(directory, 'config/shoal/vendor/license-key.pem')).mode & 0o777, 0o600);
    // The key alone is enough, as after restoring it from a backup.
    rmSync(join(directory, 'config/shoal/vendor/trusted-license-keys.json'));
    t.match(build(), { status: 0 });
    t.match(verify(), /enterprise/);
    t.match(build({ SHOAL_LICENSE_KEYS: 'keys.json' }), { status: 1, stderr: /either --own-license or/ });
  });

  await t.test("the controller's compiled module loads", async (t) => {
    const script = `const db = require('${library}/node_modules/lmdb').open('${directory}/db'); db.putSync('a', 'b'); db.get('a')`;
    t.equal(run(node, '-p', script), 'b\n');
  });

  await t.test('man shows the commands with their flags and examples', async (t) => {
    const man = (page: string) => {
      const args = ['--warnings', '--manpath', join(tree, 'usr/share/man'), page];
      const { stdout, stderr } = spawnSync('man', args, {
        encoding: 'utf8',
        env: { ...process.env, MANWIDTH: '120' },
      });
      t.equal(stderr, '', `${page} has no warnings`);
      return stdout;
    };
    t.match(man('shoal'), /--json.*Exit codes.*shoal-apply\(1\)/s);
    t.match(
      man('shoal-host'),
      /shoal host add.*--sudo-password-file <file>.*shoal host add --file hosts\.csv/s,
    );
  });

  await t.test('each package lists what it contains', async (t) => {
    const listed = (name: string): string[] =>
      JSON.parse(readFileSync(join(tree, 'usr/share/doc', name, 'sbom.cdx.json'), 'utf8')).components.map(
        ({ purl }: { purl: string }) => purl,
      );
    t.ok(listed('shoal').includes(`pkg:generic/node@${run(node, '-p', 'process.versions.node').trim()}`));
    t.match(listed('shoal-agent').join(), /pkg:npm\/%40grpc\/grpc-js@\d/);
    t.notMatch(listed('shoal-agent').join(), /lmdb|preact|typescript/);
    const lmdb = JSON.parse(readFileSync(join(library, 'node_modules/lmdb/package.json'), 'utf8'));
    t.ok(listed('shoal-controller').includes(`pkg:npm/lmdb@${lmdb.version}`));
    t.match(listed('shoal-controller').join(), /pkg:npm\/preact@\d/, "also the console's libraries");
  });

  await t.test('lintian finds no error', async (t) => {
    const { status, stdout } = spawnSync('lintian', ['--fail-on', 'error', ...debs], { encoding: 'utf8' });
    t.same(
      stdout.split('\n').filter((line) => /^E:|manual-page|groff/.test(line)),
      [],
    );
    t.equal(status, 0);
  });
});
