import {
  type CertificateView,
  createLogger,
  createNotice,
  type Notice,
  type NoticeCode,
  noticeText,
  type SilenceTarget,
} from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { MemoryStore } from '../../base/store/memory-store.js';
import { certificateProblems } from '../../edge/certificates/problems.js';
import { certificate } from '../../serve/operations/fake-certificates.test.support.js';
import { rollout } from '../../serve/operations/fake-views.test.support.js';
import { noCauses } from '../causes/causes.js';
import type { RecentTraffic } from '../telemetry/storage.js';
import type { HarmfulRelease } from '../watch/watcher.js';
import { alertCodes } from './alert-codes.js';
import { Alerts } from './alerts.js';
import type { AlertMessage } from './delivery/receiver.js';
import { figures, nodeNamed, traffic } from './facts.test.support.js';
import { alertDefaults, readAlertSettings } from './settings.js';
import type { AlertEvent } from './timeline.js';

const begin = Date.UTC(2026, 0, 2, 3, 4);

/** A cluster whose measurements and clock a test can change. */
function createWorld() {
  const world = {
    now: begin,
    rows: [] as RecentTraffic[],
    p95: 0.1,
    nodes: [nodeNamed('web1'), nodeNamed('web2')],
    certificates: [] as CertificateView[],
    notices: [] as Notice[],
    messages: [] as AlertMessage[],
    events: [] as AlertEvent[],
    isReceiverUp: true,
    checks: 0,
    newerRollouts: [] as (typeof rollout)[],
    store: new MemoryStore(),
    silences: [] as SilenceTarget[],
    harmful: undefined as HarmfulRelease | undefined,
  };
  const times = { startedAt: begin - 120_000, endedAt: begin - 60_000 };
  const nodes = rollout.nodes.map((node) => ({ ...node, ...times, node: 'web2' }));
  const start = async (t: Test, severity?: 'critical'): Promise<Alerts> => {
    const alerts = new Alerts({
      alertCodes,
      settings: readAlertSettings(alertDefaults),
      receivers: [
        {
          name: 'webhook a.example',
          severity,
          send: async (message) => {
            if (!world.isReceiverUp) throw new Error('the server answered 503');
            world.messages.push(message);
          },
        },
      ],
      cluster: { name: 'shop' },
      console: () => 'https://shoal.example',
      traffic: {
        recent: () => world.rows,
        recentLinkErrors: () => [],
        recentErrors: (periods) => {
          world.checks += 1;
          return periods.map(() => world.rows);
        },
        query: async ({ since = 0, until: end = 0, points = 1 }) => {
          const p95 = points > 3 ? 0.1 : world.p95;
          const point = { at: since, ...figures(100, 0, p95) };
          const group = { name: 'web', total: point, points: Array.from({ length: points }, () => point) };
          return { since, until: end, stepMs: 1, groups: [group] };
        },
      },
      stats: { latest: () => [] },
      conditions: async () => certificateProblems(world.certificates, world.now),
      statusNotices: async () => world.notices,
      nodes: { views: () => world.nodes, showFailing: () => {} },
      causes: async () => noCauses,
      findEvidence: async () => ({ changes: [], newLines: [] }),
      rollouts: { list: async () => [...world.newerRollouts, { ...rollout, nodes }] },
      store: world.store,
      silences: () => world.silences,
      watcher: { switchover: async () => undefined, harmfulRelease: () => world.harmful },
      timeline: { add: (event) => world.events.push(event) },
      logger: createLogger({ name: 'test', level: 'silent' }),
      now: () => world.now,
      intervalMs: 5,
    });
    await alerts.start();
    t.teardown(() => alerts.stop());
    return alerts;
  };
  /** Resolves when the present has been measured, and what follows from it is done. */
  const checked = async (): Promise<void> => {
    const before = world.checks;
    await until('some checks', () => world.checks > before + 5);
  };
  return { world, start, checked };
}

const failing = [traffic('web1 web', 100), traffic('web2 web', 100, 20)];
const working = [traffic('web1 web', 100), traffic('web2 web', 100)];

t.test('an alert is shown, sent after 30 s, and followed by "resolved", also after a restart', async (t) => {
  const { world, start, checked } = createWorld();
  const first = await start(t);
  world.rows = failing;
  const [notice] = await until('an alert', () => (first.notices().length > 0 ? first.notices() : undefined));
  t.match(notice, {
    code: 'errors-high',
    severity: 'critical',
    subject: { kind: 'service', name: 'web' },
    text: 'Service web: 20 % of requests fail on node web2, since 2026-01-02 03:04 UTC. Revision 2 was rolled out there 2 min before',
    parts: {
      what: 'Service web: 20 % of requests fail on node web2',
      more: 'Revision 2 was rolled out there 2 min before',
    },
    at: begin,
  });
  t.match(notice === undefined ? '' : noticeText(notice), /See the change: shoal revision diff 1 2$/);
  world.now += 29_000;
  await checked();
  t.equal(world.messages.length, 0);
  world.now += 1000;
  await until('a message', () => world.messages.length > 0);
  t.match(world.messages, [{ cluster: 'shop', alerts: [{ at: begin, endedAt: null }] }]);
  await first.stop();

  world.rows = working;
  const second = await start(t);
  t.equal(second.notices().length, 1, 'it is still active');
  await checked();
  t.equal(world.messages.length, 1, 'and not sent again');
  world.now += 61_000;
  await until('another message', () => world.messages.length > 1);
  t.match(world.messages[1], { alerts: [{ at: begin, endedAt: begin + 30_000 }] });
  t.strictSame(second.notices(), []);
  t.match(world.events, [
    { kind: 'alert', severity: 'critical', service: 'web', node: null, at: begin, parts: notice?.parts },
    {
      kind: 'alert-resolved',
      severity: 'info',
      service: 'web',
      text: /^Resolved after 30 s: Service web: 20 %/,
    },
  ]);
});

t.test("a caller's alert names the release that broke it, unless its errors outlast that", async (t) => {
  const { world, start, checked } = createWorld();
  const alerts = await start(t);
  world.rows = failing;
  world.harmful = { revision: 7, from: 6, service: 'stock', caller: 'web', at: begin };
  await checked();
  t.match(
    alerts.notices().map(noticeText).join(),
    /Likely cause: revision 7 of stock, which broke its caller web\..*shoal revision diff 6 7$/,
  );
  world.harmful = undefined;
  await checked();
  t.match(alerts.notices().map(noticeText).join(), /Revision 2 was rolled out there/);
});

t.test('errors that return after a newer revision point to that one', async (t) => {
  const { world, start, checked } = createWorld();
  const alerts = await start(t);
  const textAfter = async (ms: number, rows: RecentTraffic[]) => {
    Object.assign(world, { rows, now: world.now + ms });
    await checked();
    return alerts.notices().map(noticeText).join();
  };
  await textAfter(0, failing);
  const nodes = rollout.nodes.map((node) => ({
    ...node,
    node: 'web2',
    startedAt: begin + 1000,
    endedAt: null,
  }));
  world.newerRollouts = [{ ...rollout, revision: 4, from: 3, nodes }];
  t.match(await textAfter(2000, failing), /Revision 2 was rolled out .* diff 1 2$/, 'not while they last');
  await textAfter(20_000, working);
  t.match(await textAfter(2000, failing), /It began again after revision 4 was rolled out there.* diff 3 4$/);
});

t.test('an alert is only shown while its problem lasts, and returns as the same one', async (t) => {
  const { world, start, checked } = createWorld();
  const alerts = await start(t);
  const shownAfter = async (ms: number, change: Partial<typeof world>) => {
    Object.assign(world, change, { now: world.now + ms });
    await checked();
    return alerts.notices().map(({ code, at }) => `${code} ${(at ?? 0) - begin}`);
  };
  const down = { nodes: [nodeNamed('web1', { status: 'down' })], rows: failing };
  t.strictSame(await shownAfter(0, down), ['errors-high 0', 'node-down 0']);
  const up = { nodes: [nodeNamed('web1')], rows: working };
  t.strictSame(await shownAfter(2000, up), ['errors-high 0'], 'figures of requests may fluctuate');
  t.strictSame(await shownAfter(15_000, up), []);
  t.strictSame(await shownAfter(2000, down), ['errors-high 0', 'node-down 0']);
});

t.test('high latency is an alert as long as it differs from the hour before', async (t) => {
  const { world, start } = createWorld();
  const alerts = await start(t);
  world.rows = working;
  await until('a measurement', () => {
    world.now += 5000;
    return world.now > begin + 60_000;
  });
  t.strictSame(alerts.notices(), []);
  world.p95 = 2;
  const [notice] = await until('an alert', () => {
    world.now += 1000;
    return alerts.notices().length > 0 ? alerts.notices() : undefined;
  });
  t.match(notice, {
    code: 'latency-high',
    text: /^Service web is slow: latency \(p95\) 2 s, usually 100 ms/,
  });
});

t.test('a receiver that fails is a notice, until it accepts a test', async (t) => {
  const { world, start } = createWorld();
  const alerts = await start(t);
  world.isReceiverUp = false;
  t.strictSame(await alerts.test(), [{ receiver: 'webhook a.example', error: 'the server answered 503' }]);
  world.rows = failing;
  await until('an alert', () => alerts.notices().length > 0);
  world.now += 30_000;
  const notices = await until('two notices', () =>
    alerts.notices().length > 1 ? alerts.notices() : undefined,
  );
  t.match(notices[1], {
    code: 'alerts-not-sent',
    text: "Alerts can't be sent to webhook a.example since 2026-01-02 03:04 UTC: the server answered 503",
  });
  world.isReceiverUp = true;
  t.strictSame(await alerts.test(), [{ receiver: 'webhook a.example', error: null }]);
  t.match(world.messages[0], { alerts: [{ code: 'test' }] });
  t.equal(alerts.notices().length, 1);
});

t.test(
  'an expiring certificate is sent once at 21, 7 and 1 days and at its end, until it is renewed',
  async (t) => {
    const dayMs = 86_400_000;
    const { world, start, checked } = createWorld();
    const notAfter = begin + 22 * dayMs;
    world.certificates = [{ ...certificate, source: 'imported', notAfter }];
    const alerts = await start(t);
    for (const daysLeft of [22, 21, 20.9, 8, 7, 2, 1, 0]) {
      world.now = notAfter - daysLeft * dayMs;
      await checked();
    }
    const sent = [
      'warning: Certificate shop expires in 20 d',
      'warning: Certificate shop expires in 7 d',
      'critical: Certificate shop expires in 24 h',
      'critical: Certificate shop has expired',
    ];
    const line = ({ severity, text }: { severity: string; text: string }) => `${severity}: ${text}`;
    t.strictSame(world.messages.flatMap((message) => message.alerts).map(line), sent);
    t.strictSame(world.events.map(line).slice(1), sent.slice(1));
    t.match(alerts.notices(), [
      {
        code: 'certificate-expired',
        at: notAfter,
        actions: [{ command: 'shoal certificate add shop FILE...' }],
      },
    ]);
    world.now += 1;
    world.certificates = [{ ...certificate, source: 'imported', notAfter: world.now + 90 * dayMs }];
    await checked();
    t.strictSame(alerts.notices(), []);
  },
);

const hour = 3_600_000;

function noticeAbout(code: NoticeCode, severity: Notice['severity'], node?: string): Notice {
  const subject = { kind: node === undefined ? 'controller' : 'node', name: node ?? '' } as const;
  return createNotice({ code, severity, subject, text: code });
}

/** Returns a function that lets time pass with these notices in the status, and returns what was sent meanwhile. */
async function withNotices(t: Test, severity?: 'critical') {
  const { world, start, checked } = createWorld();
  const alerts = await start(t, severity);
  const after = async (ms: number, notices = world.notices): Promise<string[]> => {
    world.notices = notices;
    await checked();
    world.now += ms;
    await checked();
    return world.messages
      .splice(0)
      .flatMap((message) => message.alerts)
      .map(({ text, endedAt }) => (endedAt === null ? text : `resolved ${text}`));
  };
  return { after, alerts, world };
}

t.test(
  'problems and warnings of the status are sent whatever their code, and information is not',
  async (t) => {
    const { after, alerts } = await withNotices(t);
    const notices = [
      noticeAbout('audit-damaged', 'critical'),
      noticeAbout('ca-expiring', 'warning'),
      noticeAbout('controller-offline', 'warning'),
      noticeAbout('changes-pending', 'info'),
    ];
    t.same(await after(30_000, notices), ['audit-damaged', 'ca-expiring', 'controller-offline']);
    t.same(alerts.notices(), [], 'the status has them already');
    t.same(await after(hour), ['audit-damaged'], 'a problem is repeated every hour');
    t.same(await after(23 * hour), ['audit-damaged', 'ca-expiring', 'controller-offline']);
    t.same(await after(60_000, notices.slice(1)), ['resolved audit-damaged']);
  },
);

t.test('a warning that becomes a problem is sent again at once, and not as resolved', async (t) => {
  const { after } = await withNotices(t);
  t.same(await after(30_000, [noticeAbout('disk-nearly-full', 'warning')]), ['disk-nearly-full']);
  t.same(await after(120_000, [noticeAbout('disk-full', 'critical')]), ['disk-full']);
});

t.test('a receiver for problems gets no warning, but the end of each problem', async (t) => {
  const { after } = await withNotices(t, 'critical');
  const warning = noticeAbout('disk-nearly-full', 'warning');
  t.same(await after(30_000, [warning]), []);
  t.same(await after(0, [noticeAbout('disk-full', 'critical')]), ['disk-full']);
  t.same(await after(1000, [warning]), []);
  t.same(await after(60_000, []), ['resolved disk-nearly-full']);
});

t.test('nothing is resolved because its check has failed', async (t) => {
  const { after } = await withNotices(t);
  await after(30_000, [noticeAbout('ca-expiring', 'warning')]);
  t.same(await after(120_000, [noticeAbout('check-failed', 'warning')]), ['check-failed']);
});

t.test('two notices about one subject are one alert with both texts', async (t) => {
  const { after } = await withNotices(t);
  const notices = ['a', 'b'].map((text) => ({ ...noticeAbout('export-failing', 'warning'), text }));
  t.same(await after(30_000, notices), ['a. b']);
});

t.test('a warning on 5,000 nodes leaves room for other alerts', async (t) => {
  const { after, world } = await withNotices(t);
  const drifted = Array.from({ length: 5000 }, (_, at) => noticeAbout('node-drifted', 'warning', `n${at}`));
  t.equal((await after(30_000, drifted)).length, 10);
  world.rows = failing;
  t.match(await after(30_000, [...drifted, noticeAbout('ca-expiring', 'warning')]), [
    /requests fail/,
    'ca-expiring',
  ]);
});

t.test('a silenced alert is shown, but only sent if it outlasts the silence', async (t) => {
  const { world, start, checked } = createWorld();
  const alerts = await start(t);
  const pass = async (rows: RecentTraffic[], ms: number) => {
    world.rows = rows;
    await checked();
    world.now += ms;
    await checked();
  };
  world.silences = [{ service: 'web' }];
  await pass(failing, 40_000);
  t.match(alerts.notices(), [{ code: 'errors-high' }]);
  world.rows = working;
  await checked();
  world.silences = [];
  await pass(working, 70_000);
  t.same(world.messages, [], 'neither its start nor its end');

  world.silences = [{ service: 'web' }];
  await pass(failing, 40_000);
  world.silences = [];
  await until('a message', () => world.messages.length === 1);
  world.silences = [{ service: 'web' }];
  await pass(failing, 2 * 3_600_000);
  t.equal(world.messages.length, 1, 'it is not repeated');
  await pass(working, 200_000);
  t.match(world.messages.at(-1), { alerts: [{ endedAt: world.now - 200_000 }] }, 'but its end is sent');
});

t.test('a new receiver gets nothing about alerts that have ended', async (t) => {
  const { world, start, checked } = createWorld();
  const alerts = await start(t);
  for (const rows of [failing, working]) {
    world.rows = rows;
    await checked();
    world.now += 70_000;
    await checked();
  }
  t.equal(world.messages.length, 2);
  const receivers = [
    { name: 'new', send: async (message: AlertMessage) => void world.messages.push(message) },
  ];
  await alerts.configure({ settings: readAlertSettings(alertDefaults), receivers, console: () => '' });
  await checked();
  t.equal(world.messages.length, 2);
});
