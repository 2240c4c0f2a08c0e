import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type ClockReading, createLogger, createSigningKey, type Lease, signDocument } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { type LeaseAction, LeaseKeeper } from './lease-keeper.js';
import type { LeaseTrust } from './verify-lease.js';

const key = createSigningKey();
const trust = { manifestPublicKeyPem: key.publicKeyPem, clusterId: 'c', node: 'n' };
const hour = 3600_000;
const day = 24 * hour;
const begin = 1_800_000_000_000;

function lease(part: Partial<Lease> = {}, privateKeyPem: string = key.privateKeyPem) {
  const base: Lease = {
    format: 2,
    clusterId: 'c',
    node: 'n',
    serial: 1,
    tier: 'premium',
    limits: { requestsPerSecond: 5 },
    features: [],
    licenseId: 'license-1',
    licenseExpiresAt: null,
    issuedAt: begin,
    expiresAt: begin + hour,
    graceMs: 0,
  };
  return signDocument({ ...base, ...part }, privateKeyPem);
}

/** A host with clocks that the test controls. */
class Host {
  wall = begin;
  bootTime = hour;
  bootId = 'boot-1';

  /** Advances the time. */
  pass(ms: number): void {
    this.wall += ms;
    this.bootTime += ms;
  }

  read(): ClockReading {
    return { wall: this.wall, bootId: this.bootId, bootTime: this.bootTime };
  }
}

interface Kept {
  readonly keeper: LeaseKeeper;
  readonly deeds: LeaseAction['kind'][];
  readonly log: string[];
}

async function keep(t: Test, dataDir: string, host: Host, cluster: LeaseTrust | null = trust): Promise<Kept> {
  const deeds: LeaseAction['kind'][] = [];
  const log: string[] = [];
  const keeper = new LeaseKeeper({
    dataDir,
    logger: createLogger({ name: 'test', level: 'info', destination: { write: (line) => log.push(line) } }),
    read: () => host.read(),
    perform: ({ kind }) => deeds.push(kind),
    changed: () => undefined,
  });
  t.teardown(() => keeper.stop());
  await keeper.start(cluster ?? undefined);
  return { keeper, deeds, log };
}

t.test('grants the free tier without a lease, and the lease’s tier while it is valid', async (t) => {
  const host = new Host();
  const { keeper, deeds, log } = await keep(t, t.testdir(), host);
  t.match(
    log.map((line) => JSON.parse(line)),
    [{ level: 'info', msg: /^no lease;/ }],
    'a node that never had a lease has no warnings',
  );
  const free = { tier: 'free', limits: { requestsPerSecond: 100 } };
  t.strictSame(keeper.demands.grant, free);
  const kept = keeper.accept(lease(), trust);
  t.strictSame(keeper.demands.grant, { tier: 'premium', limits: { requestsPerSecond: 5 } }, 'at once');
  t.strictSame(deeds, ['pools', 'joinGossip', 'takeManifests', 'limits']);
  await kept;
  host.pass(hour);
  keeper.tick();
  t.strictSame(keeper.demands, { gossip: false, pools: 'frozen', manifests: false, grant: free });
  t.match(keeper.summary, { state: 'degraded', tier: 'free', expiresAt: begin + hour, clockAheadMs: 0 });
});

t.test('setting the clock back extends no lease, not even over a restart', async (t) => {
  const dataDir = t.testdir();
  const host = new Host();
  const first = await keep(t, dataDir, host);
  await first.keeper.accept(lease(), trust);
  host.wall -= 400 * day;
  host.pass(hour / 2);
  first.keeper.tick();
  t.equal(first.keeper.state, 'warning', 'time advances by the time since boot');
  t.match(first.keeper.summary.detail, /clock is behind by 400d/);
  await first.keeper.stop();
  host.pass(hour / 2 + 1000);
  const second = await keep(t, dataDir, host);
  t.equal(second.keeper.state, 'degraded', 'also while the agent is down');
  t.strictSame(second.deeds, [], 'nothing is to be done: it starts so');
});

t.test('a restart keeps the lease, and its serial even if the lease is gone', async (t) => {
  const dataDir = t.testdir();
  const host = new Host();
  const first = await keep(t, dataDir, host);
  await first.keeper.accept(lease({ serial: 7, tier: 'enterprise' }), trust);
  await first.keeper.stop();
  const second = await keep(t, dataDir, host);
  t.match(second.keeper.summary, { state: 'active', tier: 'enterprise', serial: 7 });
  t.strictSame(second.deeds, [], 'nothing is to be done');
  await second.keeper.forget();
  t.equal(second.keeper.state, 'degraded');
  t.match(JSON.parse(second.log.at(-1) ?? '{}'), { level: 'info', msg: /^no lease;/ });
  await second.keeper.stop();
  const alone = await keep(t, dataDir, host, null);
  t.equal(alone.keeper.summary.expiresAt, null, 'standalone in between');
  await alone.keeper.stop();
  const third = await keep(t, dataDir, host);
  t.throws(() => third.keeper.accept(lease({ serial: 7 }), trust), { code: 'permission_denied' });
  await third.keeper.accept(lease({ serial: 8 }), trust);
  t.equal(third.keeper.state, 'active');
});

t.test('leases that are not for this node are rejected with the reason', async (t) => {
  const { keeper } = await keep(t, t.testdir(), new Host());
  await keeper.accept(lease({ serial: 5 }), trust);
  const tampered = lease({ serial: 6 });
  const text = tampered.payload.toString().replace('"requestsPerSecond":5', '"requestsPerSecond":9');
  const old = lease({ serial: 6, format: 1 } as unknown as Partial<Lease>);
  const faults: [string, ReturnType<typeof lease>, RegExp][] = [
    ['tampered', { ...tampered, payload: Buffer.from(text) }, /signature is invalid/],
    ['no signature', { ...tampered, signature: Buffer.alloc(0) }, /signature is invalid/],
    ['another key', lease({ serial: 6 }, createSigningKey().privateKeyPem), /signature is invalid/],
    [
      'of another node',
      lease({ serial: 6, node: 'other' }),
      /for node other of cluster c, but this is node n of cluster c/,
    ],
    [
      'of another cluster',
      lease({ serial: 6, clusterId: 'x' }),
      /for node n of cluster x, but this is node n of cluster c/,
    ],
    ['replayed', lease({ serial: 5 }), /lease 5 is not newer than lease 5/],
    ['replayed, older', lease({ serial: 2 }), /lease 2 is not newer than lease 5/],
    ['of an old format', old, /format 1, this agent supports format 2/],
    ['without a term', lease({ serial: 6, expiresAt: begin }), /expires before it starts/],
    [
      'without an end',
      lease({ serial: 6, expiresAt: null as unknown as number }),
      /no valid serial or times/,
    ],
  ];
  for (const [what, document, message] of faults) {
    t.throws(() => keeper.accept(document, trust), { message }, what);
    t.equal(keeper.summary.serial, 5, what);
  }
  t.match(keeper.summary.detail, /the last lease was rejected: the lease has no valid serial or times/);
  await keeper.accept(lease({ serial: 6 }), trust);
  t.notMatch(keeper.summary.detail, /refused/);
});

t.test('a controller with a wrong clock: the term starts on arrival, and a warning is logged', async (t) => {
  for (const issuedAt of [0, begin - 2 * day, begin + 2 * day, Date.UTC(2100, 0, 1)]) {
    const host = new Host();
    const { keeper, log } = await keep(t, t.testdir(), host);
    await keeper.accept(lease({ issuedAt, expiresAt: issuedAt + hour }), trust);
    t.match(
      log.join(''),
      /controller's time in the last lease was .* (ahead of|behind) this host's/,
      String(issuedAt),
    );
    t.match(keeper.summary.detail, /check both clocks/);
    t.equal(/expected .* after an outage/.test(keeper.summary.detail), issuedAt < begin, 'both may be right');
    host.pass(hour - 1000);
    keeper.tick();
    t.equal(keeper.state, 'warning', `${issuedAt}: not early`);
    host.pass(1000);
    keeper.tick();
    t.equal(keeper.state, 'degraded', `${issuedAt}: not late`);
    const at = host.wall;
    await keeper.accept(lease({ serial: 2, issuedAt: at, expiresAt: at + hour }), trust);
    t.equal(keeper.state, 'restored', `${issuedAt}: a right time sets it right`);
    t.notMatch(keeper.summary.detail, /controller's time/);
  }
});

t.test('no term lasts longer than 90 days', async (t) => {
  const { keeper } = await keep(t, t.testdir(), new Host());
  await keeper.accept(lease({ expiresAt: begin + 10_000 * day }), trust);
  t.equal(keeper.summary.expiresAt, begin + 90 * day);
});

t.test('a manipulated file grants nothing', async (t) => {
  const dataDir = t.testdir();
  const host = new Host();
  const path = join(dataDir, 'lease.json');
  const first = await keep(t, dataDir, host);
  await first.keeper.accept(lease(), trust);
  await first.keeper.stop();
  const text = await readFile(path, 'utf8');
  const longer = text.replace(`"endsAt":${begin + hour}`, `"endsAt":${begin + 9 * hour}`);
  const payload = Buffer.from(lease({ tier: 'enterprise' }).payload).toString('base64');
  const faults: [string, string, RegExp][] = [
    ['a longer term', longer, /its term doesn't match the lease/],
    ['another payload', text.replace(/"payload":"[^"]+"/, `"payload":"${payload}"`), /signature/],
    ['half a file', text.slice(0, 100), /stored lease cannot be used/],
    ['an earlier format', '{"payload":"","signature":"","seenAt":1}', /an earlier version of Shoal wrote it/],
  ];
  for (const [what, changed, message] of faults) {
    t.not(changed, text, what);
    await writeFile(path, changed);
    const { keeper, log } = await keep(t, dataDir, host);
    t.equal(keeper.state, 'degraded', what);
    t.match(log.join(''), message, what);
    await keeper.stop();
  }
});

t.test('a stored lease is invalid for another node or cluster', async (t) => {
  const dataDir = t.testdir();
  const { keeper } = await keep(t, dataDir, new Host());
  await keeper.accept(lease({ serial: 9 }), trust);
  await keeper.stop();
  for (const other of [{ ...trust, node: 'other' }, { ...trust, clusterId: 'x' }, undefined]) {
    const host = new Host();
    const moved = new LeaseKeeper({
      dataDir,
      logger: createLogger({ name: 'test', level: 'silent' }),
      read: () => host.read(),
      perform: () => undefined,
      changed: () => undefined,
    });
    await moved.start(other);
    t.equal(moved.state, 'degraded');
    await moved.stop();
  }
});

t.test(
  'a host that was off for longer than its lease keeps its pools until it trusts the clock',
  async (t) => {
    const dataDir = t.testdir();
    const host = new Host();
    const first = await keep(t, dataDir, host);
    await first.keeper.accept(lease({ expiresAt: begin + 7 * day, graceMs: day }), trust);
    await first.keeper.stop();
    Object.assign(host, { wall: begin + 20 * day, bootId: 'boot-2', bootTime: 60_000 });
    const { keeper, deeds } = await keep(t, dataDir, host);
    t.match(keeper, { state: 'active', demands: { pools: 'kept' } });
    host.pass(hour);
    keeper.tick();
    t.match(keeper, { state: 'degraded', demands: { pools: 'frozen' } });
    t.equal(deeds[0], 'pools');
  },
);

t.test('a node that moved to another cluster accepts its leases with any serial', async (t) => {
  const dataDir = t.testdir();
  const host = new Host();
  const there = { ...trust, clusterId: 'other' };
  const first = await keep(t, dataDir, host);
  await first.keeper.accept(lease({ serial: 9000 }), trust);
  await first.keeper.forget();
  await first.keeper.stop();
  const second = await keep(t, dataDir, host, null);
  t.equal(second.keeper.lastSerial('other'), 0);
  await second.keeper.accept(lease({ clusterId: 'other', serial: 3 }), there);
  t.match(second.keeper.summary, { state: 'active', serial: 3 });
  t.equal(second.keeper.lastSerial('other'), 3);
  t.throws(() => second.keeper.accept(lease({ clusterId: 'other', serial: 3 }), there), /not newer than/);
  await second.keeper.stop();
  const third = await keep(t, dataDir, host, there);
  t.match(third.keeper.summary, { state: 'active', serial: 3 });
  t.throws(() => third.keeper.accept(lease({ clusterId: 'other', serial: 2 }), there), /not newer than/);
});

t.test('a clock that was already ahead when the lease arrived does not shorten it', async (t) => {
  const dataDir = t.testdir();
  const host = new Host();
  const first = await keep(t, dataDir, host);
  host.wall += 365 * day;
  await first.keeper.accept(lease({ expiresAt: begin + 7 * day }), trust);
  host.pass(hour / 2);
  await first.keeper.stop();
  const { keeper, log } = await keep(t, dataDir, host);
  host.pass(hour / 2);
  keeper.tick();
  t.match(log.at(-1), /the clock stayed ahead/);
  t.match(keeper, { state: 'active', demands: { pools: 'live' } });
  host.pass(7 * day - hour - 1000);
  keeper.tick();
  t.equal(keeper.state, 'warning');
  host.pass(1000);
  keeper.tick();
  t.equal(keeper.state, 'degraded', 'after its term');
});

t.test('a clock that is corrected after the lease arrived is trusted again', async (t) => {
  const host = new Host();
  const { keeper } = await keep(t, t.testdir(), host);
  host.wall += 365 * day;
  await keeper.accept(lease({ expiresAt: begin + 7 * day }), trust);
  host.wall -= 365 * day;
  keeper.tick();
  host.wall += 8 * day;
  keeper.tick();
  host.pass(hour);
  keeper.tick();
  t.equal(keeper.state, 'degraded');
});

t.test('states change on time without an event', async (t) => {
  const deeds: LeaseAction[] = [];
  const keeper = new LeaseKeeper({
    dataDir: t.testdir(),
    logger: createLogger({ name: 'test', level: 'silent' }),
    perform: (action) => deeds.push(action),
    changed: () => undefined,
  });
  t.teardown(() => keeper.stop());
  await keeper.start(trust);
  const now = Date.now();
  await keeper.accept(lease({ issuedAt: now, expiresAt: now + 300, graceMs: 200 }), trust);
  t.equal(keeper.demands.grant.tier, 'premium');
  await until('the end of the term', () => keeper.state === 'expired');
  t.equal(keeper.demands.grant.tier, 'premium', 'its grace');
  await until('the end', () => keeper.state === 'degraded');
  t.equal(keeper.demands.grant.tier, 'free');
  t.strictSame(deeds.map(({ kind }) => kind).slice(-5), [
    'pools',
    'leaveGossip',
    'refuseManifests',
    'limits',
    'renew',
  ]);
});
