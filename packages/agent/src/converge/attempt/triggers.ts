/** Why a service changes. */
export type Trigger =
  /** A new manifest. */
  | 'revision'
  /** Members, the lease or a certificate have changed, and the service takes that without an interruption. */
  | 'pool'
  /** The same, while another change of the service waits. That change owns the drain. */
  | 'in-place'
  /** The same, but it interrupts the service. The nodes have already agreed whose turn it is. */
  | 'members'
  /** The primary that the service uses has moved, so it can't serve until it is updated. */
  | 'primary'
  /** An expired certificate is replaced. */
  | 'certificate'
  /** A restart or reload that an operator or an update of the host has asked for. */
  | 'restart'
  /** An operator stops the service. If that fails, it runs again. */
  | 'stop'
  | 'start'
  /** Drifted steps are repaired. */
  | 'repair';

/** One part of a change or a rollback. `plan.ts` and `rollback-plan.ts` have their order. */
export type Phase =
  | ('check' | 'fetch' | 'refresh' | 'apply')
  | ('predict' | 'availability' | 'hand-over-guards' | 'hand-over' | 'hand-over-again')
  | ('find-peers' | 'surge' | 'drain' | 'announce' | 'hold' | 'restart-helpers')
  | ('require-package' | 'await-proxy' | 'migrate' | 'retire')
  | ('compare' | 'baseline' | 'assess' | 'health' | 'rehearse' | 'release' | 'observe')
  | ('restore-proxies' | 'end-surge' | 'guard' | 'leave' | 'stop' | 'undo')
  | ('restore' | 'reload-original' | 'undrain' | 'verify');

const steps: Phase[] = ['check', 'fetch', 'refresh', 'apply'];
const handOverGuards: Phase[] = ['predict', 'hand-over-guards'];
const drain: Phase[] = [...handOverGuards, 'hand-over', 'drain'];
const moveClients: Phase[] = [...drain, 'hand-over-again', 'find-peers', 'surge', 'hold'];
const gate: Phase[] = ['baseline', 'assess', 'health', 'release'];
const install: Phase[] = ['announce', 'require-package', 'await-proxy', 'migrate', 'retire'];
const compare: Phase[] = ['compare', 'rehearse', 'observe'];
const undoInPlace: Phase[] = ['availability', ...handOverGuards, 'hand-over'];
const undo: Phase[] = [...undoInPlace, 'drain', 'hold', 'health', 'release'];

/** All that depends on a trigger. An attempt knows only these rules, not the trigger's name. */
export interface TriggerRules {
  readonly phases: readonly Phase[];
  /** The guards and checks of its rollback. The other phases of a rollback follow from the journal alone. */
  readonly rollback: readonly Phase[];
  /**
   * The configuration is new. So waits and commands without a check run, and what was stopped on the host starts.
   * Otherwise an unreachable database would keep a dead member in a load balancer's pool.
   */
  readonly isRelease?: true;
  /** It follows the cluster. Nobody waits for its result, and the next update must not wait for an unhealthy service. */
  readonly isUpdate?: true;
  /** It runs beside the change that has the service's worker. */
  readonly isInPlace?: true;
  /** Neither a load balancer that misses the drain nor a mount that hangs can refuse it. */
  readonly isUrgent?: true;
  /** Its steps count toward the limit of parallel steps. */
  readonly needsSlot?: true;
  /** It applies only the steps that the running version doesn't notice. */
  readonly onlyPrepares?: true;
  /** What an operator wants of the service from now on. */
  readonly marks?: 'stopped' | 'started';
  /** Its success shows that a release works which the service got while it was stopped. */
  readonly provesRelease?: true;
}

const update: TriggerRules = {
  phases: [...steps, ...moveClients, ...gate],
  rollback: undo,
  isUpdate: true,
  isUrgent: true,
};

const command: TriggerRules = {
  phases: [...steps, 'availability', ...moveClients, ...gate],
  rollback: [...undo, 'verify'],
  needsSlot: true,
};

export const triggers: Readonly<Record<Trigger, TriggerRules>> = {
  revision: { ...command, phases: [...command.phases, ...install, ...compare], isRelease: true },
  pool: update,
  'in-place': {
    ...update,
    phases: [...steps, ...handOverGuards, 'assess', 'health'],
    rollback: undoInPlace,
    isInPlace: true,
  },
  members: { ...update, needsSlot: true },
  primary: { ...update, phases: [...steps, ...handOverGuards, 'hold', ...gate] },
  certificate: { ...update, phases: [...steps, ...moveClients, 'baseline', 'release'] },
  restart: { ...command, phases: [...command.phases, 'restart-helpers'], provesRelease: true },
  stop: { ...command, phases: [...steps, ...moveClients, ...gate], marks: 'stopped', isUrgent: true },
  start: { ...command, marks: 'started', provesRelease: true },
  repair: command,
};

/** Part of a revision that replaces a unit with a container, which gets its image while the unit still serves. */
export const preparation: TriggerRules = { phases: steps, rollback: [], isRelease: true, onlyPrepares: true };

/** Part of a revision that removes a service, or gives it another unit. */
export const removal: Pick<TriggerRules, 'phases'> = { phases: drain };
