import { didYouMean } from '../../base/config/nearest.js';

/**
 * The variables that all templates have, with their known members; null if only the host knows them.
 * docs/reference/blueprints.md describes each.
 */
export const templateNames: Readonly<Record<string, readonly string[] | null>> = {
  node: ['name', 'site', 'address', 'listenAddress'],
  facts: null,
  members: null,
  proxies: [],
  certificates: null,
  signingKeys: null,
  acme: ['thumbprint', 'hosts'],
  lease: ['tier', 'limits'],
  supervisor: [],
  service: [
    'name',
    'directory',
    'nodes',
    'peers',
    'generation',
    'healthAddress',
    'releases',
    'poolVariants',
    'proxyStatus',
  ],
  nodeBinary: [],
  agentUser: [],
};

/** Names that are defined only in some parts of a blueprint. */
export interface OwnNames {
  /** Names of the blueprint's parameters. */
  readonly parameters: readonly string[];
  /** Names of its variables. */
  readonly variables: readonly string[];
  /** Ids of the steps whose files templates can refer to. */
  readonly files: readonly string[];
  /** Additional names in this place: `digest`, `staged`. */
  readonly here: readonly string[];
}

/**
 * Checks a variable's name: `undefined variable nod.name; did you mean "node"?`. Undefined if it is known.
 */
export function unknownName(path: readonly string[], own: OwnNames): string | undefined {
  const known: Readonly<Record<string, readonly string[] | null>> = {
    ...templateNames,
    params: own.parameters,
    files: own.files,
    ...Object.fromEntries([...own.variables, ...own.here].map((name) => [name, []])),
  };
  const [root = '', member] = path;
  if (!Object.hasOwn(known, root)) return `undefined variable ${root}${didYouMean(root, Object.keys(known))}`;
  const members = known[root];
  if (member === undefined || members === null || members === undefined || members.includes(member))
    return fileMember(path);
  // Texts and lists have built-in members: `size`, `first`, `last`.
  if (members.length === 0 && ['size', 'first', 'last'].includes(member)) return undefined;
  return `undefined variable ${root}.${member}${didYouMean(member, members)}`;
}

function fileMember([root, id, member]: readonly string[]): string | undefined {
  const members = ['path', 'digest', 'staged'];
  if (root !== 'files' || member === undefined || members.includes(member)) return undefined;
  return `undefined variable files.${id}.${member}${didYouMean(member, members)}`;
}
