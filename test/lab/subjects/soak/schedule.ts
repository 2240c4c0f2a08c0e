import { releaseActions, type Span } from './history.js';

/** One action of a round. As text: `wait 5, power primary for 60`. */
export interface Step {
  /** Seconds after the previous step has taken effect. */
  readonly wait: number;
  readonly action: string;
  /** One of the action's targets; empty if it has none. */
  readonly target: string;
  /** How long it lasts, if it doesn't end by itself; otherwise 0. */
  readonly seconds: number;
}

/** Steps that overlap. The cluster must heal after each round. */
export type Round = readonly Step[];

/** What drawing needs to know about the actions, by name. */
export type Catalog = Readonly<
  Record<string, { readonly targets?: readonly string[]; readonly begin?: unknown }>
>;

const stepsPerRound = 3;
const waits = [0, 1, 3, 6, 12];
/** Shorter and longer than a failover may take. */
const durations = [20, 60];

const pairOf = (one: string, other: string): string => [one, other].sort().join(' ');

/** Each pair of these actions. */
export function pairsOf(actions: readonly string[]): string[] {
  return actions.flatMap((one, at) => actions.slice(at + 1).map((other) => pairOf(one, other)));
}

/** The pairs of actions that were really in effect together. */
export function overlappingPairs(spans: readonly Span[]): string[] {
  return spans.flatMap((one, at) =>
    spans
      .slice(at + 1)
      .filter(({ from, to }) => from < one.to && one.from < to)
      .map((other) => pairOf(one.action, other.action)),
  );
}

/** Draws a round. It has an untried pair while there is one, and as many more as its next actions can add. */
export function drawRound(catalog: Catalog, tried: ReadonlySet<string>, random: () => number): Round {
  const pick = <T>(list: readonly T[]): T | undefined => list[Math.floor(random() * list.length)];
  const names = Object.keys(catalog);
  const untried = (actions: readonly string[]): string[] =>
    pairsOf(actions).filter((pair) => !tried.has(pair));
  const chosen = pick(untried(names))?.split(' ') ?? [];
  if (random() < 0.5) chosen.reverse();
  while (chosen.length < Math.min(stepsPerRound, names.length)) {
    const left = names.filter((name) => !chosen.includes(name));
    const gain = (name: string): number => untried([...chosen, name]).length;
    const best = Math.max(...left.map(gain));
    chosen.push(pick(left.filter((name) => gain(name) === best)) ?? '');
  }
  return chosen.map((action, at) => ({
    wait: at === 0 ? 0 : (pick(waits) ?? 0),
    action,
    target: pick(catalog[action]?.targets ?? []) ?? '',
    seconds: catalog[action]?.begin === undefined ? 0 : (pick(durations) ?? 0),
  }));
}

/** Adds a release of the blog: beside a change of the shop if the round has one, and to half of the other rounds. */
export function withBlogRelease(round: Round, random: () => number): Round {
  const shopAt = round.findIndex(({ action }) => releaseActions.shop.includes(action));
  if (round.some(({ action }) => action === 'blog') || (shopAt < 0 && random() < 0.5)) return round;
  const at = shopAt < 0 ? Math.floor(random() * round.length) : shopAt;
  const step = { wait: 0, action: 'blog', target: random() < 0.5 ? 'good' : 'broken', seconds: 0 };
  return round.toSpliced(at + Math.round(random()), 0, step);
}

/** A line of a schedule. */
export function formatRound(round: Round): string {
  const words = ({ wait, action, target, seconds }: Step) => [
    wait && `wait ${wait},`,
    action,
    target,
    seconds && `for ${seconds}`,
  ];
  return round.map((step) => words(step).filter(Boolean).join(' ')).join('; ');
}

/**
 * Reads a schedule: a round on each line, and comments after `#`.
 * @throws Error that names the line
 */
export function parseSchedule(text: string, catalog: Catalog): Round[] {
  const parseStep = (step: string, line: number): Step => {
    const [, wait = 0, action = '', target = '', seconds = 0] =
      /^(?:wait (\d+), )?(\S+)(?: (\S+))?(?: for (\d+))?$/.exec(step) ?? [];
    if (!Object.hasOwn(catalog, action))
      throw new Error(
        `line ${line}: expected a step such as "wait 5, power primary for 60", found "${step}"`,
      );
    const { targets = [''] } = catalog[action] ?? {};
    if (!targets.includes(target))
      throw new Error(`line ${line}: ${action} has no target "${target}". See --help.`);
    return { wait: Number(wait), action, target, seconds: Number(seconds) };
  };
  return text.split(/\r\n?|\n/).flatMap((line, at) => {
    const steps = line.replace(/#.*/, '').replace(/\s+/g, ' ').trim();
    return steps === '' ? [] : [steps.split(';').map((step) => parseStep(step.trim(), at + 1))];
  });
}

/** Leaves out rounds and steps for as long as the schedule still `fails`. */
export async function shrink(
  rounds: readonly Round[],
  fails: (rounds: readonly Round[]) => Promise<boolean>,
): Promise<readonly Round[]> {
  const fewerRounds =
    rounds.length > 1 ? [rounds.slice(-1), ...rounds.slice(1).map((_, at) => rounds.toSpliced(at, 1))] : [];
  const fewerSteps = rounds.flatMap((round, at) =>
    round.length > 1 ? round.map((_, step) => rounds.with(at, round.toSpliced(step, 1))) : [],
  );
  for (const shorter of [...fewerRounds, ...fewerSteps]) {
    if (await fails(shorter)) return shrink(shorter, fails);
  }
  return rounds;
}
