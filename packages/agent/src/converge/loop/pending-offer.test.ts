import { t } from 'tap';
import type { ConvergeState, Failure } from '../model/state.js';
import { manifestOf } from '../testing/harness.test.support.js';
import { effectOf, type PendingPart } from './pending-offer.js';

const failure: Failure = { service: 'toy', step: 'run', message: 'no', output: '', undone: true };

/** Revision 1 runs with the content `good`, revision 2 with the content `bad` failed at attempt 2. */
const state = (part: Partial<ConvergeState> = {}): ConvergeState => ({
  ...{ format: 1, manifest: null, services: [], applied: {}, pools: {}, ports: {}, sizes: {}, proxies: [] },
  ...{ drained: [], endedAttempt: '' },
  running: { hash: 'good', revision: 1 },
  failed: { hash: 'bad', revision: 2, attempt: 2, failure },
  ...part,
});

const offer = (hash: string, revision: number, more: Partial<PendingPart> = {}): PendingPart => ({
  ...{ hash, revision, manifest: manifestOf(revision), retryFailed: false, attempt: 3 },
  ...more,
});

t.test('what an offer changes', async (t) => {
  const halfUndone = { hash: 'bad', revision: 2, attempt: 2, failure: { ...failure, undone: false } };
  const table: readonly (readonly [why: string, PendingPart, ConvergeState, unknown])[] = [
    ['new content is applied', offer('new', 3), state(), 'apply'],
    ['also as the first', offer('new', 1), state({ running: null, failed: null }), 'apply'],
    ['what failed here is not', offer('bad', 3), state(), 'ignore'],
    ['except on request', offer('bad', 3, { retryFailed: true }), state(), 'apply'],
    ['what runs is not', offer('good', 1), state(), 'ignore'],
    [
      'a new number for it is noted',
      offer('good', 2),
      state({ failed: null }),
      { running: { hash: 'good', revision: 2 } },
    ],
    [
      'and resolves a failure before it',
      offer('good', 3),
      state(),
      { running: { hash: 'good', revision: 3 }, failed: null },
    ],
    ['it repairs a failed rollback', offer('good', 1), state({ failed: halfUndone }), 'apply'],
    ['but only once', offer('good', 1, { attempt: 2 }), state({ failed: halfUndone }), 'ignore'],
  ];
  for (const [why, offered, before, expected] of table) t.same(effectOf(offered, before), expected, why);
});
