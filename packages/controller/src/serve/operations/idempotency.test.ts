import { randomBytes } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { createLogger, type Notice, ShoalError } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import type { Actor } from '../../base/callers/actor.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { wrapStore } from '../../base/store/wrap-store.js';
import { PauseReasons } from '../../fleet/nodes/pause-reasons.js';
import type { AnyOperation } from '../../records/feature/rows.js';
import { idempotency } from '../../records/idempotency/feature.js';
import { createDispatcher } from './dispatcher.js';

const ann: Actor = { name: 'ann', role: 'admin', door: 'http' };
const logger = createLogger({ name: 'test', level: 'silent' });
const hourMs = 3_600_000;
const full = new ShoalError('controller-disk-full', 'The disk is full');

/** A store and a clock that outlive their leaders, and operations that do what the test says. */
function createWorld(t: Test) {
  const plain = new MemoryStore();
  const world = {
    time: Date.UTC(2027, 0, 1),
    runs: 0,
    isFull: false,
    holds: new PauseReasons(),
    sealingKey: randomBytes(32) as Buffer | ShoalError,
    change: (_signal: AbortSignal): unknown => ({ run: world.runs }),
    stored: () => plain.list('idempotency/', { limit: 10_000 }),
    async lead() {
      const { sealingKey, holds } = world;
      const given = { store, logger, now: () => world.time };
      const { parts, running } = await idempotency.open({ ...given, sealingKey, isPaused: () => false });
      t.teardown(() => running?.stop());
      const dispatcher = createDispatcher({ ...given, ...parts, operations, parts: {}, holds });
      return (key: string, { name = 'token.create', input = {}, actor = ann } = {}) =>
        dispatcher.call(name, input, actor, AbortSignal.abort(), key);
    },
  };
  const store = wrapStore(plain, {
    transact: (transaction) => (world.isFull ? Promise.reject(full) : plain.transact(transaction)),
  });
  const run = (_input: unknown, { signal }: { signal: AbortSignal }) => {
    world.runs += 1;
    return Promise.resolve(world.change(signal));
  };
  const row = {
    summary: '',
    role: 'operator',
    stream: false,
    http: { method: 'POST', path: '/' },
    run,
  } as const;
  const audit = { input: () => ({}) };
  const operations: AnyOperation<object>[] = [
    { ...row, name: 'token.create', audit },
    { ...row, name: 'recovery.adopt', audit },
    { ...row, name: 'token.list' },
  ];
  return world;
}

t.test('a key stands for one request of one caller', async (t) => {
  const world = createWorld(t);
  const call = await world.lead();
  const input = { uses: 2, site: 'a\ud800' };
  t.same(await call('k', { input }), { run: 1 });
  t.same(await call('"k"', { input: { site: 'a\ud800', uses: 2 } }), { run: 1 });
  const reused = { name: 'ShoalError', reason: 'idempotency-key-reused' };
  await t.rejects(call('k', { input: { ...input, uses: 3 } }), reused);
  await t.rejects(call('k', { input, actor: { ...ann, role: 'operator' } }), reused);
  await t.rejects(call('k', { input, actor: { ...ann, role: 'viewer' } }), {
    name: 'ShoalError',
    reason: 'role-insufficient',
  });
  t.same(await call('k', { input, actor: { ...ann, name: 'bo' } }), { run: 2 });
  await call('empty');
  await t.rejects(call('empty', { name: 'recovery.adopt' }), reused);
  t.same(await call('k', { name: 'token.list' }), { run: 4 }, 'reads ignore the key');
  t.same(await call('', { name: 'token.list' }), { run: 5 });
  for (let guess = 0; guess < 100; guess += 1) await call('k').catch(() => undefined);
  await t.rejects(
    call('k'),
    { name: 'ShoalError', reason: 'refused-too-often' },
    "the first input can't be guessed",
  );
});

t.test('a duplicate waits for the first request, which outlives its connection', async (t) => {
  const world = createWorld(t);
  const call = await world.lead();
  let isDone = false;
  world.change = (signal) => until('the end', () => isDone).then(() => ({ aborted: signal.aborted }));
  const answers = Promise.all([call('k'), call('k'), call('k')]);
  await until('the start', () => world.runs > 0);
  const next = await world.lead();
  await t.rejects(next('k'), { reason: 'idempotency-outcome-unknown', message: /was interrupted/ });
  isDone = true;
  t.same(await answers, Array(3).fill({ aborted: false }));
  t.equal(world.runs, 1);
});

t.test('only a failure that surely changed nothing frees the key', async (t) => {
  const world = createWorld(t);
  const call = await world.lead();
  const free = ['spec-outdated', 'node-unknown', 'secrets-too-many', 'node-not-connected'] as const;
  const unknown = ['internal', 'node-timeout', 'node-disconnected', 'etcd-full', 'store-write-race'] as const;
  for (const reason of [...free, ...unknown]) {
    world.change = () => {
      throw new ShoalError(reason, 'failed');
    };
    await t.rejects(call(reason), { name: 'ShoalError', reason });
  }
  world.change = () => ({});
  const next = await world.lead();
  for (const retry of [call, next]) {
    for (const reason of free) t.same(await retry(reason), {}, reason);
    for (const reason of unknown)
      await t.rejects(retry(reason), { reason: 'idempotency-outcome-unknown', message: RegExp(reason) });
  }
});

t.test('a full disk and a hold leave new keys free, and withhold no answer', async (t) => {
  const world = createWorld(t);
  const call = await world.lead();
  world.change = () => {
    world.isFull = true;
    return { run: world.runs };
  };
  await t.rejects(
    call('old'),
    { name: 'ShoalError', reason: full.reason },
    'the audit log has no room for the outcome',
  );
  t.same(await call('old'), { run: 1 });
  await t.rejects(call('new'), { name: 'ShoalError', reason: full.reason });
  world.isFull = false;
  world.change = () => ({ run: world.runs });
  const pause = new ShoalError('leadership-unconfirmed', 'Paused');
  world.holds.set({ notice: { code: 'test' } as Notice, allows: [], pause });
  t.same(await call('old'), { run: 1 });
  await t.rejects(call('new'), { name: 'ShoalError', reason: pause.reason });
  world.holds.release('test');
  t.same(await call('new'), { run: 2 });
});

t.test('a key expires after 24 hours, and is then deleted', async (t) => {
  const timers = t.capture(globalThis, 'setInterval', setInterval);
  const world = createWorld(t);
  const call = await world.lead();
  const prune = timers.args()[0]?.[0] as () => void;
  await call('a');
  await call('b');
  world.time += 24 * hourMs - 1;
  await call('c');
  t.same(await call('a'), { run: 1 });
  world.time += 1;
  prune();
  t.same(await call('a'), { run: 4 });
  await setImmediate();
  t.equal((await world.stored()).length, 2, 'c and the new a');
  t.same(await (await world.lead())('a'), { run: 4 });
});

t.test('stored bytes are limited for each answer and each caller', async (t) => {
  const world = createWorld(t);
  const call = await world.lead();
  const large = { text: 'x'.repeat(70_000) };
  world.change = () => large;
  t.same(await call('large'), large);
  await t.rejects(call('large'), { name: 'ShoalError', reason: 'idempotency-answer-not-kept' });
  world.change = () => ({ text: 'x'.repeat(40_000) });
  await Promise.all(Array.from({ length: 100 }, (_, index) => call(`k${index}`).catch(() => undefined)));
  const { runs } = world;
  await t.rejects(call('more'), { name: 'ShoalError', reason: 'idempotency-keys-too-many' });
  await t.resolves(call('k0'));
  t.equal(world.runs, runs);
  const bytes = (await world.stored()).reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  t.ok(bytes <= 4 * 2 ** 20, `${bytes} bytes`);
  await t.resolves(call('more', { actor: { ...ann, name: 'bo' } }));
  world.time += 24 * hourMs;
  await t.resolves(call('more'));
});

t.test('without the sealing key that stored it, nothing runs again', async (t) => {
  const world = createWorld(t);
  await (await world.lead())('k');
  world.sealingKey = new ShoalError('secrets-key-missing', 'secrets.key is missing');
  await t.rejects((await world.lead())('k'), { name: 'ShoalError', reason: 'secrets-key-missing' });
  world.sealingKey = randomBytes(32);
  await t.rejects((await world.lead())('k'), { name: 'ShoalError', reason: 'idempotency-key-reused' });
  t.equal(world.runs, 1);
});
