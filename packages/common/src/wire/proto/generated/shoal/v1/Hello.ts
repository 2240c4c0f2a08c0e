// Original file: shoal/v1/link.proto

import type { KeptCheckpoint as _shoal_v1_KeptCheckpoint, KeptCheckpoint__Output as _shoal_v1_KeptCheckpoint__Output } from '../../shoal/v1/KeptCheckpoint.js';
import type { Long } from '@grpc/proto-loader';

/**
 * Each boolean field is a capability. An agent sets all that its version of this file has.
 */
export interface Hello {
  'agentVersion'?: (string);
  /**
   * Random per start of the agent's process.
   */
  'instanceId'?: (string);
  /**
   * `linux`, `debian 12`, kernel, architecture, number of cores, memory in bytes, host name: facts for people and templates.
   */
  'facts'?: ({[key: string]: string});
  'site'?: (string);
  /**
   * Address (host:port) at which this node's gossip can be reached.
   */
  'gossipAddress'?: (string);
  /**
   * The agent understands `Offer.delta`.
   */
  'manifestDeltas'?: (boolean);
  /**
   * Serial of the last lease that this node took of this cluster: the next one is to be above it. 0: none yet.
   */
  'leaseSerial'?: (number | string | Long);
  /**
   * Absent: the agent doesn't understand `ControllerMessage.checkpoint`.
   */
  'checkpoint'?: (_shoal_v1_KeptCheckpoint | null);
  /**
   * The newest `ControllerMessage.claim` that this node knows. It shows a former controller that it was replaced.
   */
  'claim'?: (string);
  /**
   * The agent understands `ControllerMessage.probe`.
   */
  'probes'?: (boolean);
  /**
   * The agent understands `ControllerMessage.find_programs`.
   */
  'adopts'?: (boolean);
  /**
   * The agent understands references to certificates in manifests, and `ControllerMessage.supply`.
   */
  'takesCertificates'?: (boolean);
  /**
   * The agent understands references to signing keys in manifests, and `CertificateSupply.key_sets`.
   */
  'takesSigningKeys'?: (boolean);
  /**
   * The agent understands `Offer.compressed`.
   */
  'compressedManifests'?: (boolean);
  /**
   * The agent understands `ControllerMessage.service_report`.
   */
  'makesReports'?: (boolean);
  /**
   * The agent understands `process.container` in manifests.
   */
  'runsContainers'?: (boolean);
  /**
   * The agent understands `ControllerMessage.answers` and `GatePolicy.rehearsals`, and reports `NodeReport.evidence`.
   */
  'givesEvidence'?: (boolean);
  /**
   * The agent reads secrets of more than 127 KiB. Others cut them, and then can't decrypt them.
   */
  'takesLongSecrets'?: (boolean);
  /**
   * The agent understands `joins`, `addresses`, and templates as names of users and packages, in manifests.
   */
  'runsApplications'?: (boolean);
  /**
   * The agent understands a `ManifestDelta.head` for several nodes.
   */
  'sharedHeads'?: (boolean);
  /**
   * The agent understands `CheckRequest.fetch_ahead`.
   */
  'fetchesAhead'?: (boolean);
  /**
   * The agent understands `logPolicy` in manifests.
   */
  'takesLogPolicies'?: (boolean);
  /**
   * The agent understands `proxy` in the `addresses` of manifests.
   */
  'runsLocalProxies'?: (boolean);
  /**
   * The agent understands `ControllerMessage.pool`.
   */
  'reportsPools'?: (boolean);
  /**
   * The agent understands `upload` and `headers` in download steps.
   */
  'fetchesUploads'?: (boolean);
  /**
   * The agent waits for a service that takes more than 90 s to stop.
   */
  'waitsForLongStops'?: (boolean);
  /**
   * The agent understands `ActionRequest.task_arguments` and `task_output`, and `arguments` of tasks in manifests.
   */
  'streamsTasks'?: (boolean);
  /**
   * The agent understands `ControllerMessage.open_requests`.
   */
  'reportsOpenRequests'?: (boolean);
  /**
   * The agent answers `FindDataRequest`.
   */
  'findsData'?: (boolean);
  /**
   * The agent understands `Offer.parts` and `GatePolicy.only_changed`, and reports `NodeReport.changes`.
   */
  'appliesParts'?: (boolean);
  /**
   * The agent understands `calls` in manifests.
   */
  'proxiesCalls'?: (boolean);
  /**
   * The agent understands `publicPorts` in manifests.
   */
  'closesPorts'?: (boolean);
  /**
   * The agent understands `ActionRequest.stream`, and `input`, `output` and `previewExitCode` of actions, and `input` of tasks.
   */
  'streamsActions'?: (boolean);
  '_probes'?: "probes";
  '_adopts'?: "adopts";
  '_makesReports'?: "makesReports";
  '_givesEvidence'?: "givesEvidence";
  '_reportsPools'?: "reportsPools";
  '_reportsOpenRequests'?: "reportsOpenRequests";
  '_takesCertificates'?: "takesCertificates";
  '_takesSigningKeys'?: "takesSigningKeys";
  '_runsContainers'?: "runsContainers";
  '_takesLongSecrets'?: "takesLongSecrets";
  '_runsApplications'?: "runsApplications";
  '_streamsTasks'?: "streamsTasks";
  '_runsLocalProxies'?: "runsLocalProxies";
  '_waitsForLongStops'?: "waitsForLongStops";
  '_compressedManifests'?: "compressedManifests";
  '_sharedHeads'?: "sharedHeads";
  '_fetchesAhead'?: "fetchesAhead";
  '_fetchesUploads'?: "fetchesUploads";
  '_takesLogPolicies'?: "takesLogPolicies";
  '_findsData'?: "findsData";
  '_appliesParts'?: "appliesParts";
  '_proxiesCalls'?: "proxiesCalls";
  '_closesPorts'?: "closesPorts";
  '_streamsActions'?: "streamsActions";
  '_claim'?: "claim";
}

/**
 * Each boolean field is a capability. An agent sets all that its version of this file has.
 */
export interface Hello__Output {
  'agentVersion': (string);
  /**
   * Random per start of the agent's process.
   */
  'instanceId': (string);
  /**
   * `linux`, `debian 12`, kernel, architecture, number of cores, memory in bytes, host name: facts for people and templates.
   */
  'facts': ({[key: string]: string});
  'site': (string);
  /**
   * Address (host:port) at which this node's gossip can be reached.
   */
  'gossipAddress': (string);
  /**
   * The agent understands `Offer.delta`.
   */
  'manifestDeltas': (boolean);
  /**
   * Serial of the last lease that this node took of this cluster: the next one is to be above it. 0: none yet.
   */
  'leaseSerial': (number);
  /**
   * Absent: the agent doesn't understand `ControllerMessage.checkpoint`.
   */
  'checkpoint': (_shoal_v1_KeptCheckpoint__Output | null);
  /**
   * The newest `ControllerMessage.claim` that this node knows. It shows a former controller that it was replaced.
   */
  'claim'?: (string);
  /**
   * The agent understands `ControllerMessage.probe`.
   */
  'probes'?: (boolean);
  /**
   * The agent understands `ControllerMessage.find_programs`.
   */
  'adopts'?: (boolean);
  /**
   * The agent understands references to certificates in manifests, and `ControllerMessage.supply`.
   */
  'takesCertificates'?: (boolean);
  /**
   * The agent understands references to signing keys in manifests, and `CertificateSupply.key_sets`.
   */
  'takesSigningKeys'?: (boolean);
  /**
   * The agent understands `Offer.compressed`.
   */
  'compressedManifests'?: (boolean);
  /**
   * The agent understands `ControllerMessage.service_report`.
   */
  'makesReports'?: (boolean);
  /**
   * The agent understands `process.container` in manifests.
   */
  'runsContainers'?: (boolean);
  /**
   * The agent understands `ControllerMessage.answers` and `GatePolicy.rehearsals`, and reports `NodeReport.evidence`.
   */
  'givesEvidence'?: (boolean);
  /**
   * The agent reads secrets of more than 127 KiB. Others cut them, and then can't decrypt them.
   */
  'takesLongSecrets'?: (boolean);
  /**
   * The agent understands `joins`, `addresses`, and templates as names of users and packages, in manifests.
   */
  'runsApplications'?: (boolean);
  /**
   * The agent understands a `ManifestDelta.head` for several nodes.
   */
  'sharedHeads'?: (boolean);
  /**
   * The agent understands `CheckRequest.fetch_ahead`.
   */
  'fetchesAhead'?: (boolean);
  /**
   * The agent understands `logPolicy` in manifests.
   */
  'takesLogPolicies'?: (boolean);
  /**
   * The agent understands `proxy` in the `addresses` of manifests.
   */
  'runsLocalProxies'?: (boolean);
  /**
   * The agent understands `ControllerMessage.pool`.
   */
  'reportsPools'?: (boolean);
  /**
   * The agent understands `upload` and `headers` in download steps.
   */
  'fetchesUploads'?: (boolean);
  /**
   * The agent waits for a service that takes more than 90 s to stop.
   */
  'waitsForLongStops'?: (boolean);
  /**
   * The agent understands `ActionRequest.task_arguments` and `task_output`, and `arguments` of tasks in manifests.
   */
  'streamsTasks'?: (boolean);
  /**
   * The agent understands `ControllerMessage.open_requests`.
   */
  'reportsOpenRequests'?: (boolean);
  /**
   * The agent answers `FindDataRequest`.
   */
  'findsData'?: (boolean);
  /**
   * The agent understands `Offer.parts` and `GatePolicy.only_changed`, and reports `NodeReport.changes`.
   */
  'appliesParts'?: (boolean);
  /**
   * The agent understands `calls` in manifests.
   */
  'proxiesCalls'?: (boolean);
  /**
   * The agent understands `publicPorts` in manifests.
   */
  'closesPorts'?: (boolean);
  /**
   * The agent understands `ActionRequest.stream`, and `input`, `output` and `previewExitCode` of actions, and `input` of tasks.
   */
  'streamsActions'?: (boolean);
  '_probes'?: "probes";
  '_adopts'?: "adopts";
  '_makesReports'?: "makesReports";
  '_givesEvidence'?: "givesEvidence";
  '_reportsPools'?: "reportsPools";
  '_reportsOpenRequests'?: "reportsOpenRequests";
  '_takesCertificates'?: "takesCertificates";
  '_takesSigningKeys'?: "takesSigningKeys";
  '_runsContainers'?: "runsContainers";
  '_takesLongSecrets'?: "takesLongSecrets";
  '_runsApplications'?: "runsApplications";
  '_streamsTasks'?: "streamsTasks";
  '_runsLocalProxies'?: "runsLocalProxies";
  '_waitsForLongStops'?: "waitsForLongStops";
  '_compressedManifests'?: "compressedManifests";
  '_sharedHeads'?: "sharedHeads";
  '_fetchesAhead'?: "fetchesAhead";
  '_fetchesUploads'?: "fetchesUploads";
  '_takesLogPolicies'?: "takesLogPolicies";
  '_findsData'?: "findsData";
  '_appliesParts'?: "appliesParts";
  '_proxiesCalls'?: "proxiesCalls";
  '_closesPorts'?: "closesPorts";
  '_streamsActions'?: "streamsActions";
  '_claim'?: "claim";
}
