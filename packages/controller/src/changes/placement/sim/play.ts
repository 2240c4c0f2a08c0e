import { isDeepStrictEqual } from 'node:util';
import { seededRandom } from '@shoal/gossip/sim';
import type { Demand } from '../model.js';
import { place } from '../place.js';
import { placementView, shortageText } from '../reasons.js';
import { hasRoomFor, mostNodes, withFewerMoves } from './brute-force.js';
import { brokenConstraints } from './check-constraints.js';
import { falseReasons } from './check-reasons.js';
import { History } from './history.js';
import { allows, GroundTruth, portOf } from './truth.js';
import type { Answers, SimNode, SimService, World } from './world.js';

const steps = 12;
const gib = 1024 ** 3;

/** What the histories contained. */
export interface Figures {
  placements: number;
  /** Starts and stops, each with a reason. */
  changes: number;
  /** Placements in worlds that are small enough for brute force. */
  searched: number;
  /** Those of them in which instances start, and a service still gets fewer nodes than its count. */
  short: number;
  /** Those of them in which other choices for the new instances would have left more room. */
  avoidable: number;
}

export interface PlayOptions {
  /** Default: the real one. */
  readonly place?: typeof place;
  /** Receives each event and each answer. */
  readonly trace?: (line: string) => void;
}

/** Plays the histories of these seeds. Each violation ends with the command that replays it. */
export function playHistories(
  from: number,
  seeds: number,
  options: PlayOptions = {},
): { readonly figures: Figures; readonly violations: string[] } {
  const figures = { placements: 0, changes: 0, searched: 0, short: 0, avoidable: 0 };
  const violations: string[] = [];
  for (let seed = from; seed < from + seeds; seed += 1) {
    const violation = play(seed, figures, options);
    if (violation !== undefined)
      violations.push(`seed ${seed}: ${violation}\n  replay: npm run simulate -- placement --seed ${seed}`);
  }
  return { figures, violations };
}

/** The figures in one line. */
export function figuresText({ placements, changes, searched, short, avoidable }: Figures): string {
  return `${placements} placements with ${changes} starts and stops; brute force on ${searched}: ${short} start instances but lack a node, ${avoidable} of them avoidably`;
}

function play(
  seed: number,
  figures: Figures,
  { place: placer = place, trace }: PlayOptions,
): string | undefined {
  const history = new History(seededRandom(seed));
  const { world } = history;
  for (let step = 0; step < steps; step += 1) {
    const events = step === 0 ? 'the first spec' : history.next();
    const answers = ask(world, placer);
    trace?.(`${world.now} s: ${events}`);
    if (trace)
      for (const part of [...world.nodes, ...world.services, ...answers]) trace(`  ${JSON.stringify(part)}`);
    const [violation] = violationsOf(world, answers, figures);
    if (violation !== undefined) return violation;
    if (!isDeepStrictEqual(ask({ ...world, nodes: world.nodes.toReversed() }, placer), answers))
      return 'the answer depends on the order of the nodes';
    for (const service of world.services)
      service.running = answers.get(service.name)?.nodes ?? namesOf(world, service);
    if ([...ask(world, placer).values()].some(({ changes }) => changes.length > 0))
      return 'asking again changes the answer';
    for (const service of world.services) service.isEdited = false;
  }
  return undefined;
}

function namesOf(world: World, service: SimService): string[] {
  return world.nodes.filter((node) => allows(service, node)).map(({ name }) => name);
}

function* violationsOf(world: World, answers: Answers, figures: Figures): Generator<string> {
  const counted = world.services.filter(({ count }) => count !== undefined);
  const truths = counted.map((service) => new GroundTruth(world, service, answers));
  const isSmall = world.nodes.length <= mostNodes;
  figures.placements += 1;
  for (const truth of truths) {
    figures.changes += truth.answer.changes.length;
    const { name } = truth.service;
    for (const text of brokenConstraints(truth)) yield `${name}: ${text}`;
    const better = isSmall ? withFewerMoves(truth) : undefined;
    if (better) yield `${name}: a needless move, [${better.map((node) => node.name)}] has fewer`;
    for (const text of falseReasons(truth)) yield `${name}: ${text}`;
  }
  if (!isSmall) return;
  const short = truths.filter(({ after, count }) => after.length < count);
  figures.searched += 1;
  const hasStarts = truths.some(({ before, after }) => after.some((node) => !before.includes(node)));
  figures.short += Number(hasStarts && short.length > 0);
  figures.avoidable += Number(short.some((truth) => hasRoomFor(truth, truths)));
}

function ask({ now, nodes, services }: World, placer: typeof place): Answers {
  const hosts = nodes.map(({ name, site, memory, state, since }) => {
    return { name, site, state, memoryBytes: memory * gib, forMs: (now - since) * 1000 };
  });
  const demands = services.map((service) => demandOf(service, nodes));
  const answers = placer(hosts, demands).map((placed) => {
    const demand = demands.find(({ service }) => service === placed.service) as Demand;
    return [
      placed.service,
      { ...placementView(placed, demand), shortage: shortageText(placed, demand) },
    ] as const;
  });
  return new Map(answers);
}

function demandOf(service: SimService, nodes: readonly SimNode[]): Demand {
  const listener = { name: 'main', protocol: 'tcp', address: '0.0.0.0' } as const;
  const ports = new Map(nodes.map((node) => [node.name, [{ ...listener, port: portOf(service, node) }]]));
  return {
    service: service.name,
    nodes: service.nodes,
    ...(service.count === undefined ? {} : { count: service.count }),
    memoryBytes: service.memory * gib,
    spreadsOverSites: service.spreads,
    moveAfterMs: service.moveAfter * 1000,
    settleMs: service.isEdited ? 0 : service.moveAfter * 1000,
    current: new Set(service.running),
    spare: new Set(service.unhealthy),
    failed: new Set(service.failed),
    ports: (node) => ports.get(node) ?? [],
  };
}
