import type { LogSource, ManifestLogPolicy, MetricSource } from '@shoal/common';

/** What to observe of a service in force, with rendered templates. */
export interface ObservedService {
  readonly service: string;
  /** Absent: it wasn't renamed. */
  readonly originalName?: string;
  readonly logs: readonly LogSource[];
  /** Absent: all lines go to the controller. */
  readonly logPolicy?: ManifestLogPolicy;
  /** It is an application that can only write to the paths that its parameters name. Absent: no. */
  readonly isSandboxed?: boolean;
  readonly metrics: readonly MetricSource[];
  /** The systemd unit that runs its container. Absent: it has none. */
  readonly containerUnit?: string;
}
