import type { GatePolicy } from '../../wire/proto/index.js';

/** `prepare`: nothing is interrupted; `work`: the host is changed; `check`: health and traffic are watched. */
export type TaskStage = 'prepare' | 'work' | 'check';

/** Maintenance that one host should do now. The controller signs it, and sends it again for each stage. */
export interface HostTask {
  /** Distinguishes it from other signed documents. */
  readonly kind: 'task';
  readonly clusterId: string;
  readonly node: string;
  readonly id: string;
  /** The kind of maintenance: `system-update`. */
  readonly handler: string;
  readonly stage: TaskStage;
  readonly params: Readonly<Record<string, string>>;
  /**
   * Whether the work waits until requests have stopped. If they don't, `required` skips the host, and
   * `preferred` continues.
   */
  readonly silence: 'none' | 'preferred' | 'required';
  readonly gate: GatePolicy;
}
