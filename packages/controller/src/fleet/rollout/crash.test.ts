import t from 'tap';
import { killAtEachTransition, killAtRandom, simulate } from './crash.test.support.js';
import { scenarios } from './crash-scenarios.test.support.js';

t.setTimeout(180_000);

t.test('a rollout ends correctly if the controller is killed at any transition', async (t) => {
  let runs = 0;
  let kills = 0;
  let transitions = 0;
  for (const scenario of scenarios) {
    const played = await killAtEachTransition(scenario);
    t.same(played.wrong.slice(0, 5), [], scenario.name);
    runs += played.runs;
    kills += played.kills;
    transitions += played.transitions;
  }
  t.ok(kills >= 0.9 * runs, 'nearly every run was killed');
  t.comment(`${scenarios.length} scenarios, ${transitions} transitions, ${runs} runs, ${kills} kills`);
});

t.test('changing the wall clock neither expires nor delays anything', async (t) => {
  const day = 86_400_000;
  const timed = scenarios.filter(({ name, policy }) => /lies still/.test(name) || policy.canary?.promote);
  t.equal(timed.length, 2);
  const wrong: string[] = [];
  const plans = [[], [{ transaction: 2, point: 'acted' }]] as const;
  for (const scenario of timed) {
    for (const plan of plans) {
      const { ticks } = await simulate(scenario, plan);
      for (let tick = 1; tick < ticks; tick += 2) {
        for (const ms of [-day, day]) {
          const name = `${scenario.name}, set by ${ms} at ${tick}`;
          const run = await simulate({ ...scenario, name, clockSet: [{ tick, ms }] }, plan);
          wrong.push(...run.wrong);
          // Recording the changed clock is also a transition, so the kill happens a little earlier.
          if (Math.abs(run.ticks - ticks) > 1) wrong.push(`${name}: ${run.ticks} ticks instead of ${ticks}`);
        }
      }
    }
  }
  t.same(wrong.slice(0, 5), []);
});

t.test('a rollout ends correctly if the controller is killed repeatedly at random', async (t) => {
  const seeds = 150;
  const { wrong, kills } = await killAtRandom(seeds);
  t.same(wrong.slice(0, 5), []);
  t.comment(`${seeds} runs, ${kills} kills`);
});
