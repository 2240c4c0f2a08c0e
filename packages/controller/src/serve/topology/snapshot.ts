import type { FailureView, NodeView, Notice, RolloutNodeStatus, VisitorView } from '@shoal/common';
import type { AlertSettings } from '../../observe/alerts/settings.js';
import type { RecentCounts, RecentTraffic, StatStorage } from '../../observe/telemetry/storage.js';
import type { Graph } from './graph.js';

/** A rollout, while it is in progress or if it went wrong. */
export interface Release {
  readonly revision: number;
  /** `failed`: nodes may still run it. */
  readonly state: 'running' | 'undoing' | 'undone' | 'failed';
  readonly startedAt: number;
  readonly endedAt: number | null;
  /** The services that it changes. */
  readonly services: ReadonlySet<string>;
  /** The nodes that it changes. */
  readonly nodes: ReadonlyMap<string, RolloutNodeStatus>;
  /** Where its rollback went wrong. Absent or empty: nowhere. */
  readonly rollback?: string;
  /** The revision that undoes it, if it went bad after its rollout. */
  readonly restoredBy?: number;
  /** Without `node` and `step`, it went bad after its rollout. */
  readonly failure:
    | (Pick<FailureView, 'service' | 'message'> & { readonly node?: string; readonly step?: string })
    | undefined;
}

/** What is known at one time. Except for `graph`, it is limited to the caller's scope. Times: ms since the epoch. */
export interface Snapshot {
  readonly now: number;
  readonly graph: Graph;
  readonly nodes: ReadonlyMap<string, NodeView>;
  readonly hasService: (service: string) => boolean;
  /** False: the scope has only some locations. */
  readonly hasAllNodes: boolean;
  readonly samples: ReturnType<StatStorage['latest']>;
  /** The requests of services with errors in several periods, the shortest first. */
  readonly errors: readonly (readonly RecentCounts[])[];
  /** The same for the links of callers. */
  readonly linkErrors: readonly (readonly RecentCounts[])[];
  /** The last seconds of the requests to backends. */
  readonly latest: readonly RecentTraffic[];
  /** The instances and backends that are behind alerts about latency. */
  readonly slow: readonly RecentCounts[];
  readonly limits: Pick<AlertSettings, 'errorRate' | 'minRequests'>;
  readonly alerts: readonly Notice[];
  /** Whom the firewall of each service has refused lately. */
  readonly refusals: () => ReadonlyMap<string, readonly VisitorView[]>;
  readonly releases: readonly Release[];
  /** When a service last failed its clients or changed its primary; 0: not known. */
  readonly interruptedAt: (service: string) => number;
}
