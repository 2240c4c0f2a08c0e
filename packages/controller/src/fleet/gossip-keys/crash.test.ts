import t from 'tap';
import { advance, beginRotation, firstRing } from './machine.js';
import type { KeyRing } from './ring.js';
import { runningRotation } from './ring.js';

/**
 * Searches all possible orders of events in a rotation, with a controller and two agents that can be killed,
 * disconnected and restored between any two actions. It uses the real state machine, and models driver and
 * agents: a ring is stored before it is sent, the controller's own member gets it first, and agents store
 * keys before their gossip uses and reports them.
 */
interface Agent {
  readonly disk: readonly string[];
  /** Keys in its gossip, the primary one first; null: its process is down. */
  readonly gossip: readonly string[] | null;
  readonly isLinked: boolean;
  /** Keys that were sent to it; they may arrive after the connection broke. */
  readonly inbox: readonly string[] | null;
  /** Keys that it last reported on the current connection. */
  readonly reported: readonly string[];
}

interface World {
  readonly ring: KeyRing;
  /** Keys of the controller's own member; null: its process is down. */
  readonly own: readonly string[] | null;
  /** Members that haven't been sent the stored ring yet: the controller's own (-1), and agents. */
  readonly unsent: readonly number[];
  readonly agents: readonly Agent[];
}

const by = { name: 'ann', door: 'grpc' } as const;
const options = { settleMs: 0, newKey: (): string => 'b' };
const keysOf = ({ keys }: KeyRing): string[] => keys.map(({ fingerprint }) => fingerprint);
const stateOf = (held: readonly string[]) => ({ primary: held[0] ?? '', held });

function begin(): World {
  const first = firstRing('a', 0);
  const ring = beginRotation(first, { ...options, at: 0, by, reason: '', ignored: [] });
  const agent: Agent = { disk: ['a'], gossip: ['a'], isLinked: true, inbox: null, reported: ['a'] };
  return { ring, own: ['a'], unsent: [-1, 0, 1], agents: [agent, agent] };
}

function withAgent(world: World, index: number, part: Partial<Agent>): World {
  return { ...world, agents: world.agents.map((agent, i) => (i === index ? { ...agent, ...part } : agent)) };
}

/**
 * The driver's turn: it observes, advances and stores, once the previous ring has been sent to all members.
 */
function drive(world: World): World | undefined {
  const { own, ring, agents, unsent } = world;
  if (own === null || unsent.includes(-1)) return undefined;
  const members = new Map(
    agents.map(({ isLinked, reported }, i) => [
      `agent-${i}`,
      // The state machine doesn't wait for offline members.
      {
        presence: isLinked ? ('connected' as const) : ('offline' as const),
        enrolledAt: 1,
        keys: stateOf(reported),
      },
    ]),
  );
  members.set('controller', { presence: 'connected', enrolledAt: 0, keys: stateOf(own) });
  const next = advance(ring, { at: 0, members }, options);
  if (next === ring) return undefined;
  // What is stored is JSON.
  const stored = JSON.parse(JSON.stringify(next)) as KeyRing;
  const isSent = next.keys === ring.keys;
  return { ...world, ring: stored, unsent: isSent ? unsent : [-1, ...agents.map((_, i) => i)] };
}

function send(world: World, to: number): World | undefined {
  const { own, ring, unsent } = world;
  if (own === null || !unsent.includes(to) || (to !== -1 && unsent.includes(-1))) return undefined;
  const rest = { ...world, unsent: unsent.filter((it) => it !== to) };
  if (to === -1) return { ...rest, own: keysOf(ring) };
  return world.agents[to]?.isLinked === true ? withAgent(rest, to, { inbox: keysOf(ring) }) : rest;
}

type Act = (world: World, agent: Agent, index: number) => World | undefined;

const agentActs: Readonly<Record<string, Act>> = {
  store: (world, { gossip, inbox }, i) =>
    gossip === null || inbox === null ? undefined : withAgent(world, i, { disk: inbox, inbox: null }),
  use: (world, { gossip, disk }, i) =>
    gossip === null || gossip === disk ? undefined : withAgent(world, i, { gossip: disk }),
  report: (world, { gossip, isLinked }, i) =>
    gossip === null || !isLinked ? undefined : withAgent(world, i, { reported: gossip }),
  link: (world, { gossip, isLinked }, i) =>
    gossip === null || isLinked || world.own === null || world.unsent.includes(-1)
      ? undefined
      : withAgent(world, i, { isLinked: true, reported: gossip, inbox: keysOf(world.ring) }),
  start: (world, { gossip, disk }, i) =>
    gossip === null ? withAgent(world, i, { gossip: disk }) : undefined,
};

const faults: Readonly<Record<string, Act>> = {
  kill: (world, { gossip }, i) =>
    gossip === null ? undefined : withAgent(world, i, { gossip: null, isLinked: false, inbox: null }),
  cut: (world, { isLinked }, i) => (isLinked ? withAgent(world, i, { isLinked: false }) : undefined),
};

function killController(world: World): World | undefined {
  if (world.own === null) return undefined;
  const agents = world.agents.map((agent) => ({ ...agent, isLinked: false }));
  return { ...world, own: null, unsent: [], agents };
}

function startController(world: World): World | undefined {
  return world.own === null ? { ...world, own: keysOf(world.ring) } : undefined;
}

function ofAgents(world: World, acts: Readonly<Record<string, Act>>): (World | undefined)[] {
  return Object.values(acts).flatMap((act) => world.agents.map((agent, i) => act(world, agent, i)));
}

/** What can happen next when nothing fails. */
function steps(world: World): World[] {
  const sends = world.unsent.map((to) => send(world, to));
  return [startController(world), drive(world), ...sends, ...ofAgents(world, agentActs)].filter(
    (next) => next !== undefined,
  );
}

/** The same for worlds that only differ in the agents' names. */
function name({ ring, own, unsent, agents }: World): string {
  const { rotation } = ring;
  const named = agents.map((agent, i) => JSON.stringify([agent, unsent.includes(i)])).sort();
  return JSON.stringify([
    keysOf(ring),
    rotation?.stage,
    rotation?.usedByAllSince,
    own,
    unsent.includes(-1),
    named,
  ]);
}

/** Running members that can't read the messages of another running one. */
function deaf({ own, agents }: World): string[] {
  const running = [own, ...agents.map(({ gossip }) => gossip)].filter((held) => held !== null);
  return running.flatMap((hearer) =>
    running.filter(([primary = '']) => !hearer.includes(primary)).map((speaker) => `${speaker} by ${hearer}`),
  );
}

/** Without faults, the rotation ends from here, with the steps in this order. */
function isDone(world: World): boolean {
  let present = world;
  for (let turn = 0; turn < 200; turn += 1) {
    if (
      runningRotation(present.ring) === null &&
      present.agents.every(({ gossip }) => gossip?.join() === 'b')
    )
      return true;
    const before = name(present);
    const next = steps(present).find((candidate) => name(candidate) !== before);
    if (next === undefined) return false;
    present = next;
  }
  return false;
}

t.test(
  'members can read each other and the rotation ends, no matter who is killed or disconnected when',
  async (t) => {
    const first = begin();
    const seen = new Set([name(first)]);
    const stages = new Set<string | undefined>();
    const waiting = [first];
    const failed: string[] = [];
    for (let world = waiting.pop(); world !== undefined; world = waiting.pop()) {
      stages.add(world.ring.rotation?.stage);
      const unheard = deaf(world);
      if (unheard.length > 0) failed.push(`${unheard.join('; ')} in ${name(world)}`);
      if (!isDone(world)) failed.push(`stuck in ${name(world)}`);
      if (failed.length > 0) break;
      const broken = [killController(world), ...ofAgents(world, faults)].filter((next) => next !== undefined);
      for (const next of [...steps(world), ...broken]) {
        const key = name(next);
        if (seen.has(key)) continue;
        seen.add(key);
        waiting.push(next);
      }
    }
    t.same(failed, []);
    t.same([...stages].sort(), ['done', 'installing', 'removing', 'using']);
    t.ok(seen.size > 1000, `${seen.size} states`);
    t.comment(`${seen.size} states`);
  },
);
