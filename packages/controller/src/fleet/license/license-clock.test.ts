import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type ClockReading, createLogger } from '@shoal/common';
import { TestVendor } from '@shoal/common/testing';
import t, { type Test } from 'tap';
import type { Actor } from '../../base/callers/actor.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { LicenseKeeper } from './license-keeper.js';
import { StoredClock } from './stored-clock.js';

const hour = 3_600_000;
const day = 24 * hour;
const start = Date.parse('2026-03-01T00:00:00Z');
const ann: Actor = { name: 'ann', role: 'admin', door: 'grpc' };

/** A controller's host whose clock the test sets. */
async function world(t: Test, wall = start) {
  const clock = { wall, bootTime: 1000, bootId: 'boot-1' };
  const store = new MemoryStore();
  const vendor = await TestVendor.create(() => start);
  const log: string[] = [];
  const logger = createLogger({
    name: 'test',
    level: 'info',
    destination: { write: (line) => log.push(line) },
  });
  const read = (): ClockReading => ({ ...clock });
  const open = async (file?: string): Promise<LicenseKeeper> => {
    const kept = await StoredClock.open({ store, read, logger });
    const keeper = await LicenseKeeper.open({
      ...{ store, clusterId: 'c1', trust: vendor.trust, clock: kept, logger },
      ...(file === undefined ? {} : { file }),
      leaseTtlMs: undefined,
      fleet: () => ({ places: [], contents: [] }),
    });
    t.teardown(() => keeper.stop());
    return keeper;
  };
  /** The host runs for this time, and the license is checked every minute. */
  const run = async (keeper: LicenseKeeper, ms: number): Promise<void> => {
    for (let passed = 0; passed < ms; passed += Math.min(ms, 60_000)) {
      clock.wall += Math.min(ms, 60_000);
      clock.bootTime += Math.min(ms, 60_000);
      await keeper.check();
    }
  };
  /** The host is off for this time, then boots. */
  const off = (ms: number): void => {
    clock.wall += ms;
    clock.bootId += '-later';
    clock.bootTime = 30_000;
  };
  return { clock, store, vendor, log, open, run, off };
}

t.test("setting the clock back doesn't extend a license, even with restarts and reboots", async (t) => {
  const w = await world(t);
  const keeper = await w.open();
  await keeper.install(await w.vendor.issue({ id: 'L-1', expiresAt: start + 3 * hour, graceMs: hour }), ann);
  await w.run(keeper, 2 * hour);
  w.clock.wall -= 300 * day;
  await w.run(keeper, 1.5 * hour);
  t.equal(keeper.effective.state, 'grace');
  t.match(keeper.warnings(), [
    { message: /expired/ },
    {
      message:
        /^On the controller's host the clock is behind by 300d; until it is corrected, elapsed time is measured without it$/,
    },
  ]);
  await keeper.stop();
  const rebooted = await w.open();
  w.clock.bootId = 'boot-2';
  w.clock.bootTime = 10;
  await rebooted.check();
  t.equal(rebooted.effective.state, 'grace', 'the time from the last run is kept');
  await w.run(rebooted, hour);
  t.equal(rebooted.effective.state, 'expired');
});

t.test("a clock in 2100 doesn't end a license immediately, but gives a warning", async (t) => {
  const w = await world(t);
  const keeper = await w.open();
  await keeper.install(await w.vendor.issue({ id: 'L-1', tier: 'premium' }), ann);
  const far = Date.parse('2100-01-01T00:00:00Z') - start;
  w.clock.wall += far;
  await w.run(keeper, hour / 2);
  t.match(keeper.view(), {
    tier: 'premium',
    status: 'active',
    warnings: [{ message: /clock is ahead by .*unless the clock is corrected/ }],
  });
  t.match(w.log.join(''), /the clock jumped ahead by/);
  w.clock.wall -= far;
  await w.run(keeper, hour / 2);
  t.match(
    keeper.view(),
    { tier: 'premium', status: 'active', warnings: [] },
    'and back: nothing has expired',
  );
  w.clock.wall += far;
  await w.run(keeper, hour + 60_000);
  t.match(keeper.view(), { tier: 'free', status: 'expired' }, 'a clock that stays changed is accepted');
  t.match(w.log.join(''), /the clock stayed ahead, so its time is now used/);
  w.clock.wall -= far;
  await w.run(keeper, hour);
  t.match(
    keeper.view(),
    { tier: 'free', warnings: [{ message: /expired/ }, { message: /clock is behind/ }] },
    "setting it back doesn't restore a license",
  );
  await t.rejects(keeper.install(await w.vendor.issue({ id: 'L-1', tier: 'premium' }), ann), {
    code: 'failed_precondition',
  });
  const toCome = await w.vendor.issue({ id: 'L-9', notBefore: start + 30 * day });
  await t.rejects(keeper.install(toCome, ann), { code: 'failed_precondition' }, 'nor a future one');
  const fresh = await w.vendor.issue({ id: 'L-2', tier: 'premium' });
  t.match(
    await keeper.preview(fresh),
    { tier: 'premium', licenseId: 'L-2', warnings: [], outcome: { counts: 'now' } },
    'an unknown license would reset it',
  );
  t.match(keeper.view(), {
    tier: 'free',
    warnings: [{ message: /expired/ }, { message: /clock is behind/ }],
  });
  t.match(
    await keeper.install(fresh, ann),
    { tier: 'premium', licenseId: 'L-2', warnings: [] },
    'and does so once it is installed',
  );
});

t.test("a license can't be installed with a clock in 1970, and the error says what to do", async (t) => {
  const w = await world(t, 1000);
  const keeper = await w.open();
  await t.rejects(keeper.install(await w.vendor.issue(), ann), {
    code: 'failed_precondition',
    message: /clock/,
    hint: /clock/,
  });
  w.clock.wall = start + hour;
  await w.run(keeper, 2 * hour);
  await keeper.install(await w.vendor.issue({ tier: 'premium' }), ann);
  t.equal(keeper.effective.state, 'active');
  await keeper.stop();
  w.clock.wall = 1000;
  const again = await w.open();
  t.equal(again.effective.state, 'active', 'the time is known after the clock was correct once');
});

t.test('a license issued while the host was off applies after the boot', async (t) => {
  const w = await world(t);
  const file = join(t.testdir(), 'license');
  const { wall } = w.clock;
  await writeFile(file, await w.vendor.issue({ id: 'old', tier: 'premium', expiresAt: wall + 20 * day }));
  const keeper = await w.open(file);
  await w.run(keeper, hour);
  await keeper.stop();
  w.off(26 * hour);
  const made = { issuedAt: w.clock.wall - hour, notBefore: w.clock.wall - hour };
  const fresh = await w.vendor.issue({ id: 'new', tier: 'premium', ...made });
  await writeFile(file, fresh);
  const booted = await w.open(file);
  t.match(booted.view(), { licenseId: 'new', status: 'active', problems: [] });
  t.equal(booted.now(), made.issuedAt, "the clock isn't trusted beyond that");
  await booted.stop();
  w.off(26 * hour);
  const third = { issuedAt: w.clock.wall - 25 * hour, notBefore: w.clock.wall - hour };
  await writeFile(file, await w.vendor.issue({ id: 'third', tier: 'enterprise', ...third }));
  t.match(
    (await w.open(file)).view(),
    { licenseId: 'third', status: 'active' },
    'one that started in the meantime',
  );
});

t.test('such a license can be installed even if the clock started in 1970', async (t) => {
  const w = await world(t, 1000);
  const keeper = await w.open();
  w.clock.wall = start + 2 * hour;
  const first = await w.vendor.issue({ id: 'L-1', tier: 'e-commerce' });
  t.match(await keeper.preview(first), { licenseId: 'L-1', outcome: { counts: 'now' } });
  t.ok(keeper.now() < day, 'a preview changes nothing');
  t.match(await keeper.install(first, ann), { licenseId: 'L-1', outcome: { counts: 'now' } });
  w.off(40 * day);
  const later = { issuedAt: start + 20 * day, notBefore: start + 30 * day };
  const second = await w.vendor.issue({ id: 'L-2', tier: 'premium', ...later });
  t.match(
    await keeper.install(second, ann),
    { licenseId: 'L-1', outcome: { counts: 'later' } },
    "while a license applies, a jump of the clock isn't trusted",
  );
});

t.test("a clock that was briefly ahead doesn't start a future license", async (t) => {
  const w = await world(t);
  const keeper = await w.open();
  await keeper.install(await w.vendor.issue({ id: 'L-1', notBefore: start + 30 * day }), ann);
  w.clock.wall += 80 * 365 * day;
  await w.run(keeper, hour / 2);
  t.match(keeper.view(), { status: 'none', next: [{ licenseId: 'L-1' }] });
  t.ok(keeper.now() <= start + hour);
});

t.test("the clock can't restore an expired license", async (t) => {
  const w = await world(t);
  const file = join(t.testdir(), 'license');
  const term = { expiresAt: start + 3 * hour, graceMs: hour };
  const text = await w.vendor.issue({ id: 'L-1', tier: 'premium', ...term });
  await writeFile(file, text);
  const keeper = await w.open(file);
  await w.run(keeper, 5 * hour);
  t.equal(keeper.effective.state, 'expired');
  await keeper.stop();
  await rm(file);
  w.clock.wall = start + 60_000;
  const again = await w.open();
  await t.rejects(again.preview(text), { code: 'failed_precondition', message: /expired/ });
  await t.rejects(again.install(text, ann), { code: 'failed_precondition', message: /expired/ });
  t.ok(again.now() >= start + 5 * hour, 'the time is unchanged');
});

t.test('the trusted time is only reset with a license that is installed', async (t) => {
  const w = await world(t);
  const keeper = await w.open();
  for (let count = 1; count <= 10; count += 1)
    await keeper.install(await w.vendor.issue({ id: `old-${count}`, expiresAt: start + count * day }), ann);
  w.clock.wall += 900 * day;
  await w.run(keeper, 2 * hour);
  const toCome = await w.vendor.issue({
    id: 'later',
    notBefore: w.clock.wall + day,
    expiresAt: w.clock.wall + 9 * day,
  });
  t.match(
    await keeper.install(toCome, ann),
    { next: [{ licenseId: 'later' }] },
    'expired licenses make room',
  );
  t.equal(keeper.view().problems.length, 9, 'the one that expired first is removed');
  const burnt = keeper.now();
  w.clock.wall = start + hour;
  await keeper.check();
  const fresh = await w.vendor.issue({ id: 'fresh', tier: 'premium' });
  await t.rejects(keeper.install(fresh, ann), { code: 'resource_exhausted' });
  t.ok(keeper.now() >= burnt, 'no trace of a license without room');
  await keeper.remove('later', ann);
  const transact = w.store.transact.bind(w.store);
  w.store.transact = async () => {
    throw new Error('disk full');
  };
  await t.rejects(keeper.install(fresh, ann), /disk full/);
  t.ok(keeper.now() >= burnt, "nor of one that couldn't be stored");
  w.store.transact = transact;
  t.match(await keeper.install(fresh, ann), { status: 'expiring' });
  t.ok(keeper.now() < start + day);
});
