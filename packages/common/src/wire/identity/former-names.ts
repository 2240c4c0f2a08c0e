/** A name that a node had before a rename. */
export interface FormerName {
  readonly name: string;
  /** The last revision that knows the node by this name. */
  readonly until: number;
}

/** A node with all its names. */
export interface NamedNode {
  readonly name: string;
  /** Oldest first. Absent: it was never renamed. */
  readonly formerNames?: readonly FormerName[];
}

/** The name by which a revision knows the node, if that isn't the present one. */
export function formerNameAt({ formerNames }: NamedNode, revision: number): FormerName | undefined {
  return formerNames?.find(({ until }) => revision <= until);
}

/** The present names of the nodes that were renamed after a revision, by their names in it. */
export function renamedSince(nodes: readonly NamedNode[], revision: number): Map<string, string> {
  const found = nodes.flatMap((node) => {
    const former = formerNameAt(node, revision);
    return former === undefined ? [] : [{ ...former, present: node.name }];
  });
  // If several nodes had a name, the revision means the one that gave it up first.
  return new Map(found.sort((a, b) => b.until - a.until).map(({ name, present }) => [name, present]));
}

/** The present names of nodes, by former names that no node has now. */
export function presentNames(nodes: readonly NamedNode[]): Map<string, string> {
  const names = new Map(
    nodes.flatMap(({ name, formerNames = [] }) => formerNames.map((former) => [former.name, name] as const)),
  );
  for (const { name } of nodes) names.delete(name);
  return names;
}
