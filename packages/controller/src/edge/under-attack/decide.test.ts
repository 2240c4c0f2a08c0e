import t from 'tap';
import {
  decide,
  type Mode,
  neverAttacked,
  type Observation,
  observe,
  startedByHand,
  stoppedByHand,
} from './decide.js';

const minute = 60_000;
const threshold = {
  services: ['lb'],
  requestsPerSecond: 1000,
  forMs: minute,
  calmMs: 5 * minute,
  minimumMs: 15 * minute,
};

/** The minutes in which the mode went on and off. `rate` gets the minute, and whether the mode is on. */
function switches(
  minutes: number,
  rate: (at: number, isOn: boolean) => number | null,
  first: Mode = neverAttacked,
): number[] {
  let mode = first;
  let observed: Observation | undefined;
  const found: number[] = [];
  for (let at = 0; at <= minutes; at += 1) {
    const isOn = mode.attack !== null;
    observed = observe(observed, rate(at, isOn), threshold, at * minute);
    mode = decide(mode, { ...threshold, ...observed }, at * minute);
    if (isOn !== (mode.attack !== null)) found.push(at);
  }
  return found;
}

t.test('short peaks, rates below the threshold and missing figures start nothing', async (t) => {
  t.same(
    switches(60, (at) => (at % 2) * 9000),
    [],
  );
  t.same(
    switches(60, () => 999),
    [],
  );
  t.same(
    switches(60, () => null),
    [],
  );
});

t.test('the mode lasts for its minimum, and until it has been calm', async (t) => {
  t.same(
    switches(60, (at) => (at < 3 ? 1000 : 0)),
    [1, 16],
  );
  t.same(
    switches(200, (at) => (at < 100 || at === 103 ? 1000 : 0)),
    [1, 109],
  );
});

t.test('a flood that the protection hides doubles the minimum, up to 8 hours', async (t) => {
  const at = switches(1500, (_at, isOn) => (isOn ? 10 : 5000));
  const lengths = at.flatMap((end, index) => (index % 2 === 1 ? end - (at[index - 1] ?? 0) : []));
  t.same(lengths, [15, 30, 60, 120, 240, 480, 480]);
});

t.test('after a quiet hour the minimum is the configured one again', async (t) => {
  t.same(
    switches(200, (at) => (at % 100 < 2 ? 5000 : 0)),
    [1, 16, 101, 116],
  );
});

t.test("missing figures aren't calm, but don't keep the mode on for ever", async (t) => {
  t.same(
    switches(200, (at) => (at < 3 ? 5000 : null)),
    [1, 62],
  );
  t.same(
    switches(200, (at) => (at < 3 ? 5000 : at % 2 === 0 ? null : 0)),
    [1, 62],
  );
});

t.test('by hand it ends on time, unless the threshold takes over', async (t) => {
  const mode = startedByHand(neverAttacked, 'ann', 10 * minute, 0);
  t.same(
    switches(60, () => null, mode),
    [10],
  );
  t.same(
    switches(60, (at) => (at < 12 ? 5000 : 0), mode),
    [25],
  );
  t.equal(decide(mode, undefined, 10 * minute).attack, null);
});

t.test('after a stop by hand the threshold waits', async (t) => {
  t.same(
    switches(60, () => 5000, stoppedByHand(20 * minute, 0)),
    [20],
  );
});
