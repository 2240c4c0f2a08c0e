import t from 'tap';
import { expiredRevisions, neededRevisions } from './revision-retention.js';
import type { RolloutState } from './state.js';

const stored = [1, 2, 3, ...Array.from({ length: 10 }, (_, index) => 500 + index)].map((revision) => ({
  revision,
  startedAt: revision,
}));

t.test('revisions over either limit expire, but never the ten newest', async (t) => {
  t.same(expiredRevisions(stored, {}, 1000), []);
  t.same(expiredRevisions(stored, { count: 12 }, 1000), [1], "skipped numbers don't count");
  t.same(expiredRevisions(stored, { count: 12, ageMs: 997 }, 1000), [1, 2]);
  t.same(expiredRevisions(stored, { ageMs: 0 }, 1000), [1, 2, 3]);
  t.same(expiredRevisions(stored.slice(0, 9), { ageMs: 0 }, 1000), []);
});

t.test('what nodes run, and what a rollout or its undo uses, is needed', async (t) => {
  const entry = { good: 8, rollout: 7, attempt: 1, undo: false };
  const needed = neededRevisions({
    versions: {
      latest: 1,
      goodRevisions: [2],
      rollouts: [
        {
          revision: 1,
          from: 3,
          buildsOn: [4],
          nodes: [{ previous: 5 }, { previous: 0 }],
        } as unknown as RolloutState,
      ],
    },
    nodes: [
      {
        target: {
          node: 'a',
          attempt: 1,
          restAttempt: 1,
          services: { web: { ...entry, revision: 7, before: 8 } },
        },
        running: 6,
      },
      { target: undefined, running: undefined },
    ],
  });
  t.same([...needed], [1, 2, 3, 4, 5, 6, 7, 8]);
});
