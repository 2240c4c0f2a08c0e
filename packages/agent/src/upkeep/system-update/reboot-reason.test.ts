import { join } from 'node:path';
import { t } from 'tap';
import { rebootReason } from './reboot-reason.js';

const using = (comm: string, file: string) => ({
  comm,
  maps: `7f00-7f01 r-xp 00026000 08:01 42   ${file}\n`,
});

t.test('a reboot is needed if a package asks for it, the kernel is new, or replaced code runs', async (t) => {
  const harmless = {
    1: using('systemd', '/usr/lib/libc.so.6'),
    2: using('java', '/tmp/lib/jni.so (deleted)'),
    3: using('shoal', '/usr/lib/shoal/node (deleted)'),
    4: {},
  };
  const root = t.testdir({
    asked: { run: { 'reboot-required': '' } },
    kernel: { boot: { 'vmlinuz-6.1.0-28-amd64': '' }, proc: harmless },
    library: { proc: { 5: using('nginx\n', '/usr/lib/libssl.so.3 (deleted)') } },
  });
  t.equal(await rebootReason(0, join(root, 'asked')), 'a package requires it');
  t.equal(await rebootReason(0, join(root, 'kernel')), 'a new kernel is installed');
  t.equal(await rebootReason(Date.now() + 60_000, join(root, 'kernel')), '');
  t.equal(await rebootReason(0, join(root, 'library')), 'replaced code is still in use by nginx');
});
