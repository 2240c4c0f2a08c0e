import type { Notice, NoticeAction, TopologyFault, TopologyInstance } from '@shoal/common';

/** What the clients of the cluster get. */
export interface VisitorImpact {
  /** A sentence without a full stop. */
  readonly text: string;
  /** The share of their requests that fail; 1 if they can't reach a site. Absent: they only wait. */
  readonly errorShare?: number;
}

/** A cause, with all that follows from it. */
export interface Fault extends TopologyFault {
  /** The headline and the evidence in `notice`, without the effects. */
  readonly what: string;
  readonly reason: string;
  /** The services and nodes where it begins. */
  readonly services: readonly string[];
  readonly nodes: readonly string[];
  readonly affectedServices: readonly string[];
  /** Absent: no harm is known. */
  readonly visitors?: VisitorImpact;
  /** The highest share of requests that fail at one of its instances. */
  readonly errorShare?: number;
  /** What is likely to help, besides the actions of `notice`. */
  readonly remedy?: NoticeAction;
  /** Whether an alert or a notice only repeats it, or reports its effect. */
  readonly explains: (notice: Pick<Notice, 'code' | 'subject'>) => boolean;
}

/** The one judgment of the cluster. The map, the status, the services, the nodes and the alerts all show it. */
export interface Causes {
  /** The most severe first. */
  readonly faults: readonly Fault[];
  /** Undefined: the spec doesn't place the service there. */
  instance(service: string, node: string): Pick<TopologyInstance, 'health' | 'reason'> | undefined;
  /** The services that pass their health checks but cause a fault, by node. */
  readonly failing: ReadonlyMap<string, readonly string[]>;
}

/** When nothing is judged. */
export const noCauses: Causes = { faults: [], instance: () => undefined, failing: new Map() };

/** Marks the notices that these faults explain. */
export function markExplained(notices: readonly Notice[], faults: readonly Fault[]): Notice[] {
  return notices.map((notice) =>
    faults.some((fault) => fault.explains(notice)) ? { ...notice, isExplained: true } : notice,
  );
}
