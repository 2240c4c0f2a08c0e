import type { Kind, MemberSnapshot, Peer, View } from './peer.js';

/** The expected view of a node. */
export interface Fact {
  readonly kind: Kind;
  readonly address: string;
  readonly tags: Readonly<Record<string, string>>;
  readonly state: 'alive' | 'dead' | 'left';
  /** Number of the step in which it got this state. */
  readonly since: number;
}

/** A peer, and the number of the step in which it was started. */
export interface Viewer {
  readonly peer: Peer;
  readonly since: number;
}

/**
 * Compares all views with the facts and with each other. Returns one line per disputed node; none if all
 * agree.
 */
export function disputes(
  facts: ReadonlyMap<string, Fact>,
  views: ReadonlyMap<Viewer, View | string>,
): string[] {
  const unasked = [...views].flatMap(([{ peer }, view]) =>
    typeof view === 'string' ? [`${peer.name} gives no view: ${view}`] : [],
  );
  const disputed = [...facts].flatMap(([name, fact]) => {
    const cells = [...views].flatMap(([viewer, view]) =>
      typeof view === 'string' ? [] : [cellOf(viewer, view.get(name), fact)],
    );
    const incarnations = new Set(cells.flatMap((cell) => cell.incarnation ?? []));
    if (cells.every((cell) => cell.good) && (fact.state !== 'alive' || incarnations.size <= 1)) return [];
    const expected = `${fact.state} ${fact.address} ${shown(fact.tags)}`;
    return [`${name}, which is ${expected}:`, ...cells.map((cell) => `  ${cell.text}`)];
  });
  return [...unasked, ...disputed, ...strangers(facts, views)];
}

interface Cell {
  readonly good: boolean;
  readonly text: string;
  readonly incarnation: number | undefined;
}

function cellOf(viewer: Viewer, snapshot: MemberSnapshot | undefined, fact: Fact): Cell {
  const good = snapshot === undefined ? mayNotKnow(viewer, fact) : agrees(viewer, snapshot, fact);
  const text = snapshot ? `${snapshot.state} ${snapshot.address} ${shown(snapshot.tags)}` : 'not known';
  const incarnation = snapshot?.incarnation;
  const suffix = incarnation === undefined ? '' : ` incarnation ${incarnation}`;
  return { good, text: `${good ? ' ' : '✗'} ${viewer.peer.name} says: ${text}${suffix}`, incarnation };
}

/** memberlist doesn't send new members the nodes that were lost before. */
function mayNotKnow(viewer: Viewer, fact: Fact): boolean {
  return fact.state !== 'alive' && fact.since < viewer.since;
}

function agrees({ peer }: Viewer, snapshot: MemberSnapshot, fact: Fact): boolean {
  // Serf only shows nodes as left if they announce it like Serf, which plain memberlist programs can't.
  const unannounced = peer.kind === 'serf' && fact.kind === 'memberlist' && fact.state === 'left';
  const state = unannounced ? 'dead' : fact.state;
  return (
    snapshot.state === state && snapshot.address === fact.address && shown(snapshot.tags) === shown(fact.tags)
  );
}

function strangers(facts: ReadonlyMap<string, Fact>, views: ReadonlyMap<Viewer, View | string>): string[] {
  return [...views].flatMap(([{ peer }, view]) =>
    typeof view === 'string'
      ? []
      : [...view.keys()]
          .filter((name) => !facts.has(name))
          .map((name) => `${peer.name} knows a stranger: ${name}`),
  );
}

function shown(tags: Readonly<Record<string, string>>): string {
  return `{${Object.keys(tags)
    .sort()
    .map((key) => `${key}=${tags[key]}`)
    .join(' ')}}`;
}
