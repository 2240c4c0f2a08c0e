import { prepare, triggers } from '../testing/simulation/faults.test.support.js';
import { playHistory } from '../testing/simulation/histories.test.support.js';

const seeds = 400;
const [oneOfThree, onlyInstance] = [await prepare({}), await prepare(triggers['surge'] ?? {})];
const failed: { seed: number; violations: string[]; trace: string[] }[] = [];
for (let seed = 1; seed <= seeds; seed += 1) {
  const { host, violations } = await playHistory(seed % 2 === 0 ? oneOfThree : onlyInstance, seed);
  if (violations.length > 0) failed.push({ seed, violations, trace: failed.length === 0 ? host.trace : [] });
}

// Only now, because tap's async hooks slow down every promise.
const { t } = await import('tap');
t.strictSame(failed, [], `${seeds} histories of overlapping changes end well`);
