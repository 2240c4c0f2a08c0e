import t from 'tap';
import { releaseScene } from './release-scene.js';

// Who gets the stop signal, and when, behind each kind of wrapper.

const scene = await releaseScene(t, ['web']);
const web = scene.cluster.lab.host('web');

const release = await scene.release(
  'witness',
  `cat > witness <<'END'
#!/usr/bin/python3
import os, signal
log = open(os.environ["HOME"] + "/log", "w", buffering=1)
signals = {signal.SIGTERM, signal.SIGINT, signal.SIGUSR1}
signal.pthread_sigmask(signal.SIG_BLOCK, signals)
if os.fork() == 0:
    signal.sigwait(signals)
    print("child", file=log)
else:
    print("ready", file=log)
    print(signal.sigwait(signals).name, file=log)
    print("twice" if signal.sigtimedwait(signals, int(os.getenv("WORK", 1))) else "finished", file=log)
END
printf '#!/bin/bash\\ntrap true TERM\\n./witness\\n' > trapping
chmod +x witness trapping
echo '{ "scripts": { "start": "./witness", "direct": "exec ./witness" } }' > package.json`,
);
const npm = (...words: string[]) => ({
  command: ['env', 'npm', '--offline', '--no-update-notifier', ...words],
  environment: { PATH: '/usr/bin:/opt/node/bin' },
});
const deaf = 'import signal, subprocess; signal.signal(15, print); subprocess.run("./witness")';
const graceful = 'SIGTERM finished child';
const cases: Record<string, readonly [params: object, log: string | RegExp]> = {
  plain: [{}, graceful],
  shell: [{ command: ['sh', '-c', './witness; true'] }, graceful],
  trapping: [{ command: ['./trapping'] }, graceful],
  flock: [{ command: ['sh', '-c', 'flock ~ ./witness; true'] }, graceful],
  npm: [npm('start'), graceful],
  'npm-exec': [npm('run', 'direct'), graceful],
  'npm-int': [{ ...npm('start'), stopSignal: 'SIGINT' }, 'SIGINT finished child'],
  usr1: [{ command: ['sh', '-c', './witness; true'], stopSignal: 'SIGUSR1' }, 'SIGUSR1 finished child'],
  late: [{ environment: { WORK: '600' }, stopTimeout: '5s' }, 'SIGTERM child'],
  deaf: [{ command: ['python3', '-c', deaf], stopTimeout: '5s' }, graceful],
  all: [{ command: ['python3', '-c', deaf], signalAll: true }, /child.* finished$/],
};
const services = Object.entries(cases).map(([name, [params]]) => [
  name,
  { blueprint: 'app', nodes: ['web'], params: { ...release, command: ['./witness'], ...params } },
]);
t.match(await scene.apply(Object.fromEntries(services)), /^0:/);

for (const [name, [, expected]] of Object.entries(cases))
  t.test(`${name}: ${expected}`, async (t) => {
    const log = async () =>
      (await web.exec(`xargs < /var/lib/shoal-app/${name}/log`, { check: false })).stdout.trim();
    await scene.cluster.lab.waitFor(async () => (await log()) === 'ready', { what: 'it to start' });
    // The agent would start a unit again that had to be killed.
    await web.exec(`systemctl stop shoal-agent shoal-app-${name}`, { timeoutMs: 60_000 });
    t.match(await log(), expected);
    const { stdout } = await web.exec(`systemctl show -P Result shoal-app-${name}`);
    t.equal(stdout.trim(), name === 'late' || name === 'deaf' ? 'signal' : 'success');
  });
