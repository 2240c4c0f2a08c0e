/** A folder of sources, and how its parts may import each other. */
export interface Package {
  readonly folder: string;
  /** From top to bottom. The folder's own files are above all of them. */
  readonly layers: readonly string[];
  /** Layers in which not even files may import each other in a circle. */
  readonly acyclic?: readonly string[];
  /** Code that matches a `pattern` is only allowed in the files and folders `readers`. */
  readonly reserved?: readonly {
    readonly pattern: RegExp;
    readonly readers: readonly string[];
    readonly instead: string;
  }[];
  /** Its tests follow the rules too. Elsewhere they can import anything. */
  readonly withTests?: boolean;
}

const pkg = (folder: string, layers: string, rest: Partial<Package> = {}): Package => ({
  folder,
  layers: layers.split(' '),
  ...rest,
});

/** docs/internals/architecture.md says what each layer is for. */
export const packages: readonly Package[] = [
  pkg('packages/controller/src', 'serve upkeep recovery changes edge people observe fleet records base', {
    reserved: [
      {
        // The newest revision that has succeeded can be wrong about any one service.
        pattern: /keys\.head\b|revisions\.head\(|\bgoodRevision\(|targets\.good\b/,
        readers: ['fleet/rollout/', 'fleet/nodes/', 'records/', 'recovery/'],
        instead: 'ServiceVersions, not the stored head',
      },
    ],
  }),
  pkg(
    'packages/agent/src',
    'local-api cluster consumers upkeep converge supervise observe membership trust host',
    {
      acyclic: ['converge'],
    },
  ),
  pkg('packages/common/src', 'testing bans words logs api license model artifacts wire base'),
  pkg('packages/cli/src', 'commands tasks terminal client'),
  pkg('packages/console/src', 'app pages people edge observe nodes changes license ui data'),
  pkg('packages/hosts/src', 'add remove check firewall lists ssh'),
  pkg('packages/gossip/src', 'fuzz sim net core'),
  pkg('bench', 'api routing logs change footprint operations balancers propagation gossip shared'),
  pkg('scripts', 'generate lint programs package shared'),
  pkg('test/lab', 'subjects cluster machine', { withTests: true }),
];
