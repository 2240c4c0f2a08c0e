import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ShoalError } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import { eachHost, mostIdle } from './each-host.js';
import { Logins, type LoginsOptions } from './logins.js';
import { startSshd } from './sshd.test.support.js';

const skip = needs('sshd');
async function threeHosts(t: Test) {
  const sshd = await startSshd(t, { sudoPassword: 'right' });
  const names = ['a', 'b', 'c'];
  appendFileSync(
    sshd.configFile,
    `HostName 127.0.0.1\n${names.map((name) => `Host ${name}\nHostKeyAlias ${name}\n`).join('')}`,
  );
  const targets = names.map((name) => ({ ...sshd.target, name, host: name }));
  const outcomes = async (options: Partial<LoginsOptions>): Promise<string[]> => {
    const logins = new Logins({ configFile: sshd.configFile, fingerprints: [], ...options });
    t.teardown(() => logins.close());
    await logins.open(targets);
    return await Promise.all(
      targets.map((target) =>
        logins.connect(target).then(
          () => 'open',
          (error: ShoalError) => `${error.message}. ${error.hint}`,
        ),
      ),
    );
  };
  return { sshd, outcomes, file: (name: string) => readFileSync(join(sshd.directory, name), 'utf8') };
}

t.test('a list needs one confirmation and one password', { skip }, async (t) => {
  const { outcomes, file } = await threeHosts(t);
  const asked: string[] = [];
  const askPassword = async ({ name }: { name: string }, again: boolean) => {
    asked.push(name);
    return again ? 'right' : 'typo';
  };
  const no = new ShoalError('cancelled', 'no');
  await t.rejects(outcomes({ terminal: { askPassword, confirmKeys: () => Promise.reject(no) } }), no);
  t.equal(file('known_hosts'), '');
  const confirmKeys = async (keys: readonly unknown[]) => void asked.push(`${keys.length} keys`);
  t.strictSame(await outcomes({ terminal: { askPassword, confirmKeys } }), ['open', 'open', 'open']);
  t.strictSame(asked, ['3 keys', 'a', 'a']);
});

t.test(
  "without a terminal, errors name the flags, and a wrong password isn't tried everywhere",
  { skip },
  async (t) => {
    const { sshd, outcomes, file } = await threeHosts(t);
    t.match(await outcomes({}), [sshd.fingerprint, '--fingerprint']);
    t.match(await outcomes({ fingerprints: [sshd.fingerprint] }), ['--sudo-password-file']);
    t.match(await outcomes({ sudoPassword: 'wrong' }), ['refused the', 'refused the', "wasn't tried here"]);
    t.equal(file('refused'), 'wrong\nwrong\n');
  },
);

t.test('a long list keeps few connections, and the others log in again', { skip }, async (t) => {
  const { isolated, target, connections } = await startSshd(t);
  const targets = Array.from({ length: mostIdle + 2 }, (_, n) => ({ ...target, name: `web-${n}` }));
  const logins = new Logins({ isolated, fingerprints: [] });
  t.teardown(() => logins.close());
  await logins.open(targets);
  await until('the other connections to close', () => connections() === mostIdle);
  await t.resolves(eachHost(targets, async (one) => (await logins.connect(one)).run(':')));
});
