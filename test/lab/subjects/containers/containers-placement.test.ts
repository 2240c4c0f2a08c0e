import { figuresText, playHistories } from '@shoal/controller/testing/placement-simulation';
import t from 'tap';

// 10,000 simulated histories of placements.

const seeds = 10_000;

t.test('10,000 seeded histories: constraints hold, no needless moves, reasons match', async (t) => {
  const { figures, violations } = playHistories(1, seeds);
  t.strictSame(violations.slice(0, 5), []);
  t.ok(figures.avoidable < figures.searched / 100, 'new instances rarely take the only place of another');
  t.comment(`${seeds} seeds, ${violations.length} failed: ${figuresText(figures)}`);
});
