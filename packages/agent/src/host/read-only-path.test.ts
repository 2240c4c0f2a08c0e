import t from 'tap';
import { readOnlyAdvice, readOnlyPathIn } from './read-only-path.js';

const release = '/opt/shoal-app/shop/0c887dafd25a9d82/files';

t.test(
  'the path is found in the errors of each language, and a source file is not taken for it',
  async (t) => {
    const cases = {
      'tmp/pids': `/usr/lib/ruby/3.1.0/fileutils.rb:243:in \`mkdir': Read-only file system @ dir_s_mkdir - ${release}/tmp/pids (Errno::EROFS)`,
      '.next/server/a.html': `[Error: EROFS: read-only file system, open '${release}/.next/server/a.html'] {`,
      '.next/cache': `Error: ENOENT: no such file or directory, mkdir '${release}/.next/cache'\n    at x (${release}/a.js:1:1)`,
      media: "OSError: [Errno 30] Read-only file system: 'media'",
      'cache/a.php': `PHP Warning:  file_put_contents(${release}/cache/a.php): Failed to open stream: Read-only file system in ${release}/index.php on line 3`,
      '': `PHP Warning:  mkdir(): Read-only file system in ${release}/index.php on line 3`,
      '/srv/a': 'open /srv/a: read-only file system',
      '/var/log/shop.log': 'java.io.FileNotFoundException: /var/log/shop.log (Read-only file system)',
      'config/x': "touch: cannot touch 'config/x': Read-only file system",
      'log/production.log': `Rails Error: Unable to access log file. Please ensure that ${release}/log/production.log exists and is writable`,
      'db/schema.rb': `Errno::EACCES: Permission denied @ rb_sysopen - ${release}/db/schema.rb`,
    };
    for (const [path, line] of Object.entries(cases)) t.same(readOnlyPathIn(line), { path }, line);
    t.match(readOnlyAdvice({ path: 'tmp' }), /tmp in its release.*scratchPaths.*dataPaths/);
    t.match(readOnlyAdvice({ path: '/srv/a' }), /\/srv\/a.*writablePaths/);
  },
);

t.test('other errors give no advice', async (t) => {
  for (const line of [
    `PG::InsufficientPrivilege: permission denied for table orders\n${release}/app/a.rb:1:in \`x'`,
    `Error: EACCES: permission denied, open '/etc/shadow' at ${release}/a.js`,
    `ENOENT: no such file or directory, open '${release}/a.txt'`,
    'GET /search?q=aerofs',
  ])
    t.equal(readOnlyPathIn(line), undefined, line);
});
