import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { readSources, withDownloaded } from './apt-download.js';
import { buildDeb } from './debs.test.support.js';

const skip = needs('apt', 'gpg', 'dpkg-dev');
const mirror = mkdtempSync(join(tmpdir(), 'shoal-mirror-'));
t.teardown(() => rmSync(mirror, { recursive: true }));

const sign = `set -e
  dpkg-scanpackages -m . > Packages
  printf 'Date: %s\\nSHA256:\\n %s %s Packages\\n' "$(date -Ru)" $(sha256sum Packages | cut -c-64) $(wc -c < Packages) > Release
  export GNUPGHOME=$PWD/keys; mkdir -m 700 keys; trap 'gpgconf --kill gpg-agent' EXIT
  for key in vendor other; do gpg --batch --passphrase '' --quick-generate-key $key ed25519; gpg --export $key > $key.gpg; done
  gpg --local-user vendor --clearsign --output InRelease Release`;

t.before(() => {
  if (skip) return;
  chmodSync(mirror, 0o755);
  const packages = [
    ['web', '1', 'all', ''],
    ['web', '2', 'all', 'Depends: tls\nRecommends: rival'],
    ['libtls', '1', 'all', 'Provides: tls\nPre-Depends: libc6'],
    ['libc6', '1', 'amd64', ''],
    ['libc6', '1', 'arm64', ''],
    ['rival', '1', 'all', 'Conflicts: web'],
    ['broken', '1', 'all', 'Depends: absent'],
  ] as const;
  for (const [name, version, architecture, more] of packages) {
    renameSync(
      buildDeb(mirror, name, version, architecture, more),
      join(mirror, `${name}_${version}_${architecture}.deb`),
    );
  }
  execFileSync('sh', ['-c', sign], { cwd: mirror, stdio: 'pipe' });
});

/** apt treats `copy:` like a server, and reads `file:` in place. */
function fetched(wanted: string[], { scheme = 'copy', key = 'vendor', architecture = 'amd64' } = {}) {
  const sources = `deb [signed-by=${mirror}/${key}.gpg] ${scheme}:${mirror} ./\n`;
  return withDownloaded({ wanted, architecture, sources }, async (files) =>
    files.map((file) => basename(file, '.deb')).sort(),
  );
}

t.test('all dependencies are fetched, also those that this computer has installed', { skip }, async (t) => {
  t.same(await fetched(['web']), ['libc6_1_amd64', 'libtls_1_all', 'web_2_all']);
  t.same(await fetched(['web'], { scheme: 'file', architecture: 'arm64' }), [
    'libc6_1_arm64',
    'libtls_1_all',
    'web_2_all',
  ]);
  t.same(await fetched(['web=1', 'rival']), ['rival_1_all', 'web_1_all'], 'a version, and a conflict');
});

t.test('wrong names, missing dependencies and wrong source files are explained', { skip }, async (t) => {
  await t.rejects(fetched(['w.b']), { message: /Unable to locate package w.b/, hint: /--sources/ });
  await t.rejects(fetched(['broken']), { message: /Depends: absent/ });
  for (const word of ['--purge', 'web-', 'web*', ''])
    await t.rejects(fetched([word]), { message: /NAME=VERSION/ });
  await t.rejects(readSources(join(mirror, 'Release')), { message: /has no apt source/ });
  await t.rejects(readSources(mirror), { code: 'not_found' });
});

t.test('another key, a changed file and a missing signature are refused', { skip }, async (t) => {
  await t.rejects(fetched(['web'], { key: 'other' }), {
    code: 'failed_precondition',
    hint: /must be signed/,
  });
  const file = join(mirror, 'rival_1_all.deb');
  writeFileSync(file, Buffer.alloc(statSync(file).size));
  for (const scheme of ['copy', 'file'])
    await t.rejects(fetched(['rival'], { scheme }), { message: /Hash Sum mismatch/ });
  rmSync(join(mirror, 'InRelease'));
  await t.rejects(fetched(['web']), { code: 'failed_precondition', hint: /must be signed/ });
});
