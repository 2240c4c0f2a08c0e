// Original file: shoal/v1/link.proto

import type { Hello as _shoal_v1_Hello, Hello__Output as _shoal_v1_Hello__Output } from '../../shoal/v1/Hello.js';
import type { NodeReport as _shoal_v1_NodeReport, NodeReport__Output as _shoal_v1_NodeReport__Output } from '../../shoal/v1/NodeReport.js';
import type { StepEvent as _shoal_v1_StepEvent, StepEvent__Output as _shoal_v1_StepEvent__Output } from '../../shoal/v1/StepEvent.js';
import type { CheckResult as _shoal_v1_CheckResult, CheckResult__Output as _shoal_v1_CheckResult__Output } from '../../shoal/v1/CheckResult.js';
import type { MembersResult as _shoal_v1_MembersResult, MembersResult__Output as _shoal_v1_MembersResult__Output } from '../../shoal/v1/MembersResult.js';
import type { RepairResult as _shoal_v1_RepairResult, RepairResult__Output as _shoal_v1_RepairResult__Output } from '../../shoal/v1/RepairResult.js';
import type { FullOfferRequest as _shoal_v1_FullOfferRequest, FullOfferRequest__Output as _shoal_v1_FullOfferRequest__Output } from '../../shoal/v1/FullOfferRequest.js';
import type { StateCopyResult as _shoal_v1_StateCopyResult, StateCopyResult__Output as _shoal_v1_StateCopyResult__Output } from '../../shoal/v1/StateCopyResult.js';
import type { ProbeResult as _shoal_v1_ProbeResult, ProbeResult__Output as _shoal_v1_ProbeResult__Output } from '../../shoal/v1/ProbeResult.js';
import type { ProgramsResult as _shoal_v1_ProgramsResult, ProgramsResult__Output as _shoal_v1_ProgramsResult__Output } from '../../shoal/v1/ProgramsResult.js';
import type { AddressResult as _shoal_v1_AddressResult, AddressResult__Output as _shoal_v1_AddressResult__Output } from '../../shoal/v1/AddressResult.js';
import type { ServiceReportResult as _shoal_v1_ServiceReportResult, ServiceReportResult__Output as _shoal_v1_ServiceReportResult__Output } from '../../shoal/v1/ServiceReportResult.js';
import type { AnswersResult as _shoal_v1_AnswersResult, AnswersResult__Output as _shoal_v1_AnswersResult__Output } from '../../shoal/v1/AnswersResult.js';
import type { ActionResult as _shoal_v1_ActionResult, ActionResult__Output as _shoal_v1_ActionResult__Output } from '../../shoal/v1/ActionResult.js';
import type { ServiceFilesResult as _shoal_v1_ServiceFilesResult, ServiceFilesResult__Output as _shoal_v1_ServiceFilesResult__Output } from '../../shoal/v1/ServiceFilesResult.js';
import type { LeftoversResult as _shoal_v1_LeftoversResult, LeftoversResult__Output as _shoal_v1_LeftoversResult__Output } from '../../shoal/v1/LeftoversResult.js';
import type { PoolResult as _shoal_v1_PoolResult, PoolResult__Output as _shoal_v1_PoolResult__Output } from '../../shoal/v1/PoolResult.js';
import type { OpenRequestsResult as _shoal_v1_OpenRequestsResult, OpenRequestsResult__Output as _shoal_v1_OpenRequestsResult__Output } from '../../shoal/v1/OpenRequestsResult.js';
import type { FindDataResult as _shoal_v1_FindDataResult, FindDataResult__Output as _shoal_v1_FindDataResult__Output } from '../../shoal/v1/FindDataResult.js';
import type { ReachResult as _shoal_v1_ReachResult, ReachResult__Output as _shoal_v1_ReachResult__Output } from '../../shoal/v1/ReachResult.js';
import type { VisitorsResult as _shoal_v1_VisitorsResult, VisitorsResult__Output as _shoal_v1_VisitorsResult__Output } from '../../shoal/v1/VisitorsResult.js';
import type { DrillResult as _shoal_v1_DrillResult, DrillResult__Output as _shoal_v1_DrillResult__Output } from '../../shoal/v1/DrillResult.js';
import type { ConsumerKeysResult as _shoal_v1_ConsumerKeysResult, ConsumerKeysResult__Output as _shoal_v1_ConsumerKeysResult__Output } from '../../shoal/v1/ConsumerKeysResult.js';
import type { ConsumerUseResult as _shoal_v1_ConsumerUseResult, ConsumerUseResult__Output as _shoal_v1_ConsumerUseResult__Output } from '../../shoal/v1/ConsumerUseResult.js';
import type { Long } from '@grpc/proto-loader';

export interface AgentMessage {
  /**
   * Starts at 1 on each stream and rises by 1.
   */
  'sequence'?: (number | string | Long);
  'hello'?: (_shoal_v1_Hello | null);
  'report'?: (_shoal_v1_NodeReport | null);
  /**
   * Live output and outcomes of steps, in order, each at most once. None before the welcome. What comes while there is no link waits for the next one (the
   * newest 2000); what was under way as a stream broke is lost.
   */
  'stepEvents'?: (_shoal_v1_StepEvent)[];
  /**
   * The answer to `ControllerMessage.check`.
   */
  'checkResult'?: (_shoal_v1_CheckResult | null);
  /**
   * The answer to `ControllerMessage.members`.
   */
  'membersResult'?: (_shoal_v1_MembersResult | null);
  /**
   * The answer to `ControllerMessage.repair`.
   */
  'repairResult'?: (_shoal_v1_RepairResult | null);
  /**
   * The answer to an offer whose delta can't be used here: it is to be made again, with the whole manifest.
   */
  'fullOffer'?: (_shoal_v1_FullOfferRequest | null);
  /**
   * The answer to `ControllerMessage.state_copy`.
   */
  'stateCopy'?: (_shoal_v1_StateCopyResult | null);
  /**
   * The answer to `ControllerMessage.probe`.
   */
  'probeResult'?: (_shoal_v1_ProbeResult | null);
  /**
   * The answer to `ControllerMessage.find_programs`.
   */
  'programsResult'?: (_shoal_v1_ProgramsResult | null);
  /**
   * The answer to `ControllerMessage.address`.
   */
  'addressResult'?: (_shoal_v1_AddressResult | null);
  /**
   * The answer to `ControllerMessage.service_report`.
   */
  'serviceReportResult'?: (_shoal_v1_ServiceReportResult | null);
  /**
   * The answer to `ControllerMessage.answers`.
   */
  'answersResult'?: (_shoal_v1_AnswersResult | null);
  /**
   * The answer to `ControllerMessage.action`.
   */
  'actionResult'?: (_shoal_v1_ActionResult | null);
  /**
   * The answer to `ControllerMessage.service_files`.
   */
  'serviceFilesResult'?: (_shoal_v1_ServiceFilesResult | null);
  /**
   * The answer to `ControllerMessage.leftovers`.
   */
  'leftoversResult'?: (_shoal_v1_LeftoversResult | null);
  /**
   * The answer to `ControllerMessage.pool`.
   */
  'poolResult'?: (_shoal_v1_PoolResult | null);
  /**
   * The answer to `ControllerMessage.open_requests`.
   */
  'openRequestsResult'?: (_shoal_v1_OpenRequestsResult | null);
  /**
   * The answer to `ControllerMessage.find_data`.
   */
  'findDataResult'?: (_shoal_v1_FindDataResult | null);
  /**
   * The answer to `ControllerMessage.reach`.
   */
  'reachResult'?: (_shoal_v1_ReachResult | null);
  'visitorsResult'?: (_shoal_v1_VisitorsResult | null);
  'drillResult'?: (_shoal_v1_DrillResult | null);
  'consumerKeysResult'?: (_shoal_v1_ConsumerKeysResult | null);
  'consumerUseResult'?: (_shoal_v1_ConsumerUseResult | null);
  '_probeResult'?: "probeResult";
  '_programsResult'?: "programsResult";
  '_serviceReportResult'?: "serviceReportResult";
  '_actionResult'?: "actionResult";
  '_serviceFilesResult'?: "serviceFilesResult";
  '_leftoversResult'?: "leftoversResult";
  '_findDataResult'?: "findDataResult";
  '_answersResult'?: "answersResult";
  '_poolResult'?: "poolResult";
  '_openRequestsResult'?: "openRequestsResult";
  '_reachResult'?: "reachResult";
  '_addressResult'?: "addressResult";
  '_visitorsResult'?: "visitorsResult";
  '_drillResult'?: "drillResult";
  '_consumerKeysResult'?: "consumerKeysResult";
  '_consumerUseResult'?: "consumerUseResult";
}

export interface AgentMessage__Output {
  /**
   * Starts at 1 on each stream and rises by 1.
   */
  'sequence': (number);
  'hello': (_shoal_v1_Hello__Output | null);
  'report': (_shoal_v1_NodeReport__Output | null);
  /**
   * Live output and outcomes of steps, in order, each at most once. None before the welcome. What comes while there is no link waits for the next one (the
   * newest 2000); what was under way as a stream broke is lost.
   */
  'stepEvents': (_shoal_v1_StepEvent__Output)[];
  /**
   * The answer to `ControllerMessage.check`.
   */
  'checkResult': (_shoal_v1_CheckResult__Output | null);
  /**
   * The answer to `ControllerMessage.members`.
   */
  'membersResult': (_shoal_v1_MembersResult__Output | null);
  /**
   * The answer to `ControllerMessage.repair`.
   */
  'repairResult': (_shoal_v1_RepairResult__Output | null);
  /**
   * The answer to an offer whose delta can't be used here: it is to be made again, with the whole manifest.
   */
  'fullOffer': (_shoal_v1_FullOfferRequest__Output | null);
  /**
   * The answer to `ControllerMessage.state_copy`.
   */
  'stateCopy': (_shoal_v1_StateCopyResult__Output | null);
  /**
   * The answer to `ControllerMessage.probe`.
   */
  'probeResult'?: (_shoal_v1_ProbeResult__Output | null);
  /**
   * The answer to `ControllerMessage.find_programs`.
   */
  'programsResult'?: (_shoal_v1_ProgramsResult__Output | null);
  /**
   * The answer to `ControllerMessage.address`.
   */
  'addressResult'?: (_shoal_v1_AddressResult__Output | null);
  /**
   * The answer to `ControllerMessage.service_report`.
   */
  'serviceReportResult'?: (_shoal_v1_ServiceReportResult__Output | null);
  /**
   * The answer to `ControllerMessage.answers`.
   */
  'answersResult'?: (_shoal_v1_AnswersResult__Output | null);
  /**
   * The answer to `ControllerMessage.action`.
   */
  'actionResult'?: (_shoal_v1_ActionResult__Output | null);
  /**
   * The answer to `ControllerMessage.service_files`.
   */
  'serviceFilesResult'?: (_shoal_v1_ServiceFilesResult__Output | null);
  /**
   * The answer to `ControllerMessage.leftovers`.
   */
  'leftoversResult'?: (_shoal_v1_LeftoversResult__Output | null);
  /**
   * The answer to `ControllerMessage.pool`.
   */
  'poolResult'?: (_shoal_v1_PoolResult__Output | null);
  /**
   * The answer to `ControllerMessage.open_requests`.
   */
  'openRequestsResult'?: (_shoal_v1_OpenRequestsResult__Output | null);
  /**
   * The answer to `ControllerMessage.find_data`.
   */
  'findDataResult'?: (_shoal_v1_FindDataResult__Output | null);
  /**
   * The answer to `ControllerMessage.reach`.
   */
  'reachResult'?: (_shoal_v1_ReachResult__Output | null);
  'visitorsResult'?: (_shoal_v1_VisitorsResult__Output | null);
  'drillResult'?: (_shoal_v1_DrillResult__Output | null);
  'consumerKeysResult'?: (_shoal_v1_ConsumerKeysResult__Output | null);
  'consumerUseResult'?: (_shoal_v1_ConsumerUseResult__Output | null);
  '_probeResult'?: "probeResult";
  '_programsResult'?: "programsResult";
  '_serviceReportResult'?: "serviceReportResult";
  '_actionResult'?: "actionResult";
  '_serviceFilesResult'?: "serviceFilesResult";
  '_leftoversResult'?: "leftoversResult";
  '_findDataResult'?: "findDataResult";
  '_answersResult'?: "answersResult";
  '_poolResult'?: "poolResult";
  '_openRequestsResult'?: "openRequestsResult";
  '_reachResult'?: "reachResult";
  '_addressResult'?: "addressResult";
  '_visitorsResult'?: "visitorsResult";
  '_drillResult'?: "drillResult";
  '_consumerKeysResult'?: "consumerKeysResult";
  '_consumerUseResult'?: "consumerUseResult";
}
