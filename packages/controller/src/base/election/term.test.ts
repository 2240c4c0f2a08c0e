import { setImmediate as nextTurn } from 'node:timers/promises';
import { type ControllerMessage, createLogger, type ShoalError } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { Outbox } from '../../fleet/nodes/outbox.js';
import { unconfirmedError } from '../roster/leadership.js';
import { MemoryStore } from '../store/memory-store.js';
import { Term } from './term.js';

const later = () => performance.now() + 600_000;

async function openTerm(stop: () => Promise<void> = async () => undefined) {
  const store: { onLost?: (error: ShoalError) => void } = {};
  const term = new Term(1, later(), {
    electionKeys: {
      storeOf: async (_term, options) => {
        Object.assign(store, options);
        return new MemoryStore();
      },
    },
    lead: async (_leadership, stops) => stops.add('part', stop),
    storeProblem: () => undefined,
    changed: () => undefined,
    logger: createLogger({ name: 'test', level: 'silent' }),
  });
  await until('it is open', () => term.phase === 'open');
  return { term, store };
}

t.test(
  'after a freeze, nothing is sent until etcd confirms the lease, even before any timer runs',
  async (t) => {
    const { term } = await openTerm();
    const sent: ControllerMessage[] = [];
    const outbox = new Outbox({ write: (message) => sent.push(message) > 0, once: () => 0, permit: term });
    term.confirm(performance.now() + 20);
    outbox.put({ removed: true });
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30);
    await Promise.resolve();
    t.same(sent, []);
    term.confirm(later());
    await nextTurn();
    t.same(sent, [{ sequence: 1, removed: true }]);
    await term.finish();
  },
);

t.test('no renewal brings it back after a write with an unknown outcome', async (t) => {
  const { term, store } = await openTerm();
  store.onLost?.(unconfirmedError());
  term.confirm(later());
  t.equal(term.isHeld(), false);
  await term.finish();
});

t.test("a part that doesn't stop can't hold up the next leader", async (t) => {
  const { term } = await openTerm(() => new Promise(() => undefined));
  void term.finish();
  await until('it is over', () => term.isOver);
  t.equal(term.isHeld(), false);
});

t.test('an opening that hangs gives way, and says why', async (t) => {
  const term = new Term(1, later(), {
    electionKeys: { storeOf: async () => new MemoryStore() },
    lead: () => new Promise(() => undefined),
    storeProblem: () => undefined,
    changed: () => undefined,
    logger: createLogger({ name: 'test', level: 'silent' }),
    openMs: 10,
  });
  await until('it is over', () => term.isOver);
  t.match(term.failure?.message, /took too long$/);
});
