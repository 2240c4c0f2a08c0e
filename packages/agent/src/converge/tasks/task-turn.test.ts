import t from 'tap';
import type { PoolMember } from '../../membership/pool.js';
import { taskNode } from './task-node.js';
import { TaskTurn } from './task-turn.js';

// Two nodes in virtual time, around a run that is due at 60 s. All times are milliseconds.

const task = { service: 'shop', task: 'invoices' };
const due = 60_000;
const member = (name: string, tags = {}): PoolMember => ({
  name,
  address: '10.0.0.1:9896',
  state: 'alive',
  tags: { svc: 'shop:h', ...tags },
  incarnation: 1,
  since: 0,
});
const both = [member('a'), member('b')];
const first = taskNode(task, both) ?? '';
const second = first === 'a' ? 'b' : 'a';
const alone = [member(second)];

interface Story {
  /** The members that a node sees; undefined while it is paused. */
  view(name: string, time: number): readonly PoolMember[] | undefined;
  /** The clocks that stand still during a pause. */
  stopped?: readonly ('uptime' | 'wall')[];
  hasLeft?: boolean;
}

/** The nodes that run the task. The agent looks before the timer fires, which is the worse order. */
function runners({ view, stopped = [], hasLeft = false }: Story): string[] {
  return [first, second].filter((name) => {
    const clocks = { uptime: 0, wall: 0 };
    const turn = new TaskTurn(task, { now: () => clocks.wall, elapsed: () => clocks.uptime });
    let mark: typeof clocks | undefined;
    let seen: readonly PoolMember[] | undefined;
    let lookAt = 0;
    for (let time = 0; ; time += 100) {
      const members = view(name, time);
      for (const clock of ['uptime', 'wall'] as const)
        if (members !== undefined || !stopped.includes(clock)) clocks[clock] += 100;
      if (members === undefined) continue;
      if (members !== seen || clocks.uptime >= lookAt) {
        const node = { name, site: '', address: '' };
        mark = turn.look({ members, node, hasLeft: () => hasLeft }) ? { ...clocks } : undefined;
        [seen, lookAt] = [members, clocks.uptime + turn.againInMs];
      }
      if (clocks.wall < due) continue;
      // As the recorder does.
      const age = (clock: 'uptime' | 'wall') =>
        Math.floor(clocks[clock] / 1000) - Math.floor((mark?.[clock] ?? -due) / 1000);
      return age('uptime') <= 8 && age('wall') <= 8;
    }
  });
}

/** The other node notices it after `noticeMs`, and its end after 1.5 s. */
function pause(start: number, length: number, noticeMs: number): Story['view'] {
  return (name, time) => {
    if (name === first) return time >= start && time < start + length ? undefined : both;
    return time >= start + noticeMs && time < start + length + 1500 ? alone : both;
  };
}

const starts = Array.from({ length: 45 }, (_, index) => 30_100 + index * 700);

t.test('a pause of five seconds neither doubles nor skips a run', async (t) => {
  for (const stopped of [[], ['uptime'], ['uptime', 'wall']] as const) {
    const wrong = starts.filter((start) =>
      [1000, 3000].some((notice) => runners({ view: pause(start, 5000, notice), stopped }).join() !== first),
    );
    t.same(wrong, [], `stopped clocks: ${stopped}`);
  }
});

t.test('a longer pause never doubles a run, and the other node takes over', async (t) => {
  for (const stopped of [[], ['uptime']] as const) {
    for (const length of [7000, 9000, 11_000, 14_000, 25_000, 60_000]) {
      const count = (start: number) => runners({ view: pause(start, length, 1000), stopped }).length;
      t.same(
        starts.filter((start) => count(start) > 1),
        [],
      );
    }
    t.same(runners({ view: pause(46_000, 25_000, 3000), stopped }), [second]);
  }
});

t.test('a mark that a lost agent leaves behind has expired when the other node takes over', async (t) => {
  const lost = (noticed: number) => runners({ view: pause(noticed, due, 0) }).includes(second);
  t.same([lost(49_000), lost(51_000)], [true, false]);
});

t.test('a drain, or its end, skips only a run that is due within its next seconds', async (t) => {
  const drained = [member(first, { drain: 'shop' }), member(second)];
  for (const [before, after] of [
    [both, drained],
    [drained, both],
  ]) {
    for (let at = 55_000; at < 61_000; at += 100) {
      const view: Story['view'] = (name, time) => (time < at + (name === first ? 0 : 400) ? before : after);
      const { length } = runners({ view });
      if (length !== 1 && (length > 1 || at < due - 1500)) t.fail(`${length} runs after a change at ${at}`);
    }
  }
});

t.test('an agent that has left is not awaited like a lost one', async (t) => {
  t.ok(runners({ view: pause(57_000, due, 0), hasLeft: true }).includes(second));
});

t.test('the only node of a service never waits', async (t) => {
  const view: Story['view'] = (name, time) =>
    name === second && time > 30_000 && time < 59_900 ? undefined : alone;
  t.same(runners({ view }), [second]);
});
