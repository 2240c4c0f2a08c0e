import { chmodSync, readFileSync, readlinkSync, statSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { parseLine } from '@shoal/common';
import { installed, needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { systemClock } from '../../host/clock.js';
import { readServiceMetrics } from '../../observe/host/service-metrics.js';
import { settleMs } from '../render/service-sizes.js';
import { fetchText, member, startHost } from '../testing/harness.test.support.js';
import { endpoint, installKrakend, krakendManifest, startBackend } from './krakend.test.support.js';

const skip = needs('krakend');
const program = () => installed<{ path: string }>('krakend').path;

t.test('the check tries all routes only in a network that nobody can reach', { skip }, async (t) => {
  const directory = t.testdir();
  const calls = join(directory, 'calls');
  const wrapper = join(directory, 'wrapper');
  writeFileSync(
    wrapper,
    `#!/bin/sh\necho "$* $(readlink /proc/self/ns/net)" >> ${calls}\nexec ${program()} "$@"\n`,
  );
  chmodSync(wrapper, 0o755);
  installKrakend(t, wrapper);
  const host = await startHost(t, { dataDir: join(directory, 'data'), address: '127.40.7.5' });
  const params = { port: 8305, metricsPort: 0, listenOn: 'node', hosts: ['http://127.0.0.1:1'] };
  t.match(await host.converge(krakendManifest(1, params)), { failedHash: '', failure: null });
  const checks = readFileSync(calls, 'utf8')
    .split('\n')
    .filter((line) => line.startsWith('check'));
  t.ok(checks.length > 0);
  const here = readlinkSync('/proc/self/ns/net');
  for (const line of checks) t.equal(line.includes(' -t '), !line.endsWith(here), line);
});

t.test(
  'a gateway serves, restarts with what changed, and refuses what it can not read',
  { skip },
  async (t) => {
    installKrakend(t, program());
    const address = '127.40.7.1';
    await startBackend(t, '127.40.7.2', 8300, (request, response) => {
      if (request.url !== '/b') response.statusCode = 500;
      response.setHeader('Content-Type', 'application/json').end('{"from":"backend"}');
    });
    const dataDir = t.testdir();
    const host = await startHost(t, { dataDir, address });
    const base = { port: 8301, metricsPort: 8302, listenOn: 'node', endpoints: [endpoint] };
    const origin = `http://${address}:8301`;

    const first = await host.converge(krakendManifest(1, base));
    t.match(first, { state: 'IDLE', failedHash: '', failure: null });
    t.strictSame(JSON.parse(String(await fetchText(`${origin}/hello`))), { from: 'backend' });
    const config = join(dataDir, 'services/gateway/krakend.json');
    t.equal(statSync(config).mode & 0o777, 0o600);

    t.test('its requests become fields, its health page is left out', async (t) => {
      await fetchText(`${origin}/hello?q=1`);
      await fetchText(`${origin}/none`);
      const seen = await until('the lines of the requests', () => {
        const parsed = host.output.map(
          (line) => parseLine('krakend', line, Date.now()).fields as Record<string, string | undefined>,
        );
        return parsed.some(({ path }) => path === '/none') ? parsed : undefined;
      });
      t.ok(
        seen.find(
          ({ path, status, method }) => path === '/hello?q=1' && status === '200' && method === 'GET',
        ),
      );
      t.match(
        seen.find(({ path }) => path === '/none'),
        { status: '404', seconds: /^[\d.e-]+$/, client: /^127\./ },
      );
      t.notOk(seen.some(({ path }) => path?.startsWith('/__health')));
      t.match(host.converger.observed()[0]?.logs, [
        {
          source: 'access',
          stdout: true,
          parser: 'krakend',
          traffic: { status: 'status', seconds: 'seconds' },
        },
      ]);
    });

    t.test('its statistics are told by endpoint and backend', async (t) => {
      const [source] = host.converger.observed()[0]?.metrics ?? [];
      t.equal(source?.url, 'http://127.0.0.1:8302/__stats');
      const values = (source && (await readServiceMetrics(source))) ?? {};
      t.ok((values['endpoint./hello.requests_total'] ?? 0) >= 2);
      t.ok((values['backend./b.requests_total'] ?? 0) >= 2);
    });

    t.test('a change starts another process, after requests under way', async (t) => {
      const agent = await host.converge(krakendManifest(2, { ...base, timeout: '3s' }));
      t.equal(agent.failedHash, '');
      t.match(JSON.parse(readFileSync(config, 'utf8')), { timeout: '3s' });
      t.ok(
        host.output.filter((line) => line.includes('Listening on port')).length >= 2,
        'it was started again',
      );
    });

    t.test('what it can not read is refused before anything is touched', async (t) => {
      const before = statSync(config);
      const starts = host.output.filter((line) => line.includes('Listening on port')).length;
      const bad = await host.converge(krakendManifest(3, { ...base, configuration: { timeout: 'soon' } }));
      t.match(bad, { state: 'FAILED', runningRevision: 2, failedRevision: 3 });
      t.match(bad.failure, {
        service: 'gateway',
        step: 'own-config',
        undone: true,
        message: /is invalid: .*ERROR/s,
      });
      const routes = [endpoint, endpoint];
      const twice = await host.converge(krakendManifest(4, { ...base, endpoints: routes }));
      t.match(twice.failure, { step: 'own-config', undone: true }, 'two endpoints on one route');
      t.equal(statSync(config).ino, before.ino);
      t.equal(host.output.filter((line) => line.includes('Listening on port')).length, starts);
      t.equal((await fetchStatus(`${origin}/hello`)).status, 200);
    });

    t.test('a port that another process has is refused before the gateway stops', async (t) => {
      await startBackend(t, address, 8303, (_request, response) => response.end('other'));
      const taken = await host.converge(krakendManifest(5, { ...base, port: 8303 }));
      t.match(taken.failure, { step: 'ports', message: `in use by node (pid ${process.pid})`, undone: true });
      t.equal((await fetchStatus(`${origin}/hello`)).status, 200);
    });
  },
);

t.test('its share of a limit follows the number of gateways when that lasts', { skip }, async (t) => {
  installKrakend(t, program());
  const address = '127.40.7.3';
  const dataDir = t.testdir();
  let later = 0;
  const clock = { ...systemClock, elapsed: () => systemClock.elapsed() + later };
  const gateway = (name: string, host: string) => ({ ...member(name, host), tags: { svc: 'gateway:h' } });
  const both = [gateway('one', address), gateway('two', '127.40.7.4')];
  const host = await startHost(t, { dataDir, address, clock, members: both });
  const share = () => {
    const text = readFileSync(join(dataDir, 'services/gateway/krakend.json'), 'utf8');
    return /"max_rate": (\d+)/.exec(text)?.[1];
  };
  const params = {
    port: 8304,
    metricsPort: 0,
    listenOn: 'node',
    endpoints: [endpoint],
    rateLimit: { maxRate: 90 },
  };
  t.match(await host.converge(krakendManifest(1, params)), { failedHash: '', failure: null });
  t.equal(share(), '45');
  host.members = both.slice(0, 1);
  host.converger.factsChanged();
  t.match(await host.converge(krakendManifest(2, { ...params, timeout: '3s' })), { failedHash: '' });
  t.equal(share(), '45', 'not at once, not by a rollout either');
  later = settleMs + 1000;
  host.converger.factsChanged();
  await until('the whole limit', () => share() === '90');
  t.equal(host.converger.report().failedHash, '');
});

function fetchStatus(url: string): Promise<{ status: number }> {
  return new Promise((resolve, reject) => {
    get(url, { agent: false }, (response) => {
      response.resume();
      resolve({ status: response.statusCode ?? 0 });
    }).on('error', reject);
  });
}

t.test('variables arrive as they are, from a private file', { skip }, async (t) => {
  const directory = t.testdir();
  const wrapper = join(directory, 'wrapper');
  const script = `#!/bin/sh\nprintf %s "$KEY" > ${directory}/$1\nexec ${program()} "$@"\n`;
  writeFileSync(wrapper, script, { mode: 0o755 });
  installKrakend(t, wrapper);
  const host = await startHost(t, { dataDir: join(directory, 'data'), address: '127.40.7.6' });
  const KEY = ' pa"ss\\q\\\n$HOME `true` %n \'#\r\né\\';
  const params = { port: 8306, metricsPort: 0, listenOn: 'node', environment: { KEY } };
  t.match(await host.converge(krakendManifest(1, params)), { failedHash: '', failure: null });
  t.equal(readFileSync(join(directory, 'run'), 'utf8'), KEY);
  t.equal(statSync(join(directory, 'data/services/gateway/environment')).mode & 0o777, 0o600);
});
