import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type LogPolicy, rehearsalAddress } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { programFile } from '@shoal/common/testing/program';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { processes, run, shoal, startDemo, temporaryDirectory } from '../../../demo.js';
import { collector } from '../../cluster/engines.js';

// The demo samples its access log, and sends it to an OpenTelemetry Collector, also without the controller.

const network = await ownNetwork('127.124');
const patient = { intervalMs: 1000, timeoutMs: 120_000 };
const token = 'token-for-the-collector';

function selfSigned(directory: string, address: string): { cert_file: string; key_file: string } {
  const [cert, key] = [join(directory, 'collector.pem'), join(directory, 'collector.key')];
  const args = `req -x509 -newkey rsa:2048 -nodes -subj /CN=collector -addext subjectAltName=IP:${address}`;
  execFileSync('openssl', [...args.split(' '), '-out', cert, '-keyout', key], { stdio: 'ignore' });
  return { cert_file: cert, key_file: key };
}

t.test("the demo's nginx samples its access log, and sends it to a real collector", async (t) => {
  const cwd = await temporaryDirectory(t);
  const tls = selfSigned(cwd, `${network}.9`);
  const otel = collector(cwd, `${network}.9:4318`, tls);
  t.teardown(() => otel.stop());
  await otel.start();
  await startDemo(t, cwd, network);
  execFileSync(process.execPath, [programFile(), 'secret', 'set', 'otel'], { cwd, input: token });
  const file = join(cwd, '.shoal-demo/cluster.yaml');
  const spec = readFileSync(file, 'utf8');
  const use = async (logs: LogPolicy): Promise<void> => {
    writeFileSync(file, `${spec}    logs: ${JSON.stringify(logs)}\n`);
    const { code, stdout, stderr } = await shoal(cwd, 'apply', file);
    t.equal(code, 0, stderr);
    t.notMatch(stdout + stderr, /drain|restart|reload/i);
  };
  let made = 0;
  const request = async (word: string, count: number, method = 'GET'): Promise<void> => {
    for (let i = 0; i < count; i += 1)
      await (
        await fetch(`http://${network}.${(i % 3) + 1}:8080/?${word}=${++made}&key=${token}`, { method })
      ).text();
  };
  const stored = async (word: string) =>
    (await shoal(cwd, 'logs', word, '--all', '--raw')).stdout.split('\n').length - 1;
  const exported = (word: string) => otel.lines().filter((line) => line.includes(`?${word}=`)).length;
  const status = async () => (await shoal(cwd, 'status')).stdout.replace(/\s+/g, ' ');
  const own = (pattern: RegExp) => processes().filter(({ line }) => line.includes(cwd) && pattern.test(line));
  const workers = () =>
    own(/^nginx: master/).map(({ pid }) => readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'));
  const workersBefore = workers();
  t.equal(workersBefore.length, 3);

  await request('start', 3);
  await until('the first lines', async () => (await stored('source=access start')) === 3, patient);
  // The demo has sent requests too. Rehearsals are logged, but not counted.
  made = await stored(`source=access client!=${rehearsalAddress}`);
  t.comment(`at the start: ${made} requests in ${await stored('source=access')} lines`);

  await use({ sample: { share: '0%' } });
  // More could exceed the free tier's rate, and would then be errors.
  await request('good', 150);
  await request('bad', 6, 'DELETE');
  await until('the errors', async () => (await stored('bad')) === 6, patient);
  t.equal(await stored('good'), 0);
  for (const flags of [[], ['--all'], ['--histogram']])
    t.match((await shoal(cwd, 'logs', ...flags)).stderr, 'The access log of web is sampled');
  t.equal(await stored('shoal_sampled=0%'), 6);
  const following = run(t, cwd, 'logs', '-f');
  await until('the note of logs -f', () => following.output().includes('is sampled'), patient);
  following.child.kill();

  const otlp = { url: `https://${network}.9:4318`, token: { secret: 'otel' }, sources: ['access'] };
  await use({ otlp });
  await request('early', 300);
  const warning = /Service web on node-\d: its logs don't reach the collector: self.signed certificate/;
  await until('the warning', async () => warning.test(await status()), patient);
  await use({ otlp: { ...otlp, ca: readFileSync(tls.cert_file, 'utf8') } });
  await until('the lines that waited', () => exported('early') >= 300, patient);
  t.match((await shoal(cwd, 'logs')).stderr, `Logs of web (access) go to the collector at ${network}.9:4318`);

  const [controller] = own(/ controller run /);
  if (controller === undefined) throw new Error("the demo's controller wasn't found");
  process.kill(controller.pid, 'SIGSTOP');
  try {
    await request('alone', 300);
    await until('lines without the controller', () => exported('alone') >= 300, patient);
  } finally {
    process.kill(controller.pid, 'SIGCONT');
  }

  await otel.stop();
  await request('late', 300);
  await use({});
  await until('the lines that the collector missed', async () => (await stored('late')) >= 300, patient);
  const words = ['early', 'alone', 'late'];
  t.same(words.map(exported), [300, 300, 0]);
  t.same(await Promise.all(words.map(stored)), [0, 0, 300]);
  const received = readFileSync(join(cwd, 'collector.jsonl'), 'utf8');
  t.ok(received.includes('{"key":"status","value":{"stringValue":"200"}}'), 'fields are attributes');
  t.notOk(received.includes(token), 'secrets are removed');
  t.same(workers(), workersBefore, 'nginx was neither restarted nor reloaded');

  const authorization = `Bearer ${readFileSync(join(cwd, '.shoal-demo/controller/metrics-token'), 'utf8').trim()}`;
  const counted = async (): Promise<number> => {
    const text = await (
      await fetch(`http://${network}.1:9897/metrics`, { headers: { authorization } })
    ).text();
    return [...text.matchAll(/^shoal_traffic_requests_total\{.* (\d+)$/gm)].reduce(
      (sum, [, n]) => sum + Number(n),
      0,
    );
  };
  await until('all requests to be counted', async () => (await counted()) >= made, patient);
  t.equal(await counted(), made);
});
