import { execFileSync } from 'node:child_process';
import t from 'tap';

t.test("the SSH client's address is found even if the variable was dropped, as by sudo", async (t) => {
  const module = new URL('./ssh-client.js', import.meta.url).href;
  const program = `import('${module}').then((m) => m.sshClientAddress()).then(console.log)`;
  const env = { PATH: process.env['PATH'], SSH_CONNECTION: '192.0.2.7 50000 10.0.0.1 22' };
  const script = 'env -u SSH_CONNECTION "$0" -e "$1"; true';
  t.equal(
    execFileSync('sh', ['-c', script, process.execPath, program], { env, encoding: 'utf8' }),
    '192.0.2.7\n',
  );
});
