import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { startSshd } from '@shoal/hosts/testing/ssh/sshd';
import { t } from 'tap';

const skip = needs('sshd');
t.test('a terminal is asked for the host key, the passphrase and the password', { skip }, async (t) => {
  const { target, directory, configFile, fingerprint } = await startSshd(t, { sudoPassword: 'sesame' });
  execFileSync('ssh-keygen', ['-p', '-a', '1', '-P', '', '-N', 'long phrase', '-f', join(directory, 'key')]);
  const program = join(import.meta.dirname, 'connect.test.support.js');
  const command = `'${process.execPath}' '${program}' web --ssh 127.0.0.1:${target.port} --ssh-config '${configFile}'`;
  const terminal = spawn('script', ['-qec', command, '/dev/null']);
  t.teardown(() => void terminal.kill());
  const answers = { '[y/N]': 'y', 'Enter passphrase': 'long phrase', 'for sudo on web': 'sesame' };
  const asked: string[] = [];
  let output = '';
  let answered = 0;
  terminal.stdout.on('data', (text) => {
    output += text;
    for (const [question, answer] of Object.entries(answers)) {
      if (!output.includes(question, answered)) continue;
      answered = output.length;
      asked.push(question);
      terminal.stdin.write(`${answer}\n`);
    }
  });
  const [code] = await once(terminal, 'close');
  t.equal(code, 0, 'it succeeds', { output });
  t.strictSame(asked, Object.keys(answers), 'each once');
  t.match(output, fingerprint);
  t.match(output, 'it ran');
});
