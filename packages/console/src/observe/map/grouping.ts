import type { TopologyEdge, TopologyFault, TopologyVertex, TopologyView } from '@shoal/common';
import { groupBy } from '@shoal/common/words';
import { addTraffic } from '../services/group-backends.js';

/** A box on the map: one vertex, or a group of the same kind. Failing and affected ones never mix with others. */
export interface Card {
  /** That of `first`. */
  readonly id: string;
  readonly first: TopologyVertex;
  readonly members: readonly TopologyVertex[];
  /** The most severe fault whose cause is here. */
  readonly fault: TopologyFault | undefined;
}

/** All edges between two cards, with their traffic added up. */
export interface CardLink extends TopologyEdge {
  /** Some of its requests aren't counted. */
  readonly isPartial: boolean;
}

/** What the graph draws. */
export interface GroupedMap {
  readonly cards: readonly Card[];
  readonly links: readonly CardLink[];
}

type Members = readonly TopologyVertex[];

/** So many cards of one kind fit on a screen. */
const cardsPerKind = 7;
const groupsPerKind = 6;
/** Further causes of one kind share a card, which is marked as a cause too. */
const singleCauses = 3;
/** A few names out of a larger group would say nothing about it. */
const mostToUnpack = 12;
/** Each kind is grouped by its neighbors among the kinds before it. */
const kinds = ['balancer', 'entry', 'service', 'database', 'external'] as const;

/** Reduces a topology to what fits on a screen. Traffic has no influence. `pinned` vertices are never grouped. */
export function groupMap(view: TopologyView, pinned: Members = []): GroupedMap {
  const cardIds = new Map<string, string>();
  const outgoing = groupBy(view.edges, ({ from }) => from);
  const incoming = groupBy(view.edges, ({ to }) => to);
  const neighbors = ({ id, kind }: TopologyVertex) => {
    const edges = (kind === 'entry' ? outgoing : incoming).get(id) ?? [];
    return [...new Set(edges.map(({ from, to }) => cardIds.get(from === id ? to : from)))].sort().join();
  };
  const rank = causeRank(view);
  for (const { id } of pinned) cardIds.set(id, id);
  for (const kind of kinds) {
    const all = view.vertices.filter((vertex) => vertex.kind === kind && !cardIds.has(vertex.id));
    for (const members of partition(all, neighbors, rank)) {
      for (const { id } of members) cardIds.set(id, members[0]?.id ?? id);
    }
  }
  const groups = groupBy(view.vertices, ({ id }) => cardIds.get(id));
  const cards = view.vertices.flatMap((first): Card[] => {
    const { id } = first;
    const members = groups.get(id);
    if (members === undefined) return [];
    const fault = view.faults[Math.min(...members.map(rank))];
    return [{ id, first, members, fault }];
  });
  return { cards, links: mergeEdges(view.edges, cardIds) };
}

/** The index of the most severe fault whose cause is at a vertex. Without one, the number of faults. */
export function causeRank({ faults }: TopologyView): (vertex: TopologyVertex) => number {
  const ranks = new Map(
    faults.flatMap(({ vertices }, index) => vertices.map((id) => [id, index] as const)).reverse(),
  );
  return ({ id }) => ranks.get(id) ?? faults.length;
}

function partition(
  all: Members,
  neighbors: (vertex: TopologyVertex) => string,
  rank: (vertex: TopologyVertex) => number,
): readonly Members[] {
  if (all.length <= cardsPerKind) return singles(all);
  const {
    failing = [],
    affected = [],
    changing = [],
    calm = [],
  } = Object.fromEntries(groupBy(all, attention));
  failing.sort((a, b) => rank(a) - rank(b));
  const urgent = [
    ...atMost(singles(failing), singleCauses + 1),
    ...atMost(singles(affected), affected.length > 2 ? 1 : 2),
    ...atMost(singles(changing), changing.length > 2 ? 1 : 2),
  ];
  // The card of a cause is more than twice as high.
  const room = Math.max(1, cardsPerKind - urgent.length - Math.min(failing.length, singleCauses) * 2);
  const alike = [...groupBy(calm, neighbors).values()].sort((a, b) => b.length - a.length);
  const groups = atMost(alike, Math.min(room, groupsPerKind));
  // Many services share a database, so each further one would add a bundle of links.
  return [...urgent, ...(all[0]?.kind === 'database' ? groups : unpack(groups, room))];
}

function attention({ health, rollout }: TopologyVertex): 'failing' | 'affected' | 'changing' | 'calm' {
  if (health === 'failing' || health === 'affected') return health;
  return rollout === undefined ? 'calm' : 'changing';
}

const singles = (members: Members): readonly Members[] => members.map((member) => [member]);

/** Merges the last groups into one. */
function atMost(groups: readonly Members[], limit: number): readonly Members[] {
  return groups.length <= limit ? groups : [...groups.slice(0, limit - 1), groups.slice(limit - 1).flat()];
}

/** Gives the spare room to the members of the smallest groups, which come last. */
function unpack(groups: readonly Members[], room: number): readonly Members[] {
  let spare = room - groups.length;
  return groups.toReversed().flatMap((members) => {
    if (members.length > mostToUnpack) return [members];
    const parts = atMost(singles(members), spare + 1);
    spare -= parts.length - 1;
    return parts;
  });
}

function mergeEdges(edges: readonly TopologyEdge[], cardIds: ReadonlyMap<string, string>): CardLink[] {
  const between = edges.flatMap((edge) => {
    const [from, to] = [cardIds.get(edge.from), cardIds.get(edge.to)];
    return from === undefined || to === undefined || from === to ? [] : [{ ...edge, from, to }];
  });
  return [...groupBy(between, linkId).values()].map((same) => {
    const measured = same.flatMap(({ traffic }) => traffic ?? []);
    const connections = same.flatMap((one) => one.connections ?? []);
    const edge = same.find(({ kind }) => kind === 'http') ?? same[0];
    const isPartial = (measured.length || connections.length) < same.length;
    return {
      ...edge,
      isPartial,
      ...(measured.length > 0 && { traffic: addTraffic(measured) }),
      ...(connections.length > 0 && { connections: addTraffic(connections) }),
    };
  });
}

/** Unique among the links of a grouped map. */
export function linkId({ from, to }: Pick<TopologyEdge, 'from' | 'to'>): string {
  return `${from} > ${to}`;
}
