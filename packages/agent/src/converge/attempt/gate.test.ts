import { createServer } from 'node:http';
import { join } from 'node:path';
import type { ManifestService } from '@shoal/common';
import { t } from 'tap';
import { systemClock } from '../../host/clock.js';
import type { ProcessStatus, Supervisor } from '../../supervise/supervisor.js';
import type { HostAccess } from '../context/host-access.js';
import { neverSuperseded as never } from '../context/signals.js';
import { fetchText, manifestOf, startHost } from '../testing/harness.test.support.js';
import { type GateContext, type GatedService, passGate } from './gate.js';

const service: GatedService = {
  name: 'web',
  process: {
    service: 'web',
    directory: '/',
    environment: {},
    stopSignal: 'SIGTERM',
    stopTimeoutMs: 1000,
  },
  health: { url: 'http://127.0.0.1:1/', intervalMs: 1, timeoutMs: 1, healthyForMs: 20, deadlineMs: 5000 },
  supervised: true,
};

const running: ProcessStatus = { state: 'running', detail: '', startedAt: 1, pid: 7, restarts: 0 };

/** A service that always answers, whose process is each of these in turn, then the last one. */
function attempt(...statuses: readonly ProcessStatus[]): GateContext {
  const left = [...statuses];
  const host: Partial<HostAccess> = {
    clock: systemClock,
    probe: async () => ({ healthy: true, detail: 'answered 200' }),
    supervisor: {
      status: async () => (left.length > 1 ? left.shift() : left[0]) ?? running,
      lastOutput: async () => ['listening', '[ERROR] bind: address already in use', 'bye'],
    } as Partial<Supervisor> as Supervisor,
  };
  return {
    host: host as HostAccess,
    progress: { event: () => undefined },
    signals: { stopping: never, ending: never, superseded: never, wakes: never },
    watcher: { gateSaw: () => undefined },
  };
}

t.test('a service whose process stays passes', async (t) => {
  t.type(await passGate(service, attempt(running)), 'number');
});

t.test('the healthy time starts again after a failed check', async (t) => {
  const health = { url: 'http://web/', intervalMs: 100, timeoutMs: 1, healthyForMs: 1000, deadlineMs: 5000 };
  const gate = async (isHealthyAt: (ms: number) => boolean) => {
    let ms = 0;
    const sleep = async (length: number) => {
      ms += length;
    };
    const { host, ...context } = attempt(running);
    const clock = { now: () => ms, elapsed: () => ms, sleep };
    const probe = async () => ({ healthy: isHealthyAt(ms), detail: 'answered' });
    const since = await passGate({ ...service, health }, { ...context, host: { ...host, clock, probe } });
    return { since, passedAt: ms };
  };
  t.same(await gate(() => true), { since: 0, passedAt: 1000 });
  t.same(await gate((ms) => ms !== 500), { since: 600, passedAt: 1600 });
  await t.rejects(
    gate((ms) => ms < 500),
    { message: /^not healthy within 5s/ },
    'a service that is only healthy at first fails',
  );
});

t.test('a long wait is reported with its cause, once for each cause', async (t) => {
  let ms = 0;
  const events: string[] = [];
  const { host, ...context } = attempt(running);
  const sleep = async (length: number) => {
    ms += length;
  };
  const clock = { now: () => ms, elapsed: () => ms, sleep };
  const probe = async () => ({
    healthy: ms > 60_000,
    detail: ms < 2000 ? 'refused' : ms < 30_000 ? 'loading' : 'no primary',
  });
  const progress = { event: (...words: unknown[]) => void events.push(words.join(' ')) };
  const health = { url: 'http://web/', intervalMs: 500, timeoutMs: 1, healthyForMs: 0, deadlineMs: 90_000 };
  await passGate({ ...service, health }, { ...context, progress, host: { ...host, clock, probe } });
  t.same(events, [
    'web health output not healthy yet: loading',
    'web health output not healthy yet: no primary',
  ]);
});

t.test('one that answers while its process goes, comes back, or is replaced does not pass', async (t) => {
  const said = '; last output: [ERROR] bind: address already in use';
  const table: readonly (readonly [ProcessStatus, string])[] = [
    [{ ...running, pid: null, state: 'failed', detail: 'exited' }, `didn't stay up: exited${said}`],
    [{ ...running, restarts: 1 }, `didn't stay up${said}`],
    // As somebody's own restart looks: systemd counts from nothing then.
    [{ ...running, pid: 8 }, `was replaced by another one (pid 7, now 8)${said}`],
  ];
  for (const [then, what] of table) {
    const message = `the process of web ${what}`;
    await t.rejects(passGate(service, attempt(running, running, running, then)), { message }, message);
  }
});

t.test('who holds the port may answer well: a process that gives up on it fails', async (t) => {
  const other = createServer((_request, response) => response.end('other'));
  await new Promise<void>((resolve) => other.listen(18461, '127.40.0.1', resolve));
  t.teardown(() => other.close());
  const directory = t.testdir({
    'stubborn.mjs': `
      import { createServer } from 'node:http';
      const server = createServer();
      // It tries for a while, as nginx does.
      const listen = () => server.listen(18461, '127.40.0.1');
      let tries = 0;
      server.on('error', (error) => {
        tries += 1;
        if (tries < 4) return setTimeout(listen, 300);
        console.error('cannot listen:', error.message);
        process.exit(1);
      });
      listen();
    `,
  });
  const url = 'http://127.40.0.1:18461/';
  const stubborn: ManifestService = {
    name: 'web',
    blueprint: 'web',
    blueprintVersion: '1.0.0',
    params: {},
    variables: {},
    steps: [{ type: 'service', id: 'run' }],
    process: { command: ['{{ nodeBinary }}', join(directory, 'stubborn.mjs')] },
    health: { url, interval: '50ms', healthyFor: '10s', deadline: '30s' },
    metrics: [],
    logs: [],
  };
  const host = await startHost(t, { dataDir: join(directory, 'data') });
  const report = await host.converge(manifestOf(1, stubborn));
  t.match(report.failure, { service: 'web', step: 'health', undone: true });
  t.match(
    report.failure?.message,
    /^the process of web didn't stay up: it exited with 1; last output: cannot listen: .*EADDRINUSE/,
  );
  t.equal(await fetchText(url), 'other');
});
