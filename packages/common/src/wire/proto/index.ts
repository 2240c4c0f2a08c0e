import { loadGrpc, loadProtoLoader } from '../../base/lazy.js';
import { descriptorJson } from './generated/descriptor.js';
import type { ProtoGrpcType as EnrollmentTypes } from './generated/enrollment.js';
import type { ProtoGrpcType as LinkTypes } from './generated/link.js';
import type { ProtoGrpcType as OperationsTypes } from './generated/operations.js';
import type { ProtoGrpcType as PeersTypes } from './generated/peers.js';
import { serviceDescriptor } from './service-descriptor.js';

export * from './agent-requests.js';
export type { AddControllerRequest__Output } from './generated/shoal/v1/AddControllerRequest.js';
export type { AgentMessage, AgentMessage__Output } from './generated/shoal/v1/AgentMessage.js';
export type { AnswersRequest, AnswersRequest__Output } from './generated/shoal/v1/AnswersRequest.js';
export type { AnswersResult, AnswersResult__Output } from './generated/shoal/v1/AnswersResult.js';
export type { BatchAck, BatchAck__Output } from './generated/shoal/v1/BatchAck.js';
export type { CheckRequest, CheckRequest__Output } from './generated/shoal/v1/CheckRequest.js';
export type { CheckResult, CheckResult__Output } from './generated/shoal/v1/CheckResult.js';
export type { ControllerMessage, ControllerMessage__Output } from './generated/shoal/v1/ControllerMessage.js';
export type { ConvergeState, ConvergeState__Output } from './generated/shoal/v1/ConvergeState.js';
export type { Drain, Drain__Output } from './generated/shoal/v1/Drain.js';
export type { Drift, Drift__Output } from './generated/shoal/v1/Drift.js';
export type { EarlierRequests } from './generated/shoal/v1/EarlierRequests.js';
export type { EnrollmentClient, EnrollmentHandlers } from './generated/shoal/v1/Enrollment.js';
export type { EnrollRequest, EnrollRequest__Output } from './generated/shoal/v1/EnrollRequest.js';
export type { FullOfferRequest, FullOfferRequest__Output } from './generated/shoal/v1/FullOfferRequest.js';
export type { GatePolicy, GatePolicy__Output } from './generated/shoal/v1/GatePolicy.js';
export type { GossipKeys as GossipKeysReport } from './generated/shoal/v1/GossipKeys.js';
export type { Hello, Hello__Output } from './generated/shoal/v1/Hello.js';
export type { Identity, Identity__Output } from './generated/shoal/v1/Identity.js';
export type { IntendedAnswers } from './generated/shoal/v1/IntendedAnswers.js';
export type { LeaseStatus, LeaseStatus__Output } from './generated/shoal/v1/LeaseStatus.js';
export type { LinkClient, LinkHandlers } from './generated/shoal/v1/Link.js';
export type { LiveTraffic, LiveTraffic__Output } from './generated/shoal/v1/LiveTraffic.js';
export type { LogBatch, LogBatch__Output } from './generated/shoal/v1/LogBatch.js';
export type { LogRecord, LogRecord__Output } from './generated/shoal/v1/LogRecord.js';
export type { ManifestDelta, ManifestDelta__Output } from './generated/shoal/v1/ManifestDelta.js';
export type { MembersResult, MembersResult__Output } from './generated/shoal/v1/MembersResult.js';
export type { NetworkState, NetworkState__Output } from './generated/shoal/v1/NetworkState.js';
export type { NodeList, NodeList__Output } from './generated/shoal/v1/NodeList.js';
export type { NodeReport, NodeReport__Output } from './generated/shoal/v1/NodeReport.js';
export type { Offer, Offer__Output } from './generated/shoal/v1/Offer.js';
export type { OfferPart, OfferPart__Output } from './generated/shoal/v1/OfferPart.js';
export type { OperationRequest__Output } from './generated/shoal/v1/OperationRequest.js';
export type { OperationResponse, OperationResponse__Output } from './generated/shoal/v1/OperationResponse.js';
export type { OperationsClient, OperationsHandlers } from './generated/shoal/v1/Operations.js';
export type { PeerData, PeerData__Output } from './generated/shoal/v1/PeerData.js';
export type { PeersClient, PeersHandlers } from './generated/shoal/v1/Peers.js';
export type { PopularPath__Output } from './generated/shoal/v1/PopularPath.js';
export type { ProgramsResult, ProgramsResult__Output } from './generated/shoal/v1/ProgramsResult.js';
export type { Rehearsal, Rehearsal__Output } from './generated/shoal/v1/Rehearsal.js';
export type { RehearsedPath__Output } from './generated/shoal/v1/RehearsedPath.js';
export type { RenewRequest__Output } from './generated/shoal/v1/RenewRequest.js';
export type { RepairRequest__Output } from './generated/shoal/v1/RepairRequest.js';
export type { RepairResult, RepairResult__Output } from './generated/shoal/v1/RepairResult.js';
export type { SealedSecret, SealedSecret__Output } from './generated/shoal/v1/SealedSecret.js';
export type {
  ServiceChangeState,
  ServiceChangeState__Output,
} from './generated/shoal/v1/ServiceChangeState.js';
export type { ServiceEvidence__Output } from './generated/shoal/v1/ServiceEvidence.js';
export type { ServiceReportRequest__Output } from './generated/shoal/v1/ServiceReportRequest.js';
export type {
  ServiceReportResult,
  ServiceReportResult__Output,
} from './generated/shoal/v1/ServiceReportResult.js';
export type { ServiceStatus, ServiceStatus__Output } from './generated/shoal/v1/ServiceStatus.js';
export type { SignedDocument, SignedDocument__Output } from './generated/shoal/v1/SignedDocument.js';
export type { StatBatch, StatBatch__Output } from './generated/shoal/v1/StatBatch.js';
export type { StatSample, StatSample__Output } from './generated/shoal/v1/StatSample.js';
export type { StepDifference, StepDifference__Output } from './generated/shoal/v1/StepDifference.js';
export type { StepEvent, StepEvent__Output } from './generated/shoal/v1/StepEvent.js';
export type { StepFailure, StepFailure__Output } from './generated/shoal/v1/StepFailure.js';
export type { TrafficCounts, TrafficCounts__Output } from './generated/shoal/v1/TrafficCounts.js';
export type { TrafficSlot, TrafficSlot__Output } from './generated/shoal/v1/TrafficSlot.js';
export type { Welcome, Welcome__Output } from './generated/shoal/v1/Welcome.js';

type Services = EnrollmentTypes['shoal']['v1'] &
  LinkTypes['shoal']['v1'] &
  OperationsTypes['shoal']['v1'] &
  PeersTypes['shoal']['v1'];

const loaded = new Map<string, unknown>();

function load(service: string): unknown {
  const known = loaded.get(service);
  if (known !== undefined) return known;
  const { loadPackageDefinition } = loadGrpc();
  const { fromJSON } = loadProtoLoader();
  const descriptor = serviceDescriptor(JSON.parse(descriptorJson), service);
  const definition = fromJSON(descriptor as Parameters<typeof fromJSON>[0], {
    longs: Number,
    enums: String,
    defaults: true,
    arrays: true,
    objects: true,
    oneofs: true,
  });
  const root = loadPackageDefinition(definition) as unknown as { shoal: { v1: Record<string, unknown> } };
  const made = root.shoal.v1[service];
  loaded.set(service, made);
  return made;
}

const all = {
  get Enrollment() {
    return load('Enrollment') as Services['Enrollment'];
  },
  get Link() {
    return load('Link') as Services['Link'];
  },
  get Operations() {
    return load('Operations') as Services['Operations'];
  },
  get Peers() {
    return load('Peers') as Services['Peers'];
  },
};

/**
 * The services of `proto/shoal/v1` for grpc-js: client constructors, whose `.service` is the server
 * definition. Each is loaded on first use.
 */
export function services(): Pick<Services, 'Enrollment' | 'Link' | 'Operations' | 'Peers'> {
  return all;
}

export type { ActionRequest, ActionRequest__Output } from './generated/shoal/v1/ActionRequest.js';
export type { ActionResult, ActionResult__Output } from './generated/shoal/v1/ActionResult.js';
export type { AddressRequest, AddressRequest__Output } from './generated/shoal/v1/AddressRequest.js';
export type { AddressResult, AddressResult__Output } from './generated/shoal/v1/AddressResult.js';
export type { CertificateSupply, CertificateSupply__Output } from './generated/shoal/v1/CertificateSupply.js';
export type { Checkpoint, Checkpoint__Output } from './generated/shoal/v1/Checkpoint.js';
export type { DatabaseCopies__Output } from './generated/shoal/v1/DatabaseCopies.js';
export type { DrainAnswer__Output } from './generated/shoal/v1/DrainAnswer.js';
export type { DrainQuestion } from './generated/shoal/v1/DrainQuestion.js';
export type { DrillRequest__Output } from './generated/shoal/v1/DrillRequest.js';
export type { HostNames, HostNames__Output } from './generated/shoal/v1/HostNames.js';
export type { KeptCheckpoint, KeptCheckpoint__Output } from './generated/shoal/v1/KeptCheckpoint.js';
export type { LeftoversRequest__Output } from './generated/shoal/v1/LeftoversRequest.js';
export type { LeftoversResult } from './generated/shoal/v1/LeftoversResult.js';
export type { SealedResult__Output } from './generated/shoal/v1/SealedResult.js';
export type { ServiceFilesRequest__Output } from './generated/shoal/v1/ServiceFilesRequest.js';
export type { ServiceFilesResult } from './generated/shoal/v1/ServiceFilesResult.js';
export type { SignedCertificate, SignedCertificate__Output } from './generated/shoal/v1/SignedCertificate.js';
export type { SigningRequest, SigningRequest__Output } from './generated/shoal/v1/SigningRequest.js';
export type { SilentBalancer__Output } from './generated/shoal/v1/SilentBalancer.js';
export type { StreamPart__Output } from './generated/shoal/v1/StreamPart.js';
export type {
  SuppliedCertificate,
  SuppliedCertificate__Output,
} from './generated/shoal/v1/SuppliedCertificate.js';
export type { SuppliedKeySet } from './generated/shoal/v1/SuppliedKeySet.js';
export type { SupplyReport, SupplyReport__Output } from './generated/shoal/v1/SupplyReport.js';
export type { TaskClaim__Output } from './generated/shoal/v1/TaskClaim.js';
export type { TaskRun__Output } from './generated/shoal/v1/TaskRun.js';
export type { TaskVerdict__Output } from './generated/shoal/v1/TaskVerdict.js';
