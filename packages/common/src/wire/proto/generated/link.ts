import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { ActionRequest as _shoal_v1_ActionRequest, ActionRequest__Output as _shoal_v1_ActionRequest__Output } from './shoal/v1/ActionRequest.js';
import type { ActionResult as _shoal_v1_ActionResult, ActionResult__Output as _shoal_v1_ActionResult__Output } from './shoal/v1/ActionResult.js';
import type { AddControllerRequest as _shoal_v1_AddControllerRequest, AddControllerRequest__Output as _shoal_v1_AddControllerRequest__Output } from './shoal/v1/AddControllerRequest.js';
import type { AddControllerResponse as _shoal_v1_AddControllerResponse, AddControllerResponse__Output as _shoal_v1_AddControllerResponse__Output } from './shoal/v1/AddControllerResponse.js';
import type { AddressRequest as _shoal_v1_AddressRequest, AddressRequest__Output as _shoal_v1_AddressRequest__Output } from './shoal/v1/AddressRequest.js';
import type { AddressResult as _shoal_v1_AddressResult, AddressResult__Output as _shoal_v1_AddressResult__Output } from './shoal/v1/AddressResult.js';
import type { AgentMessage as _shoal_v1_AgentMessage, AgentMessage__Output as _shoal_v1_AgentMessage__Output } from './shoal/v1/AgentMessage.js';
import type { AnswersOfRoute as _shoal_v1_AnswersOfRoute, AnswersOfRoute__Output as _shoal_v1_AnswersOfRoute__Output } from './shoal/v1/AnswersOfRoute.js';
import type { AnswersPeriod as _shoal_v1_AnswersPeriod, AnswersPeriod__Output as _shoal_v1_AnswersPeriod__Output } from './shoal/v1/AnswersPeriod.js';
import type { AnswersRequest as _shoal_v1_AnswersRequest, AnswersRequest__Output as _shoal_v1_AnswersRequest__Output } from './shoal/v1/AnswersRequest.js';
import type { AnswersResult as _shoal_v1_AnswersResult, AnswersResult__Output as _shoal_v1_AnswersResult__Output } from './shoal/v1/AnswersResult.js';
import type { AnswersWindow as _shoal_v1_AnswersWindow, AnswersWindow__Output as _shoal_v1_AnswersWindow__Output } from './shoal/v1/AnswersWindow.js';
import type { BatchAck as _shoal_v1_BatchAck, BatchAck__Output as _shoal_v1_BatchAck__Output } from './shoal/v1/BatchAck.js';
import type { CertificateInUse as _shoal_v1_CertificateInUse, CertificateInUse__Output as _shoal_v1_CertificateInUse__Output } from './shoal/v1/CertificateInUse.js';
import type { CertificateSupply as _shoal_v1_CertificateSupply, CertificateSupply__Output as _shoal_v1_CertificateSupply__Output } from './shoal/v1/CertificateSupply.js';
import type { Certificates as _shoal_v1_Certificates, Certificates__Output as _shoal_v1_Certificates__Output } from './shoal/v1/Certificates.js';
import type { Challenges as _shoal_v1_Challenges, Challenges__Output as _shoal_v1_Challenges__Output } from './shoal/v1/Challenges.js';
import type { CheckRequest as _shoal_v1_CheckRequest, CheckRequest__Output as _shoal_v1_CheckRequest__Output } from './shoal/v1/CheckRequest.js';
import type { CheckResult as _shoal_v1_CheckResult, CheckResult__Output as _shoal_v1_CheckResult__Output } from './shoal/v1/CheckResult.js';
import type { Checkpoint as _shoal_v1_Checkpoint, Checkpoint__Output as _shoal_v1_Checkpoint__Output } from './shoal/v1/Checkpoint.js';
import type { CompressedManifest as _shoal_v1_CompressedManifest, CompressedManifest__Output as _shoal_v1_CompressedManifest__Output } from './shoal/v1/CompressedManifest.js';
import type { ConsumerKeysRequest as _shoal_v1_ConsumerKeysRequest, ConsumerKeysRequest__Output as _shoal_v1_ConsumerKeysRequest__Output } from './shoal/v1/ConsumerKeysRequest.js';
import type { ConsumerKeysResult as _shoal_v1_ConsumerKeysResult, ConsumerKeysResult__Output as _shoal_v1_ConsumerKeysResult__Output } from './shoal/v1/ConsumerKeysResult.js';
import type { ConsumerUseRequest as _shoal_v1_ConsumerUseRequest, ConsumerUseRequest__Output as _shoal_v1_ConsumerUseRequest__Output } from './shoal/v1/ConsumerUseRequest.js';
import type { ConsumerUseResult as _shoal_v1_ConsumerUseResult, ConsumerUseResult__Output as _shoal_v1_ConsumerUseResult__Output } from './shoal/v1/ConsumerUseResult.js';
import type { ControllerMessage as _shoal_v1_ControllerMessage, ControllerMessage__Output as _shoal_v1_ControllerMessage__Output } from './shoal/v1/ControllerMessage.js';
import type { DatabaseCopies as _shoal_v1_DatabaseCopies, DatabaseCopies__Output as _shoal_v1_DatabaseCopies__Output } from './shoal/v1/DatabaseCopies.js';
import type { Drain as _shoal_v1_Drain, Drain__Output as _shoal_v1_Drain__Output } from './shoal/v1/Drain.js';
import type { DrainAnswer as _shoal_v1_DrainAnswer, DrainAnswer__Output as _shoal_v1_DrainAnswer__Output } from './shoal/v1/DrainAnswer.js';
import type { DrainQuestion as _shoal_v1_DrainQuestion, DrainQuestion__Output as _shoal_v1_DrainQuestion__Output } from './shoal/v1/DrainQuestion.js';
import type { DrainedBalancer as _shoal_v1_DrainedBalancer, DrainedBalancer__Output as _shoal_v1_DrainedBalancer__Output } from './shoal/v1/DrainedBalancer.js';
import type { Drift as _shoal_v1_Drift, Drift__Output as _shoal_v1_Drift__Output } from './shoal/v1/Drift.js';
import type { Drifts as _shoal_v1_Drifts, Drifts__Output as _shoal_v1_Drifts__Output } from './shoal/v1/Drifts.js';
import type { DrillRequest as _shoal_v1_DrillRequest, DrillRequest__Output as _shoal_v1_DrillRequest__Output } from './shoal/v1/DrillRequest.js';
import type { DrillResult as _shoal_v1_DrillResult, DrillResult__Output as _shoal_v1_DrillResult__Output } from './shoal/v1/DrillResult.js';
import type { EarlierRequests as _shoal_v1_EarlierRequests, EarlierRequests__Output as _shoal_v1_EarlierRequests__Output } from './shoal/v1/EarlierRequests.js';
import type { EnrollRequest as _shoal_v1_EnrollRequest, EnrollRequest__Output as _shoal_v1_EnrollRequest__Output } from './shoal/v1/EnrollRequest.js';
import type { EnrollmentClient as _shoal_v1_EnrollmentClient, EnrollmentDefinition as _shoal_v1_EnrollmentDefinition } from './shoal/v1/Enrollment.js';
import type { FailurePart as _shoal_v1_FailurePart, FailurePart__Output as _shoal_v1_FailurePart__Output } from './shoal/v1/FailurePart.js';
import type { FindDataRequest as _shoal_v1_FindDataRequest, FindDataRequest__Output as _shoal_v1_FindDataRequest__Output } from './shoal/v1/FindDataRequest.js';
import type { FindDataResult as _shoal_v1_FindDataResult, FindDataResult__Output as _shoal_v1_FindDataResult__Output } from './shoal/v1/FindDataResult.js';
import type { FullOfferRequest as _shoal_v1_FullOfferRequest, FullOfferRequest__Output as _shoal_v1_FullOfferRequest__Output } from './shoal/v1/FullOfferRequest.js';
import type { GatePolicy as _shoal_v1_GatePolicy, GatePolicy__Output as _shoal_v1_GatePolicy__Output } from './shoal/v1/GatePolicy.js';
import type { GossipKeys as _shoal_v1_GossipKeys, GossipKeys__Output as _shoal_v1_GossipKeys__Output } from './shoal/v1/GossipKeys.js';
import type { Hello as _shoal_v1_Hello, Hello__Output as _shoal_v1_Hello__Output } from './shoal/v1/Hello.js';
import type { HostNames as _shoal_v1_HostNames, HostNames__Output as _shoal_v1_HostNames__Output } from './shoal/v1/HostNames.js';
import type { HostState as _shoal_v1_HostState, HostState__Output as _shoal_v1_HostState__Output } from './shoal/v1/HostState.js';
import type { Identity as _shoal_v1_Identity, Identity__Output as _shoal_v1_Identity__Output } from './shoal/v1/Identity.js';
import type { IntendedAnswers as _shoal_v1_IntendedAnswers, IntendedAnswers__Output as _shoal_v1_IntendedAnswers__Output } from './shoal/v1/IntendedAnswers.js';
import type { IntendedPath as _shoal_v1_IntendedPath, IntendedPath__Output as _shoal_v1_IntendedPath__Output } from './shoal/v1/IntendedPath.js';
import type { IntendedSite as _shoal_v1_IntendedSite, IntendedSite__Output as _shoal_v1_IntendedSite__Output } from './shoal/v1/IntendedSite.js';
import type { KeptCheckpoint as _shoal_v1_KeptCheckpoint, KeptCheckpoint__Output as _shoal_v1_KeptCheckpoint__Output } from './shoal/v1/KeptCheckpoint.js';
import type { KeySetInUse as _shoal_v1_KeySetInUse, KeySetInUse__Output as _shoal_v1_KeySetInUse__Output } from './shoal/v1/KeySetInUse.js';
import type { LeaseStatus as _shoal_v1_LeaseStatus, LeaseStatus__Output as _shoal_v1_LeaseStatus__Output } from './shoal/v1/LeaseStatus.js';
import type { LeftoversRequest as _shoal_v1_LeftoversRequest, LeftoversRequest__Output as _shoal_v1_LeftoversRequest__Output } from './shoal/v1/LeftoversRequest.js';
import type { LeftoversResult as _shoal_v1_LeftoversResult, LeftoversResult__Output as _shoal_v1_LeftoversResult__Output } from './shoal/v1/LeftoversResult.js';
import type { LinkClient as _shoal_v1_LinkClient, LinkDefinition as _shoal_v1_LinkDefinition } from './shoal/v1/Link.js';
import type { LiveTraffic as _shoal_v1_LiveTraffic, LiveTraffic__Output as _shoal_v1_LiveTraffic__Output } from './shoal/v1/LiveTraffic.js';
import type { LogBacklog as _shoal_v1_LogBacklog, LogBacklog__Output as _shoal_v1_LogBacklog__Output } from './shoal/v1/LogBacklog.js';
import type { LogBatch as _shoal_v1_LogBatch, LogBatch__Output as _shoal_v1_LogBatch__Output } from './shoal/v1/LogBatch.js';
import type { LogBlock as _shoal_v1_LogBlock, LogBlock__Output as _shoal_v1_LogBlock__Output } from './shoal/v1/LogBlock.js';
import type { LogRecord as _shoal_v1_LogRecord, LogRecord__Output as _shoal_v1_LogRecord__Output } from './shoal/v1/LogRecord.js';
import type { ManifestDelta as _shoal_v1_ManifestDelta, ManifestDelta__Output as _shoal_v1_ManifestDelta__Output } from './shoal/v1/ManifestDelta.js';
import type { ManifestDeltaPart as _shoal_v1_ManifestDeltaPart, ManifestDeltaPart__Output as _shoal_v1_ManifestDeltaPart__Output } from './shoal/v1/ManifestDeltaPart.js';
import type { MembersRequest as _shoal_v1_MembersRequest, MembersRequest__Output as _shoal_v1_MembersRequest__Output } from './shoal/v1/MembersRequest.js';
import type { MembersResult as _shoal_v1_MembersResult, MembersResult__Output as _shoal_v1_MembersResult__Output } from './shoal/v1/MembersResult.js';
import type { Naming as _shoal_v1_Naming, Naming__Output as _shoal_v1_Naming__Output } from './shoal/v1/Naming.js';
import type { NetworkState as _shoal_v1_NetworkState, NetworkState__Output as _shoal_v1_NetworkState__Output } from './shoal/v1/NetworkState.js';
import type { NodeList as _shoal_v1_NodeList, NodeList__Output as _shoal_v1_NodeList__Output } from './shoal/v1/NodeList.js';
import type { NodeReport as _shoal_v1_NodeReport, NodeReport__Output as _shoal_v1_NodeReport__Output } from './shoal/v1/NodeReport.js';
import type { Offer as _shoal_v1_Offer, Offer__Output as _shoal_v1_Offer__Output } from './shoal/v1/Offer.js';
import type { OfferPart as _shoal_v1_OfferPart, OfferPart__Output as _shoal_v1_OfferPart__Output } from './shoal/v1/OfferPart.js';
import type { OfferedPackage as _shoal_v1_OfferedPackage, OfferedPackage__Output as _shoal_v1_OfferedPackage__Output } from './shoal/v1/OfferedPackage.js';
import type { OpenRequestsRequest as _shoal_v1_OpenRequestsRequest, OpenRequestsRequest__Output as _shoal_v1_OpenRequestsRequest__Output } from './shoal/v1/OpenRequestsRequest.js';
import type { OpenRequestsResult as _shoal_v1_OpenRequestsResult, OpenRequestsResult__Output as _shoal_v1_OpenRequestsResult__Output } from './shoal/v1/OpenRequestsResult.js';
import type { Pace as _shoal_v1_Pace, Pace__Output as _shoal_v1_Pace__Output } from './shoal/v1/Pace.js';
import type { PackageList as _shoal_v1_PackageList, PackageList__Output as _shoal_v1_PackageList__Output } from './shoal/v1/PackageList.js';
import type { PackagePart as _shoal_v1_PackagePart, PackagePart__Output as _shoal_v1_PackagePart__Output } from './shoal/v1/PackagePart.js';
import type { PackageQuery as _shoal_v1_PackageQuery, PackageQuery__Output as _shoal_v1_PackageQuery__Output } from './shoal/v1/PackageQuery.js';
import type { PackageRequest as _shoal_v1_PackageRequest, PackageRequest__Output as _shoal_v1_PackageRequest__Output } from './shoal/v1/PackageRequest.js';
import type { PoolRequest as _shoal_v1_PoolRequest, PoolRequest__Output as _shoal_v1_PoolRequest__Output } from './shoal/v1/PoolRequest.js';
import type { PoolResult as _shoal_v1_PoolResult, PoolResult__Output as _shoal_v1_PoolResult__Output } from './shoal/v1/PoolResult.js';
import type { PopularPath as _shoal_v1_PopularPath, PopularPath__Output as _shoal_v1_PopularPath__Output } from './shoal/v1/PopularPath.js';
import type { ProbeRequest as _shoal_v1_ProbeRequest, ProbeRequest__Output as _shoal_v1_ProbeRequest__Output } from './shoal/v1/ProbeRequest.js';
import type { ProbeResult as _shoal_v1_ProbeResult, ProbeResult__Output as _shoal_v1_ProbeResult__Output } from './shoal/v1/ProbeResult.js';
import type { ProgramsResult as _shoal_v1_ProgramsResult, ProgramsResult__Output as _shoal_v1_ProgramsResult__Output } from './shoal/v1/ProgramsResult.js';
import type { ReachRequest as _shoal_v1_ReachRequest, ReachRequest__Output as _shoal_v1_ReachRequest__Output } from './shoal/v1/ReachRequest.js';
import type { ReachResult as _shoal_v1_ReachResult, ReachResult__Output as _shoal_v1_ReachResult__Output } from './shoal/v1/ReachResult.js';
import type { RefusedChange as _shoal_v1_RefusedChange, RefusedChange__Output as _shoal_v1_RefusedChange__Output } from './shoal/v1/RefusedChange.js';
import type { Rehearsal as _shoal_v1_Rehearsal, Rehearsal__Output as _shoal_v1_Rehearsal__Output } from './shoal/v1/Rehearsal.js';
import type { RehearsedPath as _shoal_v1_RehearsedPath, RehearsedPath__Output as _shoal_v1_RehearsedPath__Output } from './shoal/v1/RehearsedPath.js';
import type { RehearsedRoute as _shoal_v1_RehearsedRoute, RehearsedRoute__Output as _shoal_v1_RehearsedRoute__Output } from './shoal/v1/RehearsedRoute.js';
import type { RenewRequest as _shoal_v1_RenewRequest, RenewRequest__Output as _shoal_v1_RenewRequest__Output } from './shoal/v1/RenewRequest.js';
import type { RepairRequest as _shoal_v1_RepairRequest, RepairRequest__Output as _shoal_v1_RepairRequest__Output } from './shoal/v1/RepairRequest.js';
import type { RepairResult as _shoal_v1_RepairResult, RepairResult__Output as _shoal_v1_RepairResult__Output } from './shoal/v1/RepairResult.js';
import type { RepairedStep as _shoal_v1_RepairedStep, RepairedStep__Output as _shoal_v1_RepairedStep__Output } from './shoal/v1/RepairedStep.js';
import type { Retry as _shoal_v1_Retry, Retry__Output as _shoal_v1_Retry__Output } from './shoal/v1/Retry.js';
import type { RollbackFailure as _shoal_v1_RollbackFailure, RollbackFailure__Output as _shoal_v1_RollbackFailure__Output } from './shoal/v1/RollbackFailure.js';
import type { SealedResult as _shoal_v1_SealedResult, SealedResult__Output as _shoal_v1_SealedResult__Output } from './shoal/v1/SealedResult.js';
import type { SealedSecret as _shoal_v1_SealedSecret, SealedSecret__Output as _shoal_v1_SealedSecret__Output } from './shoal/v1/SealedSecret.js';
import type { ServiceCertificate as _shoal_v1_ServiceCertificate, ServiceCertificate__Output as _shoal_v1_ServiceCertificate__Output } from './shoal/v1/ServiceCertificate.js';
import type { ServiceChangeState as _shoal_v1_ServiceChangeState, ServiceChangeState__Output as _shoal_v1_ServiceChangeState__Output } from './shoal/v1/ServiceChangeState.js';
import type { ServiceChanges as _shoal_v1_ServiceChanges, ServiceChanges__Output as _shoal_v1_ServiceChanges__Output } from './shoal/v1/ServiceChanges.js';
import type { ServiceEvidence as _shoal_v1_ServiceEvidence, ServiceEvidence__Output as _shoal_v1_ServiceEvidence__Output } from './shoal/v1/ServiceEvidence.js';
import type { ServiceFilesRequest as _shoal_v1_ServiceFilesRequest, ServiceFilesRequest__Output as _shoal_v1_ServiceFilesRequest__Output } from './shoal/v1/ServiceFilesRequest.js';
import type { ServiceFilesResult as _shoal_v1_ServiceFilesResult, ServiceFilesResult__Output as _shoal_v1_ServiceFilesResult__Output } from './shoal/v1/ServiceFilesResult.js';
import type { ServiceIdentity as _shoal_v1_ServiceIdentity, ServiceIdentity__Output as _shoal_v1_ServiceIdentity__Output } from './shoal/v1/ServiceIdentity.js';
import type { ServiceReportRequest as _shoal_v1_ServiceReportRequest, ServiceReportRequest__Output as _shoal_v1_ServiceReportRequest__Output } from './shoal/v1/ServiceReportRequest.js';
import type { ServiceReportResult as _shoal_v1_ServiceReportResult, ServiceReportResult__Output as _shoal_v1_ServiceReportResult__Output } from './shoal/v1/ServiceReportResult.js';
import type { ServiceStatus as _shoal_v1_ServiceStatus, ServiceStatus__Output as _shoal_v1_ServiceStatus__Output } from './shoal/v1/ServiceStatus.js';
import type { SignedCertificate as _shoal_v1_SignedCertificate, SignedCertificate__Output as _shoal_v1_SignedCertificate__Output } from './shoal/v1/SignedCertificate.js';
import type { SignedDocument as _shoal_v1_SignedDocument, SignedDocument__Output as _shoal_v1_SignedDocument__Output } from './shoal/v1/SignedDocument.js';
import type { SigningRequest as _shoal_v1_SigningRequest, SigningRequest__Output as _shoal_v1_SigningRequest__Output } from './shoal/v1/SigningRequest.js';
import type { SilentBalancer as _shoal_v1_SilentBalancer, SilentBalancer__Output as _shoal_v1_SilentBalancer__Output } from './shoal/v1/SilentBalancer.js';
import type { StatBatch as _shoal_v1_StatBatch, StatBatch__Output as _shoal_v1_StatBatch__Output } from './shoal/v1/StatBatch.js';
import type { StatSample as _shoal_v1_StatSample, StatSample__Output as _shoal_v1_StatSample__Output } from './shoal/v1/StatSample.js';
import type { StateCopyRequest as _shoal_v1_StateCopyRequest, StateCopyRequest__Output as _shoal_v1_StateCopyRequest__Output } from './shoal/v1/StateCopyRequest.js';
import type { StateCopyResult as _shoal_v1_StateCopyResult, StateCopyResult__Output as _shoal_v1_StateCopyResult__Output } from './shoal/v1/StateCopyResult.js';
import type { StepDifference as _shoal_v1_StepDifference, StepDifference__Output as _shoal_v1_StepDifference__Output } from './shoal/v1/StepDifference.js';
import type { StepEvent as _shoal_v1_StepEvent, StepEvent__Output as _shoal_v1_StepEvent__Output } from './shoal/v1/StepEvent.js';
import type { StepFailure as _shoal_v1_StepFailure, StepFailure__Output as _shoal_v1_StepFailure__Output } from './shoal/v1/StepFailure.js';
import type { StreamPart as _shoal_v1_StreamPart, StreamPart__Output as _shoal_v1_StreamPart__Output } from './shoal/v1/StreamPart.js';
import type { StreamProgress as _shoal_v1_StreamProgress, StreamProgress__Output as _shoal_v1_StreamProgress__Output } from './shoal/v1/StreamProgress.js';
import type { SuppliedCertificate as _shoal_v1_SuppliedCertificate, SuppliedCertificate__Output as _shoal_v1_SuppliedCertificate__Output } from './shoal/v1/SuppliedCertificate.js';
import type { SuppliedKeySet as _shoal_v1_SuppliedKeySet, SuppliedKeySet__Output as _shoal_v1_SuppliedKeySet__Output } from './shoal/v1/SuppliedKeySet.js';
import type { SupplyReport as _shoal_v1_SupplyReport, SupplyReport__Output as _shoal_v1_SupplyReport__Output } from './shoal/v1/SupplyReport.js';
import type { TaskClaim as _shoal_v1_TaskClaim, TaskClaim__Output as _shoal_v1_TaskClaim__Output } from './shoal/v1/TaskClaim.js';
import type { TaskOrder as _shoal_v1_TaskOrder, TaskOrder__Output as _shoal_v1_TaskOrder__Output } from './shoal/v1/TaskOrder.js';
import type { TaskOutputQuery as _shoal_v1_TaskOutputQuery, TaskOutputQuery__Output as _shoal_v1_TaskOutputQuery__Output } from './shoal/v1/TaskOutputQuery.js';
import type { TaskProgress as _shoal_v1_TaskProgress, TaskProgress__Output as _shoal_v1_TaskProgress__Output } from './shoal/v1/TaskProgress.js';
import type { TaskRun as _shoal_v1_TaskRun, TaskRun__Output as _shoal_v1_TaskRun__Output } from './shoal/v1/TaskRun.js';
import type { TaskRunStored as _shoal_v1_TaskRunStored, TaskRunStored__Output as _shoal_v1_TaskRunStored__Output } from './shoal/v1/TaskRunStored.js';
import type { TaskVerdict as _shoal_v1_TaskVerdict, TaskVerdict__Output as _shoal_v1_TaskVerdict__Output } from './shoal/v1/TaskVerdict.js';
import type { Tasks as _shoal_v1_Tasks, Tasks__Output as _shoal_v1_Tasks__Output } from './shoal/v1/Tasks.js';
import type { Terminal as _shoal_v1_Terminal, Terminal__Output as _shoal_v1_Terminal__Output } from './shoal/v1/Terminal.js';
import type { TrafficCounts as _shoal_v1_TrafficCounts, TrafficCounts__Output as _shoal_v1_TrafficCounts__Output } from './shoal/v1/TrafficCounts.js';
import type { TrafficSlot as _shoal_v1_TrafficSlot, TrafficSlot__Output as _shoal_v1_TrafficSlot__Output } from './shoal/v1/TrafficSlot.js';
import type { TunnelFailure as _shoal_v1_TunnelFailure, TunnelFailure__Output as _shoal_v1_TunnelFailure__Output } from './shoal/v1/TunnelFailure.js';
import type { UnansweredRequests as _shoal_v1_UnansweredRequests, UnansweredRequests__Output as _shoal_v1_UnansweredRequests__Output } from './shoal/v1/UnansweredRequests.js';
import type { Updates as _shoal_v1_Updates, Updates__Output as _shoal_v1_Updates__Output } from './shoal/v1/Updates.js';
import type { UploadPart as _shoal_v1_UploadPart, UploadPart__Output as _shoal_v1_UploadPart__Output } from './shoal/v1/UploadPart.js';
import type { UploadRequest as _shoal_v1_UploadRequest, UploadRequest__Output as _shoal_v1_UploadRequest__Output } from './shoal/v1/UploadRequest.js';
import type { VisitorsResult as _shoal_v1_VisitorsResult, VisitorsResult__Output as _shoal_v1_VisitorsResult__Output } from './shoal/v1/VisitorsResult.js';
import type { Welcome as _shoal_v1_Welcome, Welcome__Output as _shoal_v1_Welcome__Output } from './shoal/v1/Welcome.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  shoal: {
    v1: {
      ActionRequest: MessageTypeDefinition<_shoal_v1_ActionRequest, _shoal_v1_ActionRequest__Output>
      ActionResult: MessageTypeDefinition<_shoal_v1_ActionResult, _shoal_v1_ActionResult__Output>
      AddControllerRequest: MessageTypeDefinition<_shoal_v1_AddControllerRequest, _shoal_v1_AddControllerRequest__Output>
      AddControllerResponse: MessageTypeDefinition<_shoal_v1_AddControllerResponse, _shoal_v1_AddControllerResponse__Output>
      AddressRequest: MessageTypeDefinition<_shoal_v1_AddressRequest, _shoal_v1_AddressRequest__Output>
      AddressResult: MessageTypeDefinition<_shoal_v1_AddressResult, _shoal_v1_AddressResult__Output>
      AgentMessage: MessageTypeDefinition<_shoal_v1_AgentMessage, _shoal_v1_AgentMessage__Output>
      AnswersOfRoute: MessageTypeDefinition<_shoal_v1_AnswersOfRoute, _shoal_v1_AnswersOfRoute__Output>
      AnswersPeriod: MessageTypeDefinition<_shoal_v1_AnswersPeriod, _shoal_v1_AnswersPeriod__Output>
      AnswersRequest: MessageTypeDefinition<_shoal_v1_AnswersRequest, _shoal_v1_AnswersRequest__Output>
      AnswersResult: MessageTypeDefinition<_shoal_v1_AnswersResult, _shoal_v1_AnswersResult__Output>
      AnswersWindow: MessageTypeDefinition<_shoal_v1_AnswersWindow, _shoal_v1_AnswersWindow__Output>
      BatchAck: MessageTypeDefinition<_shoal_v1_BatchAck, _shoal_v1_BatchAck__Output>
      CertificateInUse: MessageTypeDefinition<_shoal_v1_CertificateInUse, _shoal_v1_CertificateInUse__Output>
      CertificateSupply: MessageTypeDefinition<_shoal_v1_CertificateSupply, _shoal_v1_CertificateSupply__Output>
      Certificates: MessageTypeDefinition<_shoal_v1_Certificates, _shoal_v1_Certificates__Output>
      Challenges: MessageTypeDefinition<_shoal_v1_Challenges, _shoal_v1_Challenges__Output>
      CheckRequest: MessageTypeDefinition<_shoal_v1_CheckRequest, _shoal_v1_CheckRequest__Output>
      CheckResult: MessageTypeDefinition<_shoal_v1_CheckResult, _shoal_v1_CheckResult__Output>
      Checkpoint: MessageTypeDefinition<_shoal_v1_Checkpoint, _shoal_v1_Checkpoint__Output>
      CompressedManifest: MessageTypeDefinition<_shoal_v1_CompressedManifest, _shoal_v1_CompressedManifest__Output>
      ConsumerKeysRequest: MessageTypeDefinition<_shoal_v1_ConsumerKeysRequest, _shoal_v1_ConsumerKeysRequest__Output>
      ConsumerKeysResult: MessageTypeDefinition<_shoal_v1_ConsumerKeysResult, _shoal_v1_ConsumerKeysResult__Output>
      ConsumerUseRequest: MessageTypeDefinition<_shoal_v1_ConsumerUseRequest, _shoal_v1_ConsumerUseRequest__Output>
      ConsumerUseResult: MessageTypeDefinition<_shoal_v1_ConsumerUseResult, _shoal_v1_ConsumerUseResult__Output>
      ControllerMessage: MessageTypeDefinition<_shoal_v1_ControllerMessage, _shoal_v1_ControllerMessage__Output>
      ConvergeState: EnumTypeDefinition
      DatabaseCopies: MessageTypeDefinition<_shoal_v1_DatabaseCopies, _shoal_v1_DatabaseCopies__Output>
      Drain: MessageTypeDefinition<_shoal_v1_Drain, _shoal_v1_Drain__Output>
      DrainAnswer: MessageTypeDefinition<_shoal_v1_DrainAnswer, _shoal_v1_DrainAnswer__Output>
      DrainQuestion: MessageTypeDefinition<_shoal_v1_DrainQuestion, _shoal_v1_DrainQuestion__Output>
      DrainedBalancer: MessageTypeDefinition<_shoal_v1_DrainedBalancer, _shoal_v1_DrainedBalancer__Output>
      Drift: MessageTypeDefinition<_shoal_v1_Drift, _shoal_v1_Drift__Output>
      Drifts: MessageTypeDefinition<_shoal_v1_Drifts, _shoal_v1_Drifts__Output>
      DrillRequest: MessageTypeDefinition<_shoal_v1_DrillRequest, _shoal_v1_DrillRequest__Output>
      DrillResult: MessageTypeDefinition<_shoal_v1_DrillResult, _shoal_v1_DrillResult__Output>
      EarlierRequests: MessageTypeDefinition<_shoal_v1_EarlierRequests, _shoal_v1_EarlierRequests__Output>
      EnrollRequest: MessageTypeDefinition<_shoal_v1_EnrollRequest, _shoal_v1_EnrollRequest__Output>
      /**
       * How a host becomes a node of the cluster, and how it stays one.
       * 
       * Enroll and AddController are answered without a client certificate. The caller must have compared the
       * controller's CA with the fingerprint in its join token before it sends the secret; the controller never
       * sees a secret from a caller that was talked into trusting another CA.
       */
      Enrollment: SubtypeConstructor<typeof grpc.Client, _shoal_v1_EnrollmentClient> & { service: _shoal_v1_EnrollmentDefinition }
      FailurePart: MessageTypeDefinition<_shoal_v1_FailurePart, _shoal_v1_FailurePart__Output>
      FindDataRequest: MessageTypeDefinition<_shoal_v1_FindDataRequest, _shoal_v1_FindDataRequest__Output>
      FindDataResult: MessageTypeDefinition<_shoal_v1_FindDataResult, _shoal_v1_FindDataResult__Output>
      FullOfferRequest: MessageTypeDefinition<_shoal_v1_FullOfferRequest, _shoal_v1_FullOfferRequest__Output>
      GatePolicy: MessageTypeDefinition<_shoal_v1_GatePolicy, _shoal_v1_GatePolicy__Output>
      GossipKeys: MessageTypeDefinition<_shoal_v1_GossipKeys, _shoal_v1_GossipKeys__Output>
      Hello: MessageTypeDefinition<_shoal_v1_Hello, _shoal_v1_Hello__Output>
      HostNames: MessageTypeDefinition<_shoal_v1_HostNames, _shoal_v1_HostNames__Output>
      HostState: MessageTypeDefinition<_shoal_v1_HostState, _shoal_v1_HostState__Output>
      Identity: MessageTypeDefinition<_shoal_v1_Identity, _shoal_v1_Identity__Output>
      IntendedAnswers: MessageTypeDefinition<_shoal_v1_IntendedAnswers, _shoal_v1_IntendedAnswers__Output>
      IntendedPath: MessageTypeDefinition<_shoal_v1_IntendedPath, _shoal_v1_IntendedPath__Output>
      IntendedSite: MessageTypeDefinition<_shoal_v1_IntendedSite, _shoal_v1_IntendedSite__Output>
      KeptCheckpoint: MessageTypeDefinition<_shoal_v1_KeptCheckpoint, _shoal_v1_KeptCheckpoint__Output>
      KeySetInUse: MessageTypeDefinition<_shoal_v1_KeySetInUse, _shoal_v1_KeySetInUse__Output>
      LeaseStatus: MessageTypeDefinition<_shoal_v1_LeaseStatus, _shoal_v1_LeaseStatus__Output>
      LeftoversRequest: MessageTypeDefinition<_shoal_v1_LeftoversRequest, _shoal_v1_LeftoversRequest__Output>
      LeftoversResult: MessageTypeDefinition<_shoal_v1_LeftoversResult, _shoal_v1_LeftoversResult__Output>
      /**
       * The link between one agent and the controller. The agent dials; mutual TLS names it. Control has a stream
       * of its own, so that bulk (logs, stats) never delays it.
       */
      Link: SubtypeConstructor<typeof grpc.Client, _shoal_v1_LinkClient> & { service: _shoal_v1_LinkDefinition }
      LiveTraffic: MessageTypeDefinition<_shoal_v1_LiveTraffic, _shoal_v1_LiveTraffic__Output>
      LogBacklog: MessageTypeDefinition<_shoal_v1_LogBacklog, _shoal_v1_LogBacklog__Output>
      LogBatch: MessageTypeDefinition<_shoal_v1_LogBatch, _shoal_v1_LogBatch__Output>
      LogBlock: MessageTypeDefinition<_shoal_v1_LogBlock, _shoal_v1_LogBlock__Output>
      LogRecord: MessageTypeDefinition<_shoal_v1_LogRecord, _shoal_v1_LogRecord__Output>
      ManifestDelta: MessageTypeDefinition<_shoal_v1_ManifestDelta, _shoal_v1_ManifestDelta__Output>
      ManifestDeltaPart: MessageTypeDefinition<_shoal_v1_ManifestDeltaPart, _shoal_v1_ManifestDeltaPart__Output>
      MembersRequest: MessageTypeDefinition<_shoal_v1_MembersRequest, _shoal_v1_MembersRequest__Output>
      MembersResult: MessageTypeDefinition<_shoal_v1_MembersResult, _shoal_v1_MembersResult__Output>
      Naming: MessageTypeDefinition<_shoal_v1_Naming, _shoal_v1_Naming__Output>
      NetworkState: MessageTypeDefinition<_shoal_v1_NetworkState, _shoal_v1_NetworkState__Output>
      NodeList: MessageTypeDefinition<_shoal_v1_NodeList, _shoal_v1_NodeList__Output>
      NodeReport: MessageTypeDefinition<_shoal_v1_NodeReport, _shoal_v1_NodeReport__Output>
      Offer: MessageTypeDefinition<_shoal_v1_Offer, _shoal_v1_Offer__Output>
      OfferPart: MessageTypeDefinition<_shoal_v1_OfferPart, _shoal_v1_OfferPart__Output>
      OfferedPackage: MessageTypeDefinition<_shoal_v1_OfferedPackage, _shoal_v1_OfferedPackage__Output>
      OpenRequestsRequest: MessageTypeDefinition<_shoal_v1_OpenRequestsRequest, _shoal_v1_OpenRequestsRequest__Output>
      OpenRequestsResult: MessageTypeDefinition<_shoal_v1_OpenRequestsResult, _shoal_v1_OpenRequestsResult__Output>
      Pace: MessageTypeDefinition<_shoal_v1_Pace, _shoal_v1_Pace__Output>
      PackageList: MessageTypeDefinition<_shoal_v1_PackageList, _shoal_v1_PackageList__Output>
      PackagePart: MessageTypeDefinition<_shoal_v1_PackagePart, _shoal_v1_PackagePart__Output>
      PackageQuery: MessageTypeDefinition<_shoal_v1_PackageQuery, _shoal_v1_PackageQuery__Output>
      PackageRequest: MessageTypeDefinition<_shoal_v1_PackageRequest, _shoal_v1_PackageRequest__Output>
      PoolRequest: MessageTypeDefinition<_shoal_v1_PoolRequest, _shoal_v1_PoolRequest__Output>
      PoolResult: MessageTypeDefinition<_shoal_v1_PoolResult, _shoal_v1_PoolResult__Output>
      PopularPath: MessageTypeDefinition<_shoal_v1_PopularPath, _shoal_v1_PopularPath__Output>
      ProbeRequest: MessageTypeDefinition<_shoal_v1_ProbeRequest, _shoal_v1_ProbeRequest__Output>
      ProbeResult: MessageTypeDefinition<_shoal_v1_ProbeResult, _shoal_v1_ProbeResult__Output>
      ProgramsResult: MessageTypeDefinition<_shoal_v1_ProgramsResult, _shoal_v1_ProgramsResult__Output>
      ReachRequest: MessageTypeDefinition<_shoal_v1_ReachRequest, _shoal_v1_ReachRequest__Output>
      ReachResult: MessageTypeDefinition<_shoal_v1_ReachResult, _shoal_v1_ReachResult__Output>
      RefusedChange: MessageTypeDefinition<_shoal_v1_RefusedChange, _shoal_v1_RefusedChange__Output>
      Rehearsal: MessageTypeDefinition<_shoal_v1_Rehearsal, _shoal_v1_Rehearsal__Output>
      RehearsedPath: MessageTypeDefinition<_shoal_v1_RehearsedPath, _shoal_v1_RehearsedPath__Output>
      RehearsedRoute: MessageTypeDefinition<_shoal_v1_RehearsedRoute, _shoal_v1_RehearsedRoute__Output>
      RenewRequest: MessageTypeDefinition<_shoal_v1_RenewRequest, _shoal_v1_RenewRequest__Output>
      RepairRequest: MessageTypeDefinition<_shoal_v1_RepairRequest, _shoal_v1_RepairRequest__Output>
      RepairResult: MessageTypeDefinition<_shoal_v1_RepairResult, _shoal_v1_RepairResult__Output>
      RepairedStep: MessageTypeDefinition<_shoal_v1_RepairedStep, _shoal_v1_RepairedStep__Output>
      Retry: MessageTypeDefinition<_shoal_v1_Retry, _shoal_v1_Retry__Output>
      RollbackFailure: MessageTypeDefinition<_shoal_v1_RollbackFailure, _shoal_v1_RollbackFailure__Output>
      SealedResult: MessageTypeDefinition<_shoal_v1_SealedResult, _shoal_v1_SealedResult__Output>
      SealedSecret: MessageTypeDefinition<_shoal_v1_SealedSecret, _shoal_v1_SealedSecret__Output>
      ServiceCertificate: MessageTypeDefinition<_shoal_v1_ServiceCertificate, _shoal_v1_ServiceCertificate__Output>
      ServiceChangeState: MessageTypeDefinition<_shoal_v1_ServiceChangeState, _shoal_v1_ServiceChangeState__Output>
      ServiceChanges: MessageTypeDefinition<_shoal_v1_ServiceChanges, _shoal_v1_ServiceChanges__Output>
      ServiceEvidence: MessageTypeDefinition<_shoal_v1_ServiceEvidence, _shoal_v1_ServiceEvidence__Output>
      ServiceFilesRequest: MessageTypeDefinition<_shoal_v1_ServiceFilesRequest, _shoal_v1_ServiceFilesRequest__Output>
      ServiceFilesResult: MessageTypeDefinition<_shoal_v1_ServiceFilesResult, _shoal_v1_ServiceFilesResult__Output>
      ServiceIdentity: MessageTypeDefinition<_shoal_v1_ServiceIdentity, _shoal_v1_ServiceIdentity__Output>
      ServiceReportRequest: MessageTypeDefinition<_shoal_v1_ServiceReportRequest, _shoal_v1_ServiceReportRequest__Output>
      ServiceReportResult: MessageTypeDefinition<_shoal_v1_ServiceReportResult, _shoal_v1_ServiceReportResult__Output>
      ServiceStatus: MessageTypeDefinition<_shoal_v1_ServiceStatus, _shoal_v1_ServiceStatus__Output>
      SignedCertificate: MessageTypeDefinition<_shoal_v1_SignedCertificate, _shoal_v1_SignedCertificate__Output>
      SignedDocument: MessageTypeDefinition<_shoal_v1_SignedDocument, _shoal_v1_SignedDocument__Output>
      SigningRequest: MessageTypeDefinition<_shoal_v1_SigningRequest, _shoal_v1_SigningRequest__Output>
      SilentBalancer: MessageTypeDefinition<_shoal_v1_SilentBalancer, _shoal_v1_SilentBalancer__Output>
      StatBatch: MessageTypeDefinition<_shoal_v1_StatBatch, _shoal_v1_StatBatch__Output>
      StatSample: MessageTypeDefinition<_shoal_v1_StatSample, _shoal_v1_StatSample__Output>
      StateCopyRequest: MessageTypeDefinition<_shoal_v1_StateCopyRequest, _shoal_v1_StateCopyRequest__Output>
      StateCopyResult: MessageTypeDefinition<_shoal_v1_StateCopyResult, _shoal_v1_StateCopyResult__Output>
      StepDifference: MessageTypeDefinition<_shoal_v1_StepDifference, _shoal_v1_StepDifference__Output>
      StepEvent: MessageTypeDefinition<_shoal_v1_StepEvent, _shoal_v1_StepEvent__Output>
      StepFailure: MessageTypeDefinition<_shoal_v1_StepFailure, _shoal_v1_StepFailure__Output>
      StreamPart: MessageTypeDefinition<_shoal_v1_StreamPart, _shoal_v1_StreamPart__Output>
      StreamProgress: MessageTypeDefinition<_shoal_v1_StreamProgress, _shoal_v1_StreamProgress__Output>
      SuppliedCertificate: MessageTypeDefinition<_shoal_v1_SuppliedCertificate, _shoal_v1_SuppliedCertificate__Output>
      SuppliedKeySet: MessageTypeDefinition<_shoal_v1_SuppliedKeySet, _shoal_v1_SuppliedKeySet__Output>
      SupplyReport: MessageTypeDefinition<_shoal_v1_SupplyReport, _shoal_v1_SupplyReport__Output>
      TaskClaim: MessageTypeDefinition<_shoal_v1_TaskClaim, _shoal_v1_TaskClaim__Output>
      TaskOrder: MessageTypeDefinition<_shoal_v1_TaskOrder, _shoal_v1_TaskOrder__Output>
      TaskOutputQuery: MessageTypeDefinition<_shoal_v1_TaskOutputQuery, _shoal_v1_TaskOutputQuery__Output>
      TaskProgress: MessageTypeDefinition<_shoal_v1_TaskProgress, _shoal_v1_TaskProgress__Output>
      TaskRun: MessageTypeDefinition<_shoal_v1_TaskRun, _shoal_v1_TaskRun__Output>
      TaskRunStored: MessageTypeDefinition<_shoal_v1_TaskRunStored, _shoal_v1_TaskRunStored__Output>
      TaskVerdict: MessageTypeDefinition<_shoal_v1_TaskVerdict, _shoal_v1_TaskVerdict__Output>
      Tasks: MessageTypeDefinition<_shoal_v1_Tasks, _shoal_v1_Tasks__Output>
      Terminal: MessageTypeDefinition<_shoal_v1_Terminal, _shoal_v1_Terminal__Output>
      TrafficCounts: MessageTypeDefinition<_shoal_v1_TrafficCounts, _shoal_v1_TrafficCounts__Output>
      TrafficSlot: MessageTypeDefinition<_shoal_v1_TrafficSlot, _shoal_v1_TrafficSlot__Output>
      TunnelFailure: MessageTypeDefinition<_shoal_v1_TunnelFailure, _shoal_v1_TunnelFailure__Output>
      UnansweredRequests: MessageTypeDefinition<_shoal_v1_UnansweredRequests, _shoal_v1_UnansweredRequests__Output>
      Updates: MessageTypeDefinition<_shoal_v1_Updates, _shoal_v1_Updates__Output>
      UploadPart: MessageTypeDefinition<_shoal_v1_UploadPart, _shoal_v1_UploadPart__Output>
      UploadRequest: MessageTypeDefinition<_shoal_v1_UploadRequest, _shoal_v1_UploadRequest__Output>
      VisitorsResult: MessageTypeDefinition<_shoal_v1_VisitorsResult, _shoal_v1_VisitorsResult__Output>
      Welcome: MessageTypeDefinition<_shoal_v1_Welcome, _shoal_v1_Welcome__Output>
    }
  }
}

