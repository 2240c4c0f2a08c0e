/** A folder of sources, and how its parts may import each other. */
export interface House {
  readonly folder: string;
  /** From top to bottom. The folder's own files are above all of them. */
  readonly rooms: readonly string[];
  /** Folders of one room that import each other; `.` stands for the room's own files. This list never grows. */
  readonly circles?: readonly string[];
  /** Its tests follow the rules too. Elsewhere they can import anything. */
  readonly withTests?: boolean;
}

const house = (folder: string, rooms: string, rest: Partial<House> = {}): House => ({
  folder,
  rooms: rooms.split(' '),
  ...rest,
});

/** docs/internals/architecture.md says what each room is for. */
export const houses: readonly House[] = [
  house('packages/controller/src', 'serve upkeep recovery changes edge people observe fleet records base'),
  house('packages/agent/src', 'local-api cluster upkeep converge supervise observe membership trust host'),
  house('packages/common/src', 'testing bans words logs api license model artifacts wire base', {
    circles: [
      'model: adapters blueprint certificates containers manifest references routing secrets signing-keys spec template',
    ],
  }),
  house('packages/cli/src', 'commands tasks terminal client'),
  house('packages/console/src', 'app pages people edge observe nodes changes license ui data'),
  house('packages/hosts/src', 'add remove check firewall lists ssh'),
  house('packages/gossip/src', 'fuzz sim net core', {
    circles: ['core: . judgment nodes protocol', 'sim: . chaos invariants scale'],
  }),
  house('bench', 'api routing logs change footprint operations balancers propagation gossip shared'),
  house('scripts', 'generate lint programs package shared'),
  house('test/lab', 'subjects cluster machine', { withTests: true }),
];
