import { get } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { createLogger, type ManifestService } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import type { SpooledLog } from '../../observe/blocks/spooled-lines.js';
import { LogCollector } from '../../observe/log-collector.js';
import { Spool } from '../../observe/spool/spool.js';
import { Traffic } from '../../observe/traffic/traffic.js';
import { manifestOf, member, startHost } from '../testing/harness.test.support.js';
import { change } from './scene.test.support.js';

const address = '127.41.1.1';
const port = 18411;

/** nginx as a gateway that knows no reload: it answers with `status`, or as `rule` says. */
function gateway(directory: string, status: number, rule = ''): ManifestService {
  const config = `daemon off;
worker_processes 1;
pid ${directory}/nginx.pid;
error_log ${directory}/error.log warn;
events {}
http {
  log_format requests escape=json '{"msec":"$msec","status":"$status","took":"$request_time"}';
  access_log ${directory}/access.log requests;
  server {
    listen ${address}:${port};
    location = /healthz/{{ digest }} { access_log off; return 200; }
    location /healthz/ { access_log off; return 404; }
    location / { ${rule} return {{ params.status }} "answer"; }
  }
}
`;
  return {
    name: 'gateway',
    blueprint: 'gateway',
    blueprintVersion: '1.0.0',
    params: { status },
    variables: {},
    steps: [
      {
        type: 'file',
        id: 'config',
        path: `${directory}/nginx.conf`,
        content: config,
        validate: ['nginx', '-t', '-q', '-c', '{{ staged }}'],
        notify: 'restart',
      },
      { type: 'service', id: 'run' },
    ],
    process: {
      command: ['nginx', '-c', `${directory}/nginx.conf`],
      stopSignal: 'SIGQUIT',
      stopTimeout: '10s',
    },
    health: {
      url: `http://${address}:${port}/healthz/{{ files.config.digest }}`,
      interval: '100ms',
      healthyFor: '200ms',
      deadline: '60s',
    },
    drain: { quiet: '500ms', settle: '600ms', timeout: '20s' },
    metrics: [],
    logs: [
      {
        source: 'access',
        file: `${directory}/access.log`,
        parser: 'json',
        traffic: { status: 'status', seconds: 'took' },
      },
    ],
  };
}

function ask(url: string): Promise<number> {
  return new Promise((resolve) => {
    const request = get(url, { agent: false, timeout: 5000 }, (response) => {
      response.resume();
      response.on('end', () => resolve(response.statusCode ?? 0));
    });
    request.on('timeout', () => request.destroy());
    request.on('error', () => resolve(0));
  });
}

/** A converger that counts the requests in its services' logs. */
async function observedHost(t: Test) {
  const directory = t.testdir();
  const logger = createLogger({ name: 'test', level: 'silent' });
  const spool = await Spool.open<SpooledLog>({ directory: `${directory}/spool`, maxBytes: 1e8, logger });
  const traffic = new Traffic();
  const collector = new LogCollector({ spool, logger, traffic });
  const two = { ...member('two', '127.41.1.2'), tags: { svc: 'gateway:h' } };
  const host = await startHost(t, {
    dataDir: `${directory}/data`,
    address,
    traffic,
    members: [member('one', address), two],
  });
  t.teardown(async () => {
    await collector.stop();
    await spool.close();
  });
  return { directory, traffic, collector, host };
}

t.test(
  'nginx behind a load balancer: no request fails in a change, a worse one is taken back',
  {
    skip: needs('nginx'),
  },
  async (t) => {
    const { directory, traffic, collector, host } = await observedHost(t);
    await host.converge(manifestOf(1, gateway(directory, 200)));
    await collector.update(host.converger.observed());

    // A load balancer that hears of draining as late as gossip and a reload take it to.
    const answers: number[] = [];
    let isOut = false;
    const balancer = setInterval(() => {
      const draining = host.converger.draining().includes('gateway');
      setTimeout(() => {
        isOut = draining;
      }, 300).unref();
      if (!isOut) void ask(`http://${address}:${port}/`).then((status) => answers.push(status));
    }, 10);
    t.teardown(() => clearInterval(balancer));
    const asked = (): number => traffic.window('gateway', Date.now() - 60_000, Date.now())?.requests ?? 0;
    await until('traffic before the change', () => asked() > 50);

    await host.converge(manifestOf(2, gateway(directory, 204)));
    t.strictSame(
      [...new Set(answers)].sort(),
      [200, 204],
      'every request was answered, by the old or the new one',
    );
    t.match(
      host.events.findLast(({ step, kind }) => step === 'gate' && kind === 'done')?.text,
      /^\d+ requests in .*, 0 % failed/,
      'and the new one was judged by its own',
    );

    answers.length = 0;
    const begun = Date.now();
    const report = await host.converge(manifestOf(3, gateway(directory, 500)));
    const took = Date.now() - begun;
    t.match(report, { runningRevision: 2, failedRevision: 3, draining: [] });
    t.match(report.failure, { service: 'gateway', step: 'gate', undone: true, message: / failed in the / });
    t.ok(took < 30_000, `undone ${took} ms after it was begun`);
    answers.length = 0;
    await until('traffic after it was taken back', () => answers.length > 20);
    t.strictSame([...new Set(answers)], [204]);
  },
);

t.test(
  'the requests of a busy nginx prove a good reload, and expose a bad one',
  { skip: needs('nginx') },
  async (t) => {
    const { directory, collector, host } = await observedHost(t);
    const reloading = (status: number, healthyFor: string, rule?: string): ManifestService => {
      const { drain: _, steps, process, health, ...service } = gateway(directory, status, rule);
      return {
        ...service,
        steps: steps.map((step) => (step.type === 'file' ? { ...step, notify: 'reload' } : step)),
        process: { ...process, reloadSignal: 'SIGHUP' },
        health: { url: '', ...health, healthyFor, deadline: '2h', provedByTraffic: true },
      };
    };
    await host.converge(manifestOf(1, reloading(200, '200ms')));
    await collector.update(host.converger.observed());
    let isAsking = true;
    const clients = Array.from({ length: 4 }, async () => {
      while (isAsking) await ask(`http://${address}:${port}/`).then(() => delay(2));
    });
    t.teardown(async () => {
      isAsking = false;
      await Promise.all(clients);
    });

    const proved = await change({ host }, 2, [reloading(204, '1h')], { observeMs: 0 });
    t.match(proved, { runningRevision: 2 }, 'without waiting for an hour');

    const oneInEight = 'if ($request_id ~ ^[01]) { return 500; }';
    const report = await change({ host }, 3, [reloading(204, '2s', oneInEight)], {
      observeMs: 5000,
      adapts: true,
    });
    t.match(report, {
      runningRevision: 2,
      failure: { step: 'gate', undone: true, message: / failed in the / },
    });
  },
);
