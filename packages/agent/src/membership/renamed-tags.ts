// The gossip knows a service by its original name. So all nodes find all of its instances, whichever name each has for it.

import { announcedPort, type MemberView, surgeEntryAs } from '@shoal/common';
import { keyOf } from './primary-tag.js';
import type { NodeFacts } from './tags.js';

/** The original names of renamed services, by the names that this node has for them. */
export type OriginalNames = ReadonlyMap<string, string>;

/** The tags whose entries begin with `keyOf` a service. */
const byKey = ['pri', 'vote', 'ref', 'cut', 'chg', 'rel', 'hold'];

/** This node's facts, as it gossips them. */
export function underOriginalNames(facts: NodeFacts, originals: OriginalNames): NodeFacts {
  if (originals.size === 0) return facts;
  const original = (name: string): string => originals.get(name) ?? name;
  const named = <T extends { readonly name: string }>(one: T): T => ({ ...one, name: original(one.name) });
  const keyed = <T>(map: ReadonlyMap<string, T> = new Map()) =>
    new Map([...map].map(([name, value]) => [original(name), value]));
  const { pooled = [], draining = [], primaries = [], votes = [], refused = [], cutOff = [] } = facts;
  return {
    ...facts,
    services: facts.services.map(named),
    primaries: primaries.map(named),
    pooled: pooled.map(original),
    draining: draining.map(original),
    votes: votes.map(original),
    refused: refused.map(original),
    cutOff: cutOff.map(original),
    ports: keyed(facts.ports),
    surges: keyed(facts.surges),
    phases: keyed(facts.phases),
    versions: facts.versions && keyed(facts.versions),
    holdAnswers: facts.holdAnswers && keyed(facts.holdAnswers),
  };
}

/** The member, with all that its tags say about a renamed service also under this node's name for it. */
export function withPresentNames<T extends Pick<MemberView, 'tags'>>(member: T, originals: OriginalNames): T {
  if (originals.size === 0) return member;
  const tags = { ...member.tags };
  for (const [name, original] of originals) {
    const add = (tag: string, entry: string | undefined): void => {
      if (entry !== undefined && !tags[tag]?.split(',').includes(entry)) tags[tag] += `,${entry}`;
    };
    const copy = (tag: string, from: string, to: string): void => {
      const entry = tags[tag]?.split(',').find((one) => one.startsWith(from));
      add(tag, entry?.replace(from, to));
    };
    for (const tag of ['svc', 'prt']) copy(tag, `${original}:`, `${name}:`);
    for (const tag of byKey) copy(tag, keyOf(original), keyOf(name));
    add('drain', tags['drain']?.split(',').includes(original) ? name : undefined);
    add('srg', surgeEntryAs(tags['srg'] ?? '', original, name, announcedPort(tags, original) ?? 0));
  }
  return { ...member, tags };
}
