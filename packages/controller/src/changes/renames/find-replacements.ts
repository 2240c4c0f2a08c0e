import {
  isMapping,
  mainPort,
  type NodePlace,
  originalNameOf,
  presentNameOf,
  runsOn,
  type SpecContent,
  serviceGraph,
} from '@shoal/common';

/** A service that a change adds in the place of one that it removes. */
export interface Replacement {
  readonly old: string;
  readonly next: string;
}

/**
 * The new services of `after` that get the routes or callers of a removed one, or have its blueprint and one of its nodes
 * or its port. `running`: the contents that run or are being rolled out. `before` is one of them.
 */
export function findReplacements(
  before: SpecContent,
  after: SpecContent,
  running: readonly SpecContent[],
  nodes: readonly NodePlace[],
): Replacement[] {
  const lacks = (content: SpecContent, name: string, owner: SpecContent): boolean =>
    presentNameOf(content.spec, originalNameOf(owner.spec, name)) === undefined;
  const removed = Object.keys(before.spec.services).filter((name) => lacks(after, name, before));
  if (removed.length === 0) return [];
  const added = Object.keys(after.spec.services)
    .filter((name) => running.every((content) => lacks(content, name, after)))
    .map((name) => describe(name, after, nodes));
  return removed.flatMap((name) => {
    const old = describe(name, before, nodes);
    return added.filter((next) => replaces(next, old)).map((next) => ({ old: name, next: next.name }));
  });
}

interface Described {
  readonly name: string;
  readonly originalName: string;
  readonly blueprint: string | undefined;
  readonly port: number | undefined;
  readonly nodes: ReadonlySet<string>;
  /** The original names of the services that refer to it. */
  readonly users: ReadonlySet<string>;
  /** The services whose data it uses or restores. */
  readonly sources: readonly unknown[];
}

function describe(name: string, content: SpecContent, nodes: readonly NodePlace[]): Described {
  const { spec, blueprints } = content;
  const { blueprint = '', params: { dataOf, restore } = {}, nodes: own = [] } = spec.services[name] ?? {};
  return {
    name,
    originalName: originalNameOf(spec, name),
    blueprint: blueprints.get(blueprint)?.name,
    port: mainPort(spec, name, blueprints),
    nodes: new Set(nodes.flatMap((node) => (runsOn({ nodes: own }, node) ? node.name : []))),
    users: new Set(
      serviceGraph(content)
        .to(name)
        .map(({ from }) => originalNameOf(spec, from)),
    ),
    sources: [dataOf, isMapping(restore) && restore['service']],
  };
}

function replaces(next: Described, old: Described): boolean {
  if (next.sources.includes(old.originalName)) return false;
  if (next.name === old.name) return true;
  const hasPlace =
    !next.nodes.isDisjointFrom(old.nodes) || (next.port !== undefined && next.port === old.port);
  return !next.users.isDisjointFrom(old.users) || (next.blueprint === old.blueprint && hasPlace);
}
