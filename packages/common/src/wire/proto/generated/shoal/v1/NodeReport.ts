// Original file: shoal/v1/link.proto

import type { StepFailure as _shoal_v1_StepFailure, StepFailure__Output as _shoal_v1_StepFailure__Output } from '../../shoal/v1/StepFailure.js';
import type { ConvergeState as _shoal_v1_ConvergeState, ConvergeState__Output as _shoal_v1_ConvergeState__Output } from '../../shoal/v1/ConvergeState.js';
import type { ServiceStatus as _shoal_v1_ServiceStatus, ServiceStatus__Output as _shoal_v1_ServiceStatus__Output } from '../../shoal/v1/ServiceStatus.js';
import type { GossipKeys as _shoal_v1_GossipKeys, GossipKeys__Output as _shoal_v1_GossipKeys__Output } from '../../shoal/v1/GossipKeys.js';
import type { Drifts as _shoal_v1_Drifts, Drifts__Output as _shoal_v1_Drifts__Output } from '../../shoal/v1/Drifts.js';
import type { LeaseStatus as _shoal_v1_LeaseStatus, LeaseStatus__Output as _shoal_v1_LeaseStatus__Output } from '../../shoal/v1/LeaseStatus.js';
import type { Retry as _shoal_v1_Retry, Retry__Output as _shoal_v1_Retry__Output } from '../../shoal/v1/Retry.js';
import type { Certificates as _shoal_v1_Certificates, Certificates__Output as _shoal_v1_Certificates__Output } from '../../shoal/v1/Certificates.js';
import type { Tasks as _shoal_v1_Tasks, Tasks__Output as _shoal_v1_Tasks__Output } from '../../shoal/v1/Tasks.js';
import type { Updates as _shoal_v1_Updates, Updates__Output as _shoal_v1_Updates__Output } from '../../shoal/v1/Updates.js';
import type { HostState as _shoal_v1_HostState, HostState__Output as _shoal_v1_HostState__Output } from '../../shoal/v1/HostState.js';
import type { SupplyReport as _shoal_v1_SupplyReport, SupplyReport__Output as _shoal_v1_SupplyReport__Output } from '../../shoal/v1/SupplyReport.js';
import type { ServiceEvidence as _shoal_v1_ServiceEvidence, ServiceEvidence__Output as _shoal_v1_ServiceEvidence__Output } from '../../shoal/v1/ServiceEvidence.js';
import type { ServiceChanges as _shoal_v1_ServiceChanges, ServiceChanges__Output as _shoal_v1_ServiceChanges__Output } from '../../shoal/v1/ServiceChanges.js';
import type { Long } from '@grpc/proto-loader';

/**
 * What is true on the node now, measured.
 */
export interface NodeReport {
  /**
   * True when every field below is present; false when only what changed is.
   */
  'full'?: (boolean);
  /**
   * Content hash of the manifest that is in force on the host (every step verified). Empty: none yet.
   */
  'runningHash'?: (string);
  /**
   * Revision that `running_hash` was offered with; 0: none yet.
   */
  'runningRevision'?: (number | string | Long);
  /**
   * Content hash of the last manifest that was attempted and failed; empty when there is none.
   */
  'failedHash'?: (string);
  'failedRevision'?: (number | string | Long);
  /**
   * Why it failed, when failed_hash is set.
   */
  'failure'?: (_shoal_v1_StepFailure | null);
  /**
   * What the agent is doing now.
   */
  'state'?: (_shoal_v1_ConvergeState);
  'services'?: (_shoal_v1_ServiceStatus)[];
  /**
   * Hash of the manifest that is being applied, when state is CONVERGING.
   */
  'convergingHash'?: (string);
  /**
   * What the node's gossip encrypts and decrypts with, read from the gossip itself. Absent: it doesn't run, or isn't encrypted.
   */
  'gossipKeys'?: (_shoal_v1_GossipKeys | null);
  /**
   * Services that the node keeps new requests away from, as its gossip tag `drain` says: because it is about to disturb them, or because an
   * operator asked for it. Comes whenever `state` does.
   */
  'draining'?: (string)[];
  /**
   * What of the manifest in force no longer holds on the host, as it was last looked at.
   */
  'drifts'?: (_shoal_v1_Drifts | null);
  /**
   * `Offer.attempt` of the offer that failed.
   */
  'failedAttempt'?: (number);
  /**
   * `Offer.attempt` of the last offer that the agent dealt with since it started: it runs it, it failed, or there was nothing to do. 0: none.
   */
  'attempt'?: (number);
  /**
   * How the node stands with its lease; it says the same, shorter, by its gossip tags `tier` and `lease`.
   */
  'lease'?: (_shoal_v1_LeaseStatus | null);
  /**
   * What is tried again by itself, because it failed for a reason that passes: a lock, the network, an overloaded server. Until it has succeeded, failed for
   * good or been replaced by another offer, `state` is CONVERGING and `converging_hash` its hash. Absent: nothing is. Comes whenever `state` does.
   */
  'retry'?: (_shoal_v1_Retry | null);
  /**
   * Certificates that the services present, those that end first.
   */
  'certificates'?: (_shoal_v1_Certificates | null);
  /**
   * Absent: the agent can't do maintenance.
   */
  'tasks'?: (_shoal_v1_Tasks | null);
  /**
   * Absent: the agent hasn't checked since it started.
   */
  'updates'?: (_shoal_v1_Updates | null);
  'host'?: (_shoal_v1_HostState | null);
  /**
   * Absent: its services use neither supplied certificates nor challenges.
   */
  'supply'?: (_shoal_v1_SupplyReport | null);
  /**
   * Of the services that changed when the running manifest was applied. Comes whenever `running_hash` does.
   * A service keeps its evidence until it changes again.
   */
  'evidence'?: (_shoal_v1_ServiceEvidence)[];
  /**
   * How much longer the running change may take, because it waits for open requests. Comes whenever `state` does.
   */
  'extraTimeMs'?: (number);
  /**
   * Comes whenever any of it, `state` or a hash changes.
   */
  'changes'?: (_shoal_v1_ServiceChanges | null);
  '_attempt'?: "attempt";
  '_extraTimeMs'?: "extraTimeMs";
  '_host'?: "host";
  '_supply'?: "supply";
  '_changes'?: "changes";
}

/**
 * What is true on the node now, measured.
 */
export interface NodeReport__Output {
  /**
   * True when every field below is present; false when only what changed is.
   */
  'full': (boolean);
  /**
   * Content hash of the manifest that is in force on the host (every step verified). Empty: none yet.
   */
  'runningHash': (string);
  /**
   * Revision that `running_hash` was offered with; 0: none yet.
   */
  'runningRevision': (number);
  /**
   * Content hash of the last manifest that was attempted and failed; empty when there is none.
   */
  'failedHash': (string);
  'failedRevision': (number);
  /**
   * Why it failed, when failed_hash is set.
   */
  'failure': (_shoal_v1_StepFailure__Output | null);
  /**
   * What the agent is doing now.
   */
  'state': (_shoal_v1_ConvergeState__Output);
  'services': (_shoal_v1_ServiceStatus__Output)[];
  /**
   * Hash of the manifest that is being applied, when state is CONVERGING.
   */
  'convergingHash': (string);
  /**
   * What the node's gossip encrypts and decrypts with, read from the gossip itself. Absent: it doesn't run, or isn't encrypted.
   */
  'gossipKeys': (_shoal_v1_GossipKeys__Output | null);
  /**
   * Services that the node keeps new requests away from, as its gossip tag `drain` says: because it is about to disturb them, or because an
   * operator asked for it. Comes whenever `state` does.
   */
  'draining': (string)[];
  /**
   * What of the manifest in force no longer holds on the host, as it was last looked at.
   */
  'drifts': (_shoal_v1_Drifts__Output | null);
  /**
   * `Offer.attempt` of the offer that failed.
   */
  'failedAttempt': (number);
  /**
   * `Offer.attempt` of the last offer that the agent dealt with since it started: it runs it, it failed, or there was nothing to do. 0: none.
   */
  'attempt'?: (number);
  /**
   * How the node stands with its lease; it says the same, shorter, by its gossip tags `tier` and `lease`.
   */
  'lease': (_shoal_v1_LeaseStatus__Output | null);
  /**
   * What is tried again by itself, because it failed for a reason that passes: a lock, the network, an overloaded server. Until it has succeeded, failed for
   * good or been replaced by another offer, `state` is CONVERGING and `converging_hash` its hash. Absent: nothing is. Comes whenever `state` does.
   */
  'retry': (_shoal_v1_Retry__Output | null);
  /**
   * Certificates that the services present, those that end first.
   */
  'certificates': (_shoal_v1_Certificates__Output | null);
  /**
   * Absent: the agent can't do maintenance.
   */
  'tasks': (_shoal_v1_Tasks__Output | null);
  /**
   * Absent: the agent hasn't checked since it started.
   */
  'updates': (_shoal_v1_Updates__Output | null);
  'host'?: (_shoal_v1_HostState__Output | null);
  /**
   * Absent: its services use neither supplied certificates nor challenges.
   */
  'supply'?: (_shoal_v1_SupplyReport__Output | null);
  /**
   * Of the services that changed when the running manifest was applied. Comes whenever `running_hash` does.
   * A service keeps its evidence until it changes again.
   */
  'evidence': (_shoal_v1_ServiceEvidence__Output)[];
  /**
   * How much longer the running change may take, because it waits for open requests. Comes whenever `state` does.
   */
  'extraTimeMs'?: (number);
  /**
   * Comes whenever any of it, `state` or a hash changes.
   */
  'changes'?: (_shoal_v1_ServiceChanges__Output | null);
  '_attempt'?: "attempt";
  '_extraTimeMs'?: "extraTimeMs";
  '_host'?: "host";
  '_supply'?: "supply";
  '_changes'?: "changes";
}
