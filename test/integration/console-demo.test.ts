import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import type { ServiceView, StatusView } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { commandLines, ended, run, shoal, startDemo, temporaryDirectory } from '../demo.js';

const noFailures = /The demo is healthy again\. Its traffic meanwhile: \d+ requests?, 0 failed\.\n$/;
const eventually = (what: string, check: () => boolean | Promise<boolean>) =>
  until(what, check, { timeoutMs: 180_000, intervalMs: 100 });

async function json<T>(cwd: string, ...args: string[]): Promise<T> {
  return JSON.parse((await shoal(cwd, ...args, '--json')).stdout);
}

/** Starts a scenario. `output` resolves at its end. */
function attempt(t: Test, cwd: string, scenario: string) {
  const { child, output } = run(t, cwd, 'demo', 'try', scenario);
  return {
    child,
    output: once(child, 'close').then(output),
    printed: (text: string) => eventually(text, () => output().includes(text) || child.exitCode !== null),
  };
}

t.test('a new demo with Node alone, while the usual port of its load balancer is taken', async (t) => {
  const [cwd, network] = [await temporaryDirectory(t), await ownNetwork('127.172')];
  const other = createServer((_, response) => response.end(String(t.fail('another program got a request'))));
  await once(other.listen(8088, `${network}.1`), 'listening');
  t.teardown(() => void other.close());
  const { demo, welcome } = await startDemo(t, cwd, network, { flags: ['--service', 'gateway'] });
  const url = `http://${network}.1:8089/`;
  const status = () => json<StatusView>(cwd, 'status');
  const isHealthy = async (t: Test): Promise<void> => {
    const { nodes, license } = await status();
    t.strictSame([nodes, license.leaseMs], [{ ok: 3 }, 7 * 86_400_000]);
    t.equal(await (await fetch(url)).text(), 'Hello from Shoal.\n');
  };

  await t.test('labelled traffic reaches all nodes through the load balancer', async (t) => {
    t.match(welcome, `Balancer:   ${url}\nTraffic:    10 requests a second from the demo itself`);
    t.equal(welcome.match(/shoal demo try /g)?.length, 3);
    await eventually('requests at three backends', async () => {
      const { backends } = await json<ServiceView>(cwd, 'service', 'show', 'balancer');
      return backends.filter(({ state, traffic }) => state === 'up' && traffic.requests > 0).length === 3;
    });
    t.match((await shoal(cwd, 'logs', 'userAgent=shoal-demo-traffic')).stdout, '200 GET /?demo-traffic');
    t.match((await shoal(cwd, 'status')).stdout, 'from the demo itself');
  });

  await t.test('a large upload gets the answer of a backend that ignores it', async (t) => {
    const response = await fetch(url, { method: 'POST', body: Buffer.alloc(5_000_000) });
    t.equal(await response.text(), 'Hello from Shoal.\n');
  });

  await t.test('a second demo in the same directory leaves the first alone', async (t) => {
    t.match(await shoal(cwd, 'demo', '--network', network), { code: 5, stderr: /is in use by process/ });
    t.ok((await status()).demoTraffic);
  });

  await t.test('a lost node leaves the pool and returns', async (t) => {
    const { output, printed } = attempt(t, cwd, 'lost-node');
    await printed('Waiting');
    await t.rejects(fetch(`http://${network}.3:8080/`), 'its service is gone too');
    t.match(await output, 'node-3 is dead');
    t.match(await output, /Pool: node-1, node-2\n.*Pool: node-1, node-2, node-3\n/s);
    t.match(await output, noFailures);
    await isHealthy(t);
  });

  await t.test('a bad release is undone before a client sees it', async (t) => {
    const output = await attempt(t, cwd, 'bad-release').output;
    t.match(output, /rolled back: GET \/ .* 500.*Revision 2: failed, and undone/s);
    t.match(output, noFailures);
    await isHealthy(t);
    t.match(await shoal(cwd, 'apply', '.shoal-demo/cluster.yaml'), { code: 0, stdout: /No changes/ });
  });

  await t.test('without the controller, nodes degrade, keep serving, and recover', async (t) => {
    const { output, printed } = attempt(t, cwd, 'stopped-controller');
    await printed('Stopped the controller');
    t.match(await shoal(cwd, 'demo', 'try', 'lost-node'), {
      code: 5,
      stderr: /stopped-controller is still running/,
    });
    t.match(await output, /warning.*degraded.*Starting the controller/s);
    t.match(await output, noFailures);
    t.match(await readFile(join(cwd, '.shoal-demo/node-2.log'), 'utf8'), /"degraded".*the lease expired/);
    await isHealthy(t);
  });

  const faults = {
    'bad-release': 'applying it',
    'lost-node': 'Killing',
    'stopped-controller': 'Stopped the',
  };
  for (const [scenario, line] of Object.entries(faults))
    await t.test(`${scenario} can be repeated and interrupted`, async (t) => {
      const { child, output, printed } = attempt(t, cwd, scenario);
      await printed(line);
      child.kill('SIGINT');
      t.match(await output, 'Interrupted');
      t.match(await output, noFailures);
      await isHealthy(t);
    });

  await t.test('the demo repairs itself if the command is killed', async (t) => {
    const { child, printed } = attempt(t, cwd, 'lost-node');
    await printed('Waiting');
    child.kill('SIGKILL');
    await eventually('node-3 to return', async () => (await status()).nodes['ok'] === 3);
    await isHealthy(t);
  });

  demo.kill('SIGINT');
  t.equal(await ended(demo), 0);
});

t.test('a demo without a load balancer can get one, and lose it', async (t) => {
  const [cwd, network] = [await temporaryDirectory(t), await ownNetwork('127.172')];
  const { demo, welcome } = await startDemo(t, cwd, network);
  const hasTraffic = async () => (await json<StatusView>(cwd, 'status')).demoTraffic === true;
  t.match(await shoal(cwd, 'demo', 'try', 'lost-node'), {
    code: 5,
    stderr: /lacks the demo's load balancer/,
  });

  const plain = await readFile(join(cwd, '.shoal-demo/cluster.yaml'), 'utf8');
  await writeFile(join(cwd, 'next.yaml'), plain + /^ {2}balancer:\n( {4}.*\n)+/m.exec(welcome)?.[0]);
  t.match(await shoal(cwd, 'apply', 'next.yaml'), { code: 0 });
  t.notOk(await hasTraffic(), '--no-traffic holds');
  await shoal(cwd, 'demo', 'traffic', 'on');
  await eventually('traffic', hasTraffic);
  await shoal(cwd, 'demo', 'traffic', 'off');
  t.notOk(await hasTraffic());
  t.match(await attempt(t, cwd, 'lost-node').output, 'healthy again. Its traffic is off');

  const { output, printed } = attempt(t, cwd, 'lost-node');
  await printed('Killing');
  demo.kill('SIGINT');
  t.equal(await ended(demo), 0, 'the demo can stop during a scenario');
  t.match(await output, 'The demo has stopped');
  t.strictSame(
    commandLines().filter((line) => line.includes(cwd)),
    [],
  );
  t.match(await shoal(cwd, 'demo', 'traffic', 'on'), { code: 5, stderr: /No demo is running/ });

  await startDemo(t, cwd, network, { flags: [] });
  await eventually('traffic after a restart', hasTraffic);
  t.match(await shoal(cwd, 'apply', '.shoal-demo/cluster.yaml', '--yes'), { code: 0 });
  await eventually('the traffic to end with the load balancer', async () => !(await hasTraffic()));
});
