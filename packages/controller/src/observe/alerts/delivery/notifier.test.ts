import { createLogger } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { alertNamed } from '../facts.test.support.js';
import { Notifier } from './notifier.js';

const minute = 60_000;

/** A notifier whose receiver fails while `state.fails`, with a clock of its own. */
function setUp(receiver: { readonly repeatMs?: number } = {}) {
  const state = { fails: true, tries: 0, told: 0, now: 100_000 };
  const notifier = new Notifier({
    receiver: {
      ...receiver,
      name: 'webhook a.example',
      send: async () => {
        state.tries += 1;
        if (state.fails) throw new Error('the server answered 503');
      },
    },
    told: {},
    afterMs: 0,
    repeatMs: 60 * minute,
    compose: () => ({ cluster: 'shop', console: '', alerts: [] }),
    onTold: () => {
      state.told += 1;
    },
    logger: createLogger({ name: 'test', level: 'silent' }),
    now: () => state.now,
  });
  /** Offers the alert each second, and returns how often it was tried. */
  const pass = async (ms: number): Promise<number> => {
    const before = state.tries;
    for (const end = state.now + ms; state.now < end; state.now += 1000) {
      notifier.deliver([alertNamed('web', { isDue: true })]);
      await new Promise((resolve) => setImmediate(resolve));
    }
    return state.tries - before;
  };
  return { state, notifier, pass };
}

t.test('a receiver that fails is tried with growing pauses, then only with each repetition', async (t) => {
  const { state, notifier, pass } = setUp();
  t.equal(await pass(minute), 4, 'after 0, 5, 15 and 35 s');
  t.match(notifier.problem, { since: 100_000, failures: 4, message: 'the server answered 503' });
  const first = await pass(60 * minute);
  t.ok(first > 10 && first < 20, `${first} tries in an hour`);
  t.ok((await pass(59 * minute)) <= 1);
  state.fails = false;
  await pass(61 * minute);
  t.equal(notifier.problem, undefined);
});

t.test('a receiver that ends alerts without a repetition is tried at least that often', async (t) => {
  const { pass } = setUp({ repeatMs: minute });
  await pass(20 * minute);
  t.equal(await pass(10 * minute), 10);
});

t.test('once accepted, a message is not sent again', async (t) => {
  const { state, pass } = setUp();
  state.fails = false;
  t.equal(await pass(59 * minute), 1);
  t.equal(state.told, 1);
  t.equal(await pass(2 * minute), 1, 'until it is repeated');
});

t.test('a slow receiver gets one message at a time, and stopping interrupts it', async (t) => {
  let tries = 0;
  const notifier = new Notifier({
    receiver: {
      name: 'slow',
      send: (_message, signal) => {
        tries += 1;
        return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
      },
    },
    told: {},
    afterMs: 0,
    repeatMs: minute,
    compose: () => ({ cluster: 'shop', console: '', alerts: [] }),
    onTold: () => {},
    logger: createLogger({ name: 'test', level: 'silent' }),
    now: () => 5000,
  });
  for (let i = 0; i < 5; i += 1) notifier.deliver([alertNamed('web', { isDue: true })]);
  await until('the receiver is asked', () => tries > 0);
  await notifier.stop();
  t.equal(tries, 1);
  t.equal(notifier.problem, undefined);
});
