// Original file: shoal/v1/link.proto

import type { Welcome as _shoal_v1_Welcome, Welcome__Output as _shoal_v1_Welcome__Output } from '../../shoal/v1/Welcome.js';
import type { Offer as _shoal_v1_Offer, Offer__Output as _shoal_v1_Offer__Output } from '../../shoal/v1/Offer.js';
import type { SignedDocument as _shoal_v1_SignedDocument, SignedDocument__Output as _shoal_v1_SignedDocument__Output } from '../../shoal/v1/SignedDocument.js';
import type { CheckRequest as _shoal_v1_CheckRequest, CheckRequest__Output as _shoal_v1_CheckRequest__Output } from '../../shoal/v1/CheckRequest.js';
import type { MembersRequest as _shoal_v1_MembersRequest, MembersRequest__Output as _shoal_v1_MembersRequest__Output } from '../../shoal/v1/MembersRequest.js';
import type { Drain as _shoal_v1_Drain, Drain__Output as _shoal_v1_Drain__Output } from '../../shoal/v1/Drain.js';
import type { RepairRequest as _shoal_v1_RepairRequest, RepairRequest__Output as _shoal_v1_RepairRequest__Output } from '../../shoal/v1/RepairRequest.js';
import type { LiveTraffic as _shoal_v1_LiveTraffic, LiveTraffic__Output as _shoal_v1_LiveTraffic__Output } from '../../shoal/v1/LiveTraffic.js';
import type { Checkpoint as _shoal_v1_Checkpoint, Checkpoint__Output as _shoal_v1_Checkpoint__Output } from '../../shoal/v1/Checkpoint.js';
import type { StateCopyRequest as _shoal_v1_StateCopyRequest, StateCopyRequest__Output as _shoal_v1_StateCopyRequest__Output } from '../../shoal/v1/StateCopyRequest.js';
import type { TaskOrder as _shoal_v1_TaskOrder, TaskOrder__Output as _shoal_v1_TaskOrder__Output } from '../../shoal/v1/TaskOrder.js';
import type { ProbeRequest as _shoal_v1_ProbeRequest, ProbeRequest__Output as _shoal_v1_ProbeRequest__Output } from '../../shoal/v1/ProbeRequest.js';
import type { AddressRequest as _shoal_v1_AddressRequest, AddressRequest__Output as _shoal_v1_AddressRequest__Output } from '../../shoal/v1/AddressRequest.js';
import type { HostNames as _shoal_v1_HostNames, HostNames__Output as _shoal_v1_HostNames__Output } from '../../shoal/v1/HostNames.js';
import type { CertificateSupply as _shoal_v1_CertificateSupply, CertificateSupply__Output as _shoal_v1_CertificateSupply__Output } from '../../shoal/v1/CertificateSupply.js';
import type { ServiceReportRequest as _shoal_v1_ServiceReportRequest, ServiceReportRequest__Output as _shoal_v1_ServiceReportRequest__Output } from '../../shoal/v1/ServiceReportRequest.js';
import type { AnswersRequest as _shoal_v1_AnswersRequest, AnswersRequest__Output as _shoal_v1_AnswersRequest__Output } from '../../shoal/v1/AnswersRequest.js';
import type { NodeList as _shoal_v1_NodeList, NodeList__Output as _shoal_v1_NodeList__Output } from '../../shoal/v1/NodeList.js';
import type { ActionRequest as _shoal_v1_ActionRequest, ActionRequest__Output as _shoal_v1_ActionRequest__Output } from '../../shoal/v1/ActionRequest.js';
import type { ServiceFilesRequest as _shoal_v1_ServiceFilesRequest, ServiceFilesRequest__Output as _shoal_v1_ServiceFilesRequest__Output } from '../../shoal/v1/ServiceFilesRequest.js';
import type { LeftoversRequest as _shoal_v1_LeftoversRequest, LeftoversRequest__Output as _shoal_v1_LeftoversRequest__Output } from '../../shoal/v1/LeftoversRequest.js';
import type { Pace as _shoal_v1_Pace, Pace__Output as _shoal_v1_Pace__Output } from '../../shoal/v1/Pace.js';
import type { PoolRequest as _shoal_v1_PoolRequest, PoolRequest__Output as _shoal_v1_PoolRequest__Output } from '../../shoal/v1/PoolRequest.js';
import type { OpenRequestsRequest as _shoal_v1_OpenRequestsRequest, OpenRequestsRequest__Output as _shoal_v1_OpenRequestsRequest__Output } from '../../shoal/v1/OpenRequestsRequest.js';
import type { FindDataRequest as _shoal_v1_FindDataRequest, FindDataRequest__Output as _shoal_v1_FindDataRequest__Output } from '../../shoal/v1/FindDataRequest.js';
import type { ReachRequest as _shoal_v1_ReachRequest, ReachRequest__Output as _shoal_v1_ReachRequest__Output } from '../../shoal/v1/ReachRequest.js';
import type { DrillRequest as _shoal_v1_DrillRequest, DrillRequest__Output as _shoal_v1_DrillRequest__Output } from '../../shoal/v1/DrillRequest.js';
import type { ConsumerKeysRequest as _shoal_v1_ConsumerKeysRequest, ConsumerKeysRequest__Output as _shoal_v1_ConsumerKeysRequest__Output } from '../../shoal/v1/ConsumerKeysRequest.js';
import type { ConsumerUseRequest as _shoal_v1_ConsumerUseRequest, ConsumerUseRequest__Output as _shoal_v1_ConsumerUseRequest__Output } from '../../shoal/v1/ConsumerUseRequest.js';
import type { Long } from '@grpc/proto-loader';

export interface ControllerMessage {
  /**
   * Starts at 1 on each stream and rises by 1.
   */
  'sequence'?: (number | string | Long);
  'welcome'?: (_shoal_v1_Welcome | null);
  /**
   * The manifest that the node shall converge to. The latest replaces an earlier one that wasn't begun.
   */
  'offer'?: (_shoal_v1_Offer | null);
  /**
   * Send a full report in the next message.
   */
  'reportFullState'?: (boolean);
  /**
   * A renewed lease.
   */
  'lease'?: (_shoal_v1_SignedDocument | null);
  /**
   * Gossip keys in force, the primary first; sent when they change and in answer to each hello. The node stores them, installs those
   * that it lacks, uses the first, removes the others, and reports what it then holds (NodeReport.gossip_keys).
   */
  'gossipKeys'?: (Buffer | Uint8Array | string)[];
  /**
   * Check (change nothing) what this manifest would change.
   */
  'check'?: (_shoal_v1_CheckRequest | null);
  'members'?: (_shoal_v1_MembersRequest | null);
  /**
   * The node was removed from the cluster: stop, and forget the identity. Services are left running.
   */
  'removed'?: (boolean);
  /**
   * What operators want drained on the node; sent in answer to each hello and when it changes. The node keeps it on disk.
   */
  'drain'?: (_shoal_v1_Drain | null);
  /**
   * Repair what drifted, once, whatever the services' policies say.
   */
  'repair'?: (_shoal_v1_RepairRequest | null);
  /**
   * Somebody is looking at the node's traffic.
   */
  'liveTraffic'?: (_shoal_v1_LiveTraffic | null);
  /**
   * Keep this on disk instead of the previous one.
   */
  'checkpoint'?: (_shoal_v1_Checkpoint | null);
  /**
   * Return `Checkpoint.copy`.
   */
  'stateCopy'?: (_shoal_v1_StateCopyRequest | null);
  /**
   * Which controller manages the cluster, and its addresses: a signed ControllerClaim (packages/common/src/wire/takeover). In the first message, and
   * when it changes. The node stores the newest, and closes a stream that brings an older one.
   */
  'claim'?: (string);
  /**
   * The maintenance that the node should do; sent for each stage, and again on each connection.
   */
  'taskOrder'?: (_shoal_v1_TaskOrder | null);
  /**
   * Look for system updates now. The number rises with each request; 0: none.
   */
  'checkUpdates'?: (number | string | Long);
  /**
   * Test the network to a host that is about to be added.
   */
  'probe'?: (_shoal_v1_ProbeRequest | null);
  /**
   * Report the running programs that can be adopted, with their configuration. The value is the id of the request.
   */
  'findPrograms'?: (string);
  'address'?: (_shoal_v1_AddressRequest | null);
  /**
   * Sent if `Naming.hosts_digest` is outdated, and when the list changes.
   */
  'hostNames'?: (_shoal_v1_HostNames | null);
  /**
   * Sent on each connection and when it changes, at the latest with the offer that needs it. The node keeps it on disk.
   */
  'supply'?: (_shoal_v1_CertificateSupply | null);
  'serviceReport'?: (_shoal_v1_ServiceReportRequest | null);
  'answers'?: (_shoal_v1_AnswersRequest | null);
  /**
   * Sent if `HostState.node_list` is outdated, and when the list changes. The node keeps it on disk.
   */
  'nodeList'?: (_shoal_v1_NodeList | null);
  'action'?: (_shoal_v1_ActionRequest | null);
  'serviceFiles'?: (_shoal_v1_ServiceFilesRequest | null);
  'leftovers'?: (_shoal_v1_LeftoversRequest | null);
  /**
   * Sent when it changes. Each connection begins with zeros.
   */
  'pace'?: (_shoal_v1_Pace | null);
  'pool'?: (_shoal_v1_PoolRequest | null);
  'openRequests'?: (_shoal_v1_OpenRequestsRequest | null);
  'findData'?: (_shoal_v1_FindDataRequest | null);
  'reach'?: (_shoal_v1_ReachRequest | null);
  /**
   * The node's part of the `FirewallPolicy` (packages/common) as JSON. Sent if the digest in `HostState.firewall_json` is
   * outdated, and before the offer that needs it. The node keeps it on disk.
   */
  'firewallPolicy'?: (string);
  /**
   * Collect who has connected to the services. The value is the id of the request.
   */
  'visitors'?: (string);
  'drill'?: (_shoal_v1_DrillRequest | null);
  'consumerKeys'?: (_shoal_v1_ConsumerKeysRequest | null);
  'consumerUse'?: (_shoal_v1_ConsumerUseRequest | null);
  '_probe'?: "probe";
  '_findPrograms'?: "findPrograms";
  '_serviceReport'?: "serviceReport";
  '_action'?: "action";
  '_serviceFiles'?: "serviceFiles";
  '_leftovers'?: "leftovers";
  '_findData'?: "findData";
  '_answers'?: "answers";
  '_pool'?: "pool";
  '_openRequests'?: "openRequests";
  '_reach'?: "reach";
  '_claim'?: "claim";
  '_pace'?: "pace";
  '_address'?: "address";
  '_hostNames'?: "hostNames";
  '_nodeList'?: "nodeList";
  '_supply'?: "supply";
  '_firewallPolicy'?: "firewallPolicy";
  '_visitors'?: "visitors";
  '_drill'?: "drill";
  '_consumerKeys'?: "consumerKeys";
  '_consumerUse'?: "consumerUse";
}

export interface ControllerMessage__Output {
  /**
   * Starts at 1 on each stream and rises by 1.
   */
  'sequence': (number);
  'welcome': (_shoal_v1_Welcome__Output | null);
  /**
   * The manifest that the node shall converge to. The latest replaces an earlier one that wasn't begun.
   */
  'offer': (_shoal_v1_Offer__Output | null);
  /**
   * Send a full report in the next message.
   */
  'reportFullState': (boolean);
  /**
   * A renewed lease.
   */
  'lease': (_shoal_v1_SignedDocument__Output | null);
  /**
   * Gossip keys in force, the primary first; sent when they change and in answer to each hello. The node stores them, installs those
   * that it lacks, uses the first, removes the others, and reports what it then holds (NodeReport.gossip_keys).
   */
  'gossipKeys': (Buffer)[];
  /**
   * Check (change nothing) what this manifest would change.
   */
  'check': (_shoal_v1_CheckRequest__Output | null);
  'members': (_shoal_v1_MembersRequest__Output | null);
  /**
   * The node was removed from the cluster: stop, and forget the identity. Services are left running.
   */
  'removed': (boolean);
  /**
   * What operators want drained on the node; sent in answer to each hello and when it changes. The node keeps it on disk.
   */
  'drain': (_shoal_v1_Drain__Output | null);
  /**
   * Repair what drifted, once, whatever the services' policies say.
   */
  'repair': (_shoal_v1_RepairRequest__Output | null);
  /**
   * Somebody is looking at the node's traffic.
   */
  'liveTraffic': (_shoal_v1_LiveTraffic__Output | null);
  /**
   * Keep this on disk instead of the previous one.
   */
  'checkpoint': (_shoal_v1_Checkpoint__Output | null);
  /**
   * Return `Checkpoint.copy`.
   */
  'stateCopy': (_shoal_v1_StateCopyRequest__Output | null);
  /**
   * Which controller manages the cluster, and its addresses: a signed ControllerClaim (packages/common/src/wire/takeover). In the first message, and
   * when it changes. The node stores the newest, and closes a stream that brings an older one.
   */
  'claim'?: (string);
  /**
   * The maintenance that the node should do; sent for each stage, and again on each connection.
   */
  'taskOrder': (_shoal_v1_TaskOrder__Output | null);
  /**
   * Look for system updates now. The number rises with each request; 0: none.
   */
  'checkUpdates': (number);
  /**
   * Test the network to a host that is about to be added.
   */
  'probe'?: (_shoal_v1_ProbeRequest__Output | null);
  /**
   * Report the running programs that can be adopted, with their configuration. The value is the id of the request.
   */
  'findPrograms'?: (string);
  'address'?: (_shoal_v1_AddressRequest__Output | null);
  /**
   * Sent if `Naming.hosts_digest` is outdated, and when the list changes.
   */
  'hostNames'?: (_shoal_v1_HostNames__Output | null);
  /**
   * Sent on each connection and when it changes, at the latest with the offer that needs it. The node keeps it on disk.
   */
  'supply'?: (_shoal_v1_CertificateSupply__Output | null);
  'serviceReport'?: (_shoal_v1_ServiceReportRequest__Output | null);
  'answers'?: (_shoal_v1_AnswersRequest__Output | null);
  /**
   * Sent if `HostState.node_list` is outdated, and when the list changes. The node keeps it on disk.
   */
  'nodeList'?: (_shoal_v1_NodeList__Output | null);
  'action'?: (_shoal_v1_ActionRequest__Output | null);
  'serviceFiles'?: (_shoal_v1_ServiceFilesRequest__Output | null);
  'leftovers'?: (_shoal_v1_LeftoversRequest__Output | null);
  /**
   * Sent when it changes. Each connection begins with zeros.
   */
  'pace'?: (_shoal_v1_Pace__Output | null);
  'pool'?: (_shoal_v1_PoolRequest__Output | null);
  'openRequests'?: (_shoal_v1_OpenRequestsRequest__Output | null);
  'findData'?: (_shoal_v1_FindDataRequest__Output | null);
  'reach'?: (_shoal_v1_ReachRequest__Output | null);
  /**
   * The node's part of the `FirewallPolicy` (packages/common) as JSON. Sent if the digest in `HostState.firewall_json` is
   * outdated, and before the offer that needs it. The node keeps it on disk.
   */
  'firewallPolicy'?: (string);
  /**
   * Collect who has connected to the services. The value is the id of the request.
   */
  'visitors'?: (string);
  'drill'?: (_shoal_v1_DrillRequest__Output | null);
  'consumerKeys'?: (_shoal_v1_ConsumerKeysRequest__Output | null);
  'consumerUse'?: (_shoal_v1_ConsumerUseRequest__Output | null);
  '_probe'?: "probe";
  '_findPrograms'?: "findPrograms";
  '_serviceReport'?: "serviceReport";
  '_action'?: "action";
  '_serviceFiles'?: "serviceFiles";
  '_leftovers'?: "leftovers";
  '_findData'?: "findData";
  '_answers'?: "answers";
  '_pool'?: "pool";
  '_openRequests'?: "openRequests";
  '_reach'?: "reach";
  '_claim'?: "claim";
  '_pace'?: "pace";
  '_address'?: "address";
  '_hostNames'?: "hostNames";
  '_nodeList'?: "nodeList";
  '_supply'?: "supply";
  '_firewallPolicy'?: "firewallPolicy";
  '_visitors'?: "visitors";
  '_drill'?: "drill";
  '_consumerKeys'?: "consumerKeys";
  '_consumerUse'?: "consumerUse";
}
