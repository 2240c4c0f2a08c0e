/** Why a service changes. */
export type Trigger =
  /** A new manifest. */
  | 'revision'
  /** A revision replaces a unit with a container, which gets its image while the unit still serves. */
  | 'preparation'
  /** A revision removes the service, or gives it another unit. */
  | 'removal'
  /** An attempt has failed, or a newer manifest has replaced it. */
  | 'rollback'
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

/** One part of a service's change. `planOf` has their order. */
export type Phase =
  | ('check' | 'fetch' | 'refresh' | 'apply')
  | ('predict' | 'availability' | 'hand-over-guards' | 'hand-over' | 'hand-over-again')
  | ('find-peers' | 'surge' | 'drain' | 'announce' | 'hold' | 'restart-helpers')
  | ('require-package' | 'await-proxy' | 'migrate' | 'retire')
  | ('recall-refusal' | 'baseline' | 'assess' | 'health' | 'rehearse' | 'release' | 'observe');

const steps: Phase[] = ['check', 'fetch', 'refresh', 'apply'];
const handOverGuards: Phase[] = ['predict', 'hand-over-guards'];
const drain: Phase[] = [...handOverGuards, 'hand-over', 'drain'];
const moveClients: Phase[] = [...drain, 'hand-over-again', 'find-peers', 'surge', 'hold'];
const gate: Phase[] = ['baseline', 'assess', 'health', 'release'];
const install: Phase[] = ['announce', 'require-package', 'await-proxy', 'migrate', 'retire'];
const compare: Phase[] = ['recall-refusal', 'rehearse', 'observe'];

export interface TriggerRules {
  readonly phases: readonly Phase[];
  /**
   * The configuration is new. So waits and commands without a check run, and what was stopped on the host starts.
   * Otherwise an unreachable database would keep a dead member in a load balancer's pool.
   */
  readonly isRelease?: true;
  /** It follows the cluster. Nobody waits for its result, and the next update must not wait for an unhealthy service. */
  readonly isUpdate?: true;
  /** Its steps count toward the limit of parallel steps. Urgent changes don't wait for that. */
  readonly needsSlot?: true;
}

/** Which phases apply to each trigger. */
export const triggers: Readonly<Record<Trigger, TriggerRules>> = {
  revision: {
    phases: [...steps, 'availability', ...moveClients, ...gate, ...install, ...compare],
    isRelease: true,
    needsSlot: true,
  },
  preparation: { phases: steps, isRelease: true },
  removal: { phases: drain },
  rollback: { phases: ['availability', ...drain, 'hold'] },
  pool: { phases: [...steps, ...moveClients, ...gate], isUpdate: true },
  'in-place': { phases: [...steps, ...handOverGuards, 'assess', 'health'], isUpdate: true },
  members: { phases: [...steps, ...moveClients, ...gate], isUpdate: true, needsSlot: true },
  primary: { phases: [...steps, ...handOverGuards, 'hold', ...gate], isUpdate: true },
  certificate: { phases: [...steps, ...moveClients, 'baseline', 'release'], isUpdate: true },
  restart: {
    phases: [...steps, 'availability', ...moveClients, 'restart-helpers', ...gate],
    needsSlot: true,
  },
  stop: { phases: [...steps, ...moveClients, ...gate], needsSlot: true },
  start: { phases: [...steps, 'availability', ...moveClients, ...gate], needsSlot: true },
  repair: { phases: [...steps, 'availability', ...moveClients, ...gate], needsSlot: true },
};

export function hasPhase(trigger: Trigger, phase: Phase): boolean {
  return triggers[trigger].phases.includes(phase);
}
