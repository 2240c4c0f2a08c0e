import t, { type Test } from 'tap';
import { startOneNode, webUnit } from './containers-one-node.js';

// One container: crash loops, limits and ports that are in use.

const { node, apply, applied, answer, shell, until } = await startOneNode(t);
const good = { port: 8080, healthPath: '/healthz', environment: { TEXT: 'good' } };

async function refused(t: Test, params: object, ...messages: RegExp[]): Promise<void> {
  const { code, text } = await apply({ ...good, ...params });
  t.not(code, 0);
  for (const message of messages) t.match(text, message);
  t.notMatch(text, /rollback failed/i);
  t.comment(
    text
      .split('\n')
      .findLast((line) => messages[0]?.test(line))
      ?.trim(),
  );
}

async function rolledBack(t: Test, params: object, ...messages: RegExp[]): Promise<void> {
  await refused(t, params, ...messages);
  t.equal((await answer()).text, 'good');
}

t.test('a first container that exits leaves nothing, even without a health check', async (t) => {
  await refused(t, { port: 0, healthPath: '', command: ['-mode', 'exit'] }, /exiting at once/);
  t.equal(await shell('podman ps --all --quiet; find /etc/systemd/system -name "shoal-container-web*"'), '');
  await applied(t, good);
});

t.test('a container that restarts in a loop', (t) =>
  rolledBack(t, { command: ['-mode', 'exit'] }, /last output: .*exiting at once/),
);

t.test("an entrypoint that doesn't exist", (t) =>
  rolledBack(t, { entrypoint: ['/bin/none'] }, /\/bin\/none.*no such file/),
);

t.test('a container that exceeds its memory', (t) =>
  rolledBack(
    t,
    { command: ['-mode', 'eat'], memory: '50MiB' },
    /killed: out of memory at its limit of 50 MiB. Raise/,
  ),
);

t.test('a port that a unit uses', async (t) => {
  await node.exec('systemd-run --unit=other busybox httpd -f -p 9000');
  await until('the other unit', async () => (await shell('ss -Hltn sport 9000')) !== '');
  const pid = await node.mainPid(webUnit);
  for (const network of ['host', 'bridge'])
    await refused(t, { network, port: 9000 }, /Port 9000 is in use by busybox \(pid \d+\)/);
  t.equal(await node.mainPid(webUnit), pid);
});

t.test("a mount of the agent's data", async (t) => {
  await node.exec('ln -s /var/lib/shoal /srv/link');
  const volumes = [{ hostPath: '/srv/link', path: '/data' }];
  await refused(t, { volumes }, /unsafe path: \/srv\/link contains the agent's own data directory/);
});

t.test('a container that forks without end stops at its limit', async (t) => {
  await applied(t, { ...good, command: ['-mode', 'fork'], pids: 100 });
  await until('the limit', async () =>
    (await shell(`journalctl -u ${webUnit} -g fork:`)).includes('unavailable'),
  );
  t.ok(Number(await shell('pgrep -cx sleep; true')) + Number(await shell('pgrep -cx busybox; true')) < 110);
});

t.test('a container that ignores SIGTERM is killed after its stop timeout', async (t) => {
  await applied(t, { ...good, command: ['-mode', 'ignore-term'], stopTimeout: '2s' });
  t.equal(await shell('pgrep -fc "^sleep 3600"'), '0', 'the forked processes have ended');
  await applied(t, { ...good, files: { '/text': 'good' } });
  t.match(
    await shell('journalctl -t shoal-container-web'),
    /failed to stop container shoal-web in 2 seconds/,
  );
  await applied(t, { ...good, command: ['-mode', 'ignore-term'], stopTimeout: '2s' });
  await applied(t, null);
  t.notMatch(await shell('systemctl --failed'), 'shoal-container', 'its removal leaves no failed unit');
});

t.test('after crashes it waits longer each time, and never gives up', async (t) => {
  await node.write('/srv/texts/text', 'good');
  const volumes = [{ hostPath: '/srv/texts', path: '/texts' }];
  await applied(t, { ...good, volumes, environment: { TEXT_FILE: '/texts/text' } });
  await node.exec('mv /srv/texts/text /srv/text && kill -9 $(pidof web)');
  await until('a delay of 7 s', async () => Number(await shell('cat /run/shoal-container-web/delay')) >= 7);
  await node.exec('mv /srv/text /srv/texts/text');
  t.equal((await answer()).text, 'good');
});
