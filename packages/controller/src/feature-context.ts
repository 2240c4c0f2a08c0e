import type { Notice } from '@shoal/common';
import type { BaseConfig } from './base/config/base-config.js';
import type { UploadReplicas } from './changes/uploads/replicas.js';
import type { Takeover } from './fleet/takeover/takeover.js';
import type { CoreModules } from './leader-core.js';
import type { GossipDeps, LeaderGossip } from './leader-gossip.js';
import type { Balancing } from './observe/alerts/conditions/silent-logs.js';
import type { Causes } from './observe/causes/causes.js';
import type { Exports } from './observe/export/exports.js';
import type { History } from './observe/history/history.js';
import type { RecentTraffic } from './observe/telemetry/storage.js';
import type { Timeline } from './observe/timeline/timeline.js';
import type { ConsoleAddress } from './people/access/console-address.js';
import type { ConsoleCertificate } from './records/cluster/console-certificate.js';
import type { ServerCertificate } from './records/cluster/server-certificate.js';
import type { AlertCodes, Condition } from './records/feature/condition.js';
import type { NodePlace, RevisionContent } from './records/manifests/manifests.js';
import type { Dispatcher } from './serve/operations/dispatcher.js';
import type { PackageDirectories } from './upkeep/packages/catalog.js';

/** What every feature can need, besides its settings and the parts of the features before it. */
export interface FeatureContext
  extends CoreModules,
    Omit<LeaderGossip, 'store'>,
    GossipDeps,
    ReturnType<History['lead']> {
  readonly serverCertificate: ServerCertificate;
  readonly history: History;
  readonly exports: Exports;
  readonly uploadReplicas: UploadReplicas;
  readonly proxy: BaseConfig['proxy'];
  /** Undefined: the settings come from a caller in the same process. */
  readonly configFile: string | undefined;
  readonly readSettings: () => Promise<Record<string, unknown>>;
  readonly packageDirectories: Partial<PackageDirectories> | undefined;
  readonly consoleAddress: ConsoleAddress;
  readonly consoleCertificate: ConsoleCertificate;
  /** When this term began, ms since the epoch. */
  readonly startedAt: number;
  readonly timeline: Timeline;
  readonly takeover: Takeover;
  /** False while another controller manages the cluster, or may. */
  readonly isLeading: () => boolean;
  /** True while this controller must change nothing by itself: it doesn't lead, or is on hold. */
  readonly isPaused: () => boolean;
  /** Of all features. */
  readonly alertCodes: AlertCodes;
  /** What all features find wrong. Not while they open. */
  readonly conditions: () => Promise<readonly Condition[]>;
  /** The notices of the status, without those of alerts. Not while features open. */
  readonly statusNotices: () => Promise<readonly Notice[]>;
  /** The judgment of the whole cluster. Not while features open. */
  readonly causes: () => Promise<Causes>;
  /** Runs operations with their audit records. Not while features open. */
  readonly operations: () => Dispatcher;
  /** The active revision, and the newest unless it was rolled back. */
  readonly revisionsInUse: (service?: string) => Promise<readonly RevisionContent[]>;
  readonly places: () => readonly NodePlace[];
  readonly balancing: (traffic: readonly RecentTraffic[]) => Promise<Balancing | undefined>;
}
