import type { JsonSchema } from '@shoal/common';
import { sortKeys } from '@shoal/common/words';
import { type Input, type Member, partSchema, properties, toValue } from './inputs.js';

/** One place of a form before two edits, and after each. Undefined: it isn't set. */
export interface Versions {
  readonly base: Input | undefined;
  readonly mine: Input | undefined;
  readonly theirs: Input | undefined;
}

/** A place that both edits have changed in different ways. */
export interface Conflict {
  /** Keys, and for a list's items their numbers from 1. */
  readonly path: readonly string[];
  readonly mine: unknown;
  readonly theirs: unknown;
}

/** Decides a conflict. */
export type Choose = (conflict: Conflict) => 'mine' | 'theirs';

type Items = readonly (Input | undefined)[];

/** Merges two edits place by place, down to single values. */
export function mergeInputs(
  schema: JsonSchema,
  versions: Versions,
  choose: Choose,
  path: readonly string[] = [],
): Input | undefined {
  const { base, mine, theirs } = versions;
  const [was, own, other] = [base, mine, theirs].map((input) => textOf(schema, input));
  if (other === was || other === own) return mine;
  if (own === was) return theirs;
  if (mine?.kind === 'mapping' && theirs?.kind === 'mapping') {
    const keys = new Set([...theirs.members, ...mine.members].map(([key]) => key));
    const members = [...keys].map((key): Member => {
      const [base, mine, theirs] = [versions.base, versions.mine, versions.theirs].map((one) =>
        memberOf(one, key),
      );
      return [key, mergeInputs(partSchema(schema, key), { base, mine, theirs }, choose, [...path, key])];
    });
    // An entry that is left without a value would count as one with an empty text.
    const isEmpty = ([key, input]: Member) => input === undefined && memberOf(base, key) !== undefined;
    return { kind: 'mapping', members: members.filter((member) => !isEmpty(member)) };
  }
  if (mine?.kind === 'list' && theirs?.kind === 'list') {
    const lists = { base: base?.kind === 'list' ? base.items : [], mine: mine.items, theirs: theirs.items };
    const items = mergeItems(partSchema(schema, '0'), lists, choose, path);
    if (items !== undefined) return { kind: 'list', items };
  }
  return versions[choose({ path, mine: valueIn(schema, mine), theirs: valueIn(schema, theirs) })];
}

/** Their items in their order, with mine after those that they followed. Undefined if I have changed the order. */
function mergeItems(
  schema: JsonSchema,
  { base, mine, theirs }: Readonly<Record<keyof Versions, Items>>,
  choose: Choose,
  path: readonly string[],
): Items | undefined {
  const [ownOrigins, theirOrigins] = [originsOf(schema, base, mine), originsOf(schema, base, theirs)];
  const kept = ownOrigins.filter((origin) => typeof origin === 'number');
  if (kept.some((origin, at) => origin < (kept[at - 1] ?? 0))) return undefined;
  const order = [...theirOrigins];
  for (const [at, origin] of ownOrigins.entries()) {
    if (order.includes(origin)) continue;
    let place = order.indexOf(ownOrigins[at - 1] ?? '') + 1;
    // What they added at the same place was there first.
    while (typeof order[place] === 'string' && !ownOrigins.includes(order[place] ?? '')) place += 1;
    order.splice(place, 0, origin);
  }
  return order.flatMap((origin, at) => {
    const versions = {
      base: typeof origin === 'number' ? base[origin] : undefined,
      mine: mine[ownOrigins.indexOf(origin)],
      theirs: theirs[theirOrigins.indexOf(origin)],
    };
    return mergeInputs(schema, versions, choose, [...path, `${at + 1}`]) ?? [];
  });
}

/**
 * For each item, the index of the one in `base` that it comes from: an equal one, one with the same name, or the one in
 * its place. A new item gets a text, which is the same if both edits add it.
 */
function originsOf(schema: JsonSchema, base: Items, items: Items): (number | string)[] {
  const origins: (number | undefined)[] = items.map(() => undefined);
  const match = (isSame: (was: number, at: number) => boolean): void => {
    for (const at of items.keys()) {
      const was = base.findIndex((_, index) => !origins.includes(index) && isSame(index, at));
      if (origins[at] === undefined && was >= 0) origins[at] = was;
    }
  };
  for (const describe of [textOf, nameOf]) {
    const [before, now] = [base, items].map((all) => all.map((item) => describe(schema, item)));
    match((was, at) => before?.[was] === now?.[at]);
  }
  match((was, at) => was === at && base.length === items.length);
  const names = items.map((item) => nameOf(schema, item));
  const repeats = (at: number) =>
    names.slice(0, at).filter((name, n) => name === names[at] && origins[n] === undefined);
  return origins.map((origin, at) => origin ?? `${names[at]} ${repeats(at).length}`);
}

/** A mapping is known by its first key, such as a virtual host by `hosts`, and a route by `path`. */
function nameOf(schema: JsonSchema, item: Input | undefined): string {
  const [key] = Object.keys(properties(schema));
  return key === undefined || item?.kind !== 'mapping'
    ? textOf(schema, item)
    : textOf(partSchema(schema, key), memberOf(item, key));
}

function memberOf(input: Input | undefined, key: string): Input | undefined {
  return input?.kind === 'mapping' ? input.members.find(([name]) => name === key)?.[1] : undefined;
}

function valueIn(schema: JsonSchema, input: Input | undefined): unknown {
  return toValue(schema, input, (kind) => `a new ${kind}`);
}

/** Equal for equal values, whatever the order of their keys. */
function textOf(schema: JsonSchema, input: Input | undefined): string {
  return JSON.stringify(valueIn(schema, input), sortKeys) ?? '';
}
