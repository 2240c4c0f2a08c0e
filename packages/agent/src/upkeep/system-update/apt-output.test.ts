import { t } from 'tap';
import { readSimulation, withSecurityFix } from './apt-output.js';

t.test('upgrades and unfinished installations are told from new dependencies', async (t) => {
  const lines = [
    'Inst libc6:i386 [2.36-9] (2.36-9+deb12u7 Debian-Security:12/stable-security [i386]) []',
    'Inst linux-image-6.1.0-28-amd64 (6.1.119-1 Debian-Security:12/stable-security [amd64])',
    'Conf libc6:i386 (2.36-9+deb12u7 Debian-Security:12/stable-security [i386])',
    'Conf nginx (1.22.1-9 Debian:12.8/stable [amd64])',
  ];
  t.same(readSimulation(lines), { upgraded: ['libc6:i386'], unfinished: ['nginx'] });
});

t.test(
  'a security fix counts if it is newer than the installed version, even below a point release',
  async (t) => {
    const policy = `superseded:
  Installed: 1
  Version table:
     3 500
        500 http://mirror.example/debian bookworm/main amd64 Packages
     2 500
        500 http://mirror.example/debian-security bookworm-security/main amd64 Packages
 *** 1 100
        100 /var/lib/dpkg/status
fixed:
  Installed: 2
  Version table:
     3 500
        500 http://security.example/ubuntu noble-updates/main amd64 Packages
 *** 2 500
        500 http://security.example/ubuntu noble-security/main amd64 Packages`;
    t.same([...withSecurityFix(policy.split('\n'))], ['superseded']);
  },
);
