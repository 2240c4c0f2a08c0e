// Original file: shoal/v1/link.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AgentMessage as _shoal_v1_AgentMessage, AgentMessage__Output as _shoal_v1_AgentMessage__Output } from '../../shoal/v1/AgentMessage.js';
import type { BatchAck as _shoal_v1_BatchAck, BatchAck__Output as _shoal_v1_BatchAck__Output } from '../../shoal/v1/BatchAck.js';
import type { ControllerMessage as _shoal_v1_ControllerMessage, ControllerMessage__Output as _shoal_v1_ControllerMessage__Output } from '../../shoal/v1/ControllerMessage.js';
import type { DrainAnswer as _shoal_v1_DrainAnswer, DrainAnswer__Output as _shoal_v1_DrainAnswer__Output } from '../../shoal/v1/DrainAnswer.js';
import type { DrainQuestion as _shoal_v1_DrainQuestion, DrainQuestion__Output as _shoal_v1_DrainQuestion__Output } from '../../shoal/v1/DrainQuestion.js';
import type { LogBatch as _shoal_v1_LogBatch, LogBatch__Output as _shoal_v1_LogBatch__Output } from '../../shoal/v1/LogBatch.js';
import type { PackageList as _shoal_v1_PackageList, PackageList__Output as _shoal_v1_PackageList__Output } from '../../shoal/v1/PackageList.js';
import type { PackagePart as _shoal_v1_PackagePart, PackagePart__Output as _shoal_v1_PackagePart__Output } from '../../shoal/v1/PackagePart.js';
import type { PackageQuery as _shoal_v1_PackageQuery, PackageQuery__Output as _shoal_v1_PackageQuery__Output } from '../../shoal/v1/PackageQuery.js';
import type { PackageRequest as _shoal_v1_PackageRequest, PackageRequest__Output as _shoal_v1_PackageRequest__Output } from '../../shoal/v1/PackageRequest.js';
import type { SignedCertificate as _shoal_v1_SignedCertificate, SignedCertificate__Output as _shoal_v1_SignedCertificate__Output } from '../../shoal/v1/SignedCertificate.js';
import type { SigningRequest as _shoal_v1_SigningRequest, SigningRequest__Output as _shoal_v1_SigningRequest__Output } from '../../shoal/v1/SigningRequest.js';
import type { StatBatch as _shoal_v1_StatBatch, StatBatch__Output as _shoal_v1_StatBatch__Output } from '../../shoal/v1/StatBatch.js';
import type { TaskClaim as _shoal_v1_TaskClaim, TaskClaim__Output as _shoal_v1_TaskClaim__Output } from '../../shoal/v1/TaskClaim.js';
import type { TaskRun as _shoal_v1_TaskRun, TaskRun__Output as _shoal_v1_TaskRun__Output } from '../../shoal/v1/TaskRun.js';
import type { TaskRunStored as _shoal_v1_TaskRunStored, TaskRunStored__Output as _shoal_v1_TaskRunStored__Output } from '../../shoal/v1/TaskRunStored.js';
import type { TaskVerdict as _shoal_v1_TaskVerdict, TaskVerdict__Output as _shoal_v1_TaskVerdict__Output } from '../../shoal/v1/TaskVerdict.js';
import type { UploadPart as _shoal_v1_UploadPart, UploadPart__Output as _shoal_v1_UploadPart__Output } from '../../shoal/v1/UploadPart.js';
import type { UploadRequest as _shoal_v1_UploadRequest, UploadRequest__Output as _shoal_v1_UploadRequest__Output } from '../../shoal/v1/UploadRequest.js';

/**
 * The link between one agent and the controller. The agent dials; mutual TLS names it. Control has a stream
 * of its own, so that bulk (logs, stats) never delays it.
 */
export interface LinkClient extends grpc.Client {
  /**
   * Which load balancers on other nodes haven't taken this node out of a service's pool.
   */
  CheckDrain(argument: _shoal_v1_DrainQuestion, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_DrainAnswer__Output>): grpc.ClientUnaryCall;
  CheckDrain(argument: _shoal_v1_DrainQuestion, metadata: grpc.Metadata, callback: grpc.requestCallback<_shoal_v1_DrainAnswer__Output>): grpc.ClientUnaryCall;
  CheckDrain(argument: _shoal_v1_DrainQuestion, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_DrainAnswer__Output>): grpc.ClientUnaryCall;
  CheckDrain(argument: _shoal_v1_DrainQuestion, callback: grpc.requestCallback<_shoal_v1_DrainAnswer__Output>): grpc.ClientUnaryCall;
  /**
   * Which load balancers on other nodes haven't taken this node out of a service's pool.
   */
  checkDrain(argument: _shoal_v1_DrainQuestion, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_DrainAnswer__Output>): grpc.ClientUnaryCall;
  checkDrain(argument: _shoal_v1_DrainQuestion, metadata: grpc.Metadata, callback: grpc.requestCallback<_shoal_v1_DrainAnswer__Output>): grpc.ClientUnaryCall;
  checkDrain(argument: _shoal_v1_DrainQuestion, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_DrainAnswer__Output>): grpc.ClientUnaryCall;
  checkDrain(argument: _shoal_v1_DrainQuestion, callback: grpc.requestCallback<_shoal_v1_DrainAnswer__Output>): grpc.ClientUnaryCall;
  
  /**
   * Whether this node runs a task before it switches a service to a new version. A repeated claim gets the same answer.
   */
  ClaimTask(argument: _shoal_v1_TaskClaim, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_TaskVerdict__Output>): grpc.ClientUnaryCall;
  ClaimTask(argument: _shoal_v1_TaskClaim, metadata: grpc.Metadata, callback: grpc.requestCallback<_shoal_v1_TaskVerdict__Output>): grpc.ClientUnaryCall;
  ClaimTask(argument: _shoal_v1_TaskClaim, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_TaskVerdict__Output>): grpc.ClientUnaryCall;
  ClaimTask(argument: _shoal_v1_TaskClaim, callback: grpc.requestCallback<_shoal_v1_TaskVerdict__Output>): grpc.ClientUnaryCall;
  /**
   * Whether this node runs a task before it switches a service to a new version. A repeated claim gets the same answer.
   */
  claimTask(argument: _shoal_v1_TaskClaim, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_TaskVerdict__Output>): grpc.ClientUnaryCall;
  claimTask(argument: _shoal_v1_TaskClaim, metadata: grpc.Metadata, callback: grpc.requestCallback<_shoal_v1_TaskVerdict__Output>): grpc.ClientUnaryCall;
  claimTask(argument: _shoal_v1_TaskClaim, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_TaskVerdict__Output>): grpc.ClientUnaryCall;
  claimTask(argument: _shoal_v1_TaskClaim, callback: grpc.requestCallback<_shoal_v1_TaskVerdict__Output>): grpc.ClientUnaryCall;
  
  /**
   * One stream per agent. The agent's first message carries `hello` and a full `report`; the controller's first
   * answer carries `welcome`. Unchanged parts of a report are omitted afterwards. A gap in `sequence` makes the
   * receiver ask for a full report. RESOURCE_EXHAUSTED with metadata "retry-after-ms": come back later.
   */
  Control(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_AgentMessage, _shoal_v1_ControllerMessage__Output>;
  Control(options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_AgentMessage, _shoal_v1_ControllerMessage__Output>;
  /**
   * One stream per agent. The agent's first message carries `hello` and a full `report`; the controller's first
   * answer carries `welcome`. Unchanged parts of a report are omitted afterwards. A gap in `sequence` makes the
   * receiver ask for a full report. RESOURCE_EXHAUSTED with metadata "retry-after-ms": come back later.
   */
  control(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_AgentMessage, _shoal_v1_ControllerMessage__Output>;
  control(options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_AgentMessage, _shoal_v1_ControllerMessage__Output>;
  
  /**
   * A part of a package, for an upgrade or a package step. NOT_FOUND: the controller has no such package.
   */
  FetchPackage(argument: _shoal_v1_PackageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_PackagePart__Output>): grpc.ClientUnaryCall;
  FetchPackage(argument: _shoal_v1_PackageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_shoal_v1_PackagePart__Output>): grpc.ClientUnaryCall;
  FetchPackage(argument: _shoal_v1_PackageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_PackagePart__Output>): grpc.ClientUnaryCall;
  FetchPackage(argument: _shoal_v1_PackageRequest, callback: grpc.requestCallback<_shoal_v1_PackagePart__Output>): grpc.ClientUnaryCall;
  /**
   * A part of a package, for an upgrade or a package step. NOT_FOUND: the controller has no such package.
   */
  fetchPackage(argument: _shoal_v1_PackageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_PackagePart__Output>): grpc.ClientUnaryCall;
  fetchPackage(argument: _shoal_v1_PackageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_shoal_v1_PackagePart__Output>): grpc.ClientUnaryCall;
  fetchPackage(argument: _shoal_v1_PackageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_PackagePart__Output>): grpc.ClientUnaryCall;
  fetchPackage(argument: _shoal_v1_PackageRequest, callback: grpc.requestCallback<_shoal_v1_PackagePart__Output>): grpc.ClientUnaryCall;
  
  /**
   * A part of an upload, or of a download that the node can't reach itself.
   * NOT_FOUND: no controller has it, or no service of this node uses it.
   */
  FetchUpload(argument: _shoal_v1_UploadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_UploadPart__Output>): grpc.ClientUnaryCall;
  FetchUpload(argument: _shoal_v1_UploadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_shoal_v1_UploadPart__Output>): grpc.ClientUnaryCall;
  FetchUpload(argument: _shoal_v1_UploadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_UploadPart__Output>): grpc.ClientUnaryCall;
  FetchUpload(argument: _shoal_v1_UploadRequest, callback: grpc.requestCallback<_shoal_v1_UploadPart__Output>): grpc.ClientUnaryCall;
  /**
   * A part of an upload, or of a download that the node can't reach itself.
   * NOT_FOUND: no controller has it, or no service of this node uses it.
   */
  fetchUpload(argument: _shoal_v1_UploadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_UploadPart__Output>): grpc.ClientUnaryCall;
  fetchUpload(argument: _shoal_v1_UploadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_shoal_v1_UploadPart__Output>): grpc.ClientUnaryCall;
  fetchUpload(argument: _shoal_v1_UploadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_UploadPart__Output>): grpc.ClientUnaryCall;
  fetchUpload(argument: _shoal_v1_UploadRequest, callback: grpc.requestCallback<_shoal_v1_UploadPart__Output>): grpc.ClientUnaryCall;
  
  /**
   * The Debian packages that the controller serves to hosts like this one.
   */
  FindPackages(argument: _shoal_v1_PackageQuery, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_PackageList__Output>): grpc.ClientUnaryCall;
  FindPackages(argument: _shoal_v1_PackageQuery, metadata: grpc.Metadata, callback: grpc.requestCallback<_shoal_v1_PackageList__Output>): grpc.ClientUnaryCall;
  FindPackages(argument: _shoal_v1_PackageQuery, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_PackageList__Output>): grpc.ClientUnaryCall;
  FindPackages(argument: _shoal_v1_PackageQuery, callback: grpc.requestCallback<_shoal_v1_PackageList__Output>): grpc.ClientUnaryCall;
  /**
   * The Debian packages that the controller serves to hosts like this one.
   */
  findPackages(argument: _shoal_v1_PackageQuery, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_PackageList__Output>): grpc.ClientUnaryCall;
  findPackages(argument: _shoal_v1_PackageQuery, metadata: grpc.Metadata, callback: grpc.requestCallback<_shoal_v1_PackageList__Output>): grpc.ClientUnaryCall;
  findPackages(argument: _shoal_v1_PackageQuery, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_PackageList__Output>): grpc.ClientUnaryCall;
  findPackages(argument: _shoal_v1_PackageQuery, callback: grpc.requestCallback<_shoal_v1_PackageList__Output>): grpc.ClientUnaryCall;
  
  /**
   * A run of a task, when it starts and when it ends. The answer means: durable on the controller.
   */
  ReportTaskRun(argument: _shoal_v1_TaskRun, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_TaskRunStored__Output>): grpc.ClientUnaryCall;
  ReportTaskRun(argument: _shoal_v1_TaskRun, metadata: grpc.Metadata, callback: grpc.requestCallback<_shoal_v1_TaskRunStored__Output>): grpc.ClientUnaryCall;
  ReportTaskRun(argument: _shoal_v1_TaskRun, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_TaskRunStored__Output>): grpc.ClientUnaryCall;
  ReportTaskRun(argument: _shoal_v1_TaskRun, callback: grpc.requestCallback<_shoal_v1_TaskRunStored__Output>): grpc.ClientUnaryCall;
  /**
   * A run of a task, when it starts and when it ends. The answer means: durable on the controller.
   */
  reportTaskRun(argument: _shoal_v1_TaskRun, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_TaskRunStored__Output>): grpc.ClientUnaryCall;
  reportTaskRun(argument: _shoal_v1_TaskRun, metadata: grpc.Metadata, callback: grpc.requestCallback<_shoal_v1_TaskRunStored__Output>): grpc.ClientUnaryCall;
  reportTaskRun(argument: _shoal_v1_TaskRun, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_TaskRunStored__Output>): grpc.ClientUnaryCall;
  reportTaskRun(argument: _shoal_v1_TaskRun, callback: grpc.requestCallback<_shoal_v1_TaskRunStored__Output>): grpc.ClientUnaryCall;
  
  /**
   * Log records, in the order of their sequence numbers. An acknowledgment means: durable on the controller.
   * What wasn't acknowledged is sent again on the next stream; the controller drops what it holds already.
   */
  ShipLogs(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_LogBatch, _shoal_v1_BatchAck__Output>;
  ShipLogs(options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_LogBatch, _shoal_v1_BatchAck__Output>;
  /**
   * Log records, in the order of their sequence numbers. An acknowledgment means: durable on the controller.
   * What wasn't acknowledged is sent again on the next stream; the controller drops what it holds already.
   */
  shipLogs(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_LogBatch, _shoal_v1_BatchAck__Output>;
  shipLogs(options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_LogBatch, _shoal_v1_BatchAck__Output>;
  
  /**
   * Samples, under the same rules as ShipLogs.
   */
  ShipStats(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_StatBatch, _shoal_v1_BatchAck__Output>;
  ShipStats(options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_StatBatch, _shoal_v1_BatchAck__Output>;
  /**
   * Samples, under the same rules as ShipLogs.
   */
  shipStats(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_StatBatch, _shoal_v1_BatchAck__Output>;
  shipStats(options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_StatBatch, _shoal_v1_BatchAck__Output>;
  
  /**
   * A certificate from the cluster's CA for services, for a key that stays on the node. PERMISSION_DENIED: neither
   * the node's manifest nor a dry run on it refers to the name.
   */
  SignCertificate(argument: _shoal_v1_SigningRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_SignedCertificate__Output>): grpc.ClientUnaryCall;
  SignCertificate(argument: _shoal_v1_SigningRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_shoal_v1_SignedCertificate__Output>): grpc.ClientUnaryCall;
  SignCertificate(argument: _shoal_v1_SigningRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_SignedCertificate__Output>): grpc.ClientUnaryCall;
  SignCertificate(argument: _shoal_v1_SigningRequest, callback: grpc.requestCallback<_shoal_v1_SignedCertificate__Output>): grpc.ClientUnaryCall;
  /**
   * A certificate from the cluster's CA for services, for a key that stays on the node. PERMISSION_DENIED: neither
   * the node's manifest nor a dry run on it refers to the name.
   */
  signCertificate(argument: _shoal_v1_SigningRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_SignedCertificate__Output>): grpc.ClientUnaryCall;
  signCertificate(argument: _shoal_v1_SigningRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_shoal_v1_SignedCertificate__Output>): grpc.ClientUnaryCall;
  signCertificate(argument: _shoal_v1_SigningRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_shoal_v1_SignedCertificate__Output>): grpc.ClientUnaryCall;
  signCertificate(argument: _shoal_v1_SigningRequest, callback: grpc.requestCallback<_shoal_v1_SignedCertificate__Output>): grpc.ClientUnaryCall;
  
}

/**
 * The link between one agent and the controller. The agent dials; mutual TLS names it. Control has a stream
 * of its own, so that bulk (logs, stats) never delays it.
 */
export interface LinkHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Which load balancers on other nodes haven't taken this node out of a service's pool.
   */
  CheckDrain: grpc.handleUnaryCall<_shoal_v1_DrainQuestion__Output, _shoal_v1_DrainAnswer>;
  
  /**
   * Whether this node runs a task before it switches a service to a new version. A repeated claim gets the same answer.
   */
  ClaimTask: grpc.handleUnaryCall<_shoal_v1_TaskClaim__Output, _shoal_v1_TaskVerdict>;
  
  /**
   * One stream per agent. The agent's first message carries `hello` and a full `report`; the controller's first
   * answer carries `welcome`. Unchanged parts of a report are omitted afterwards. A gap in `sequence` makes the
   * receiver ask for a full report. RESOURCE_EXHAUSTED with metadata "retry-after-ms": come back later.
   */
  Control: grpc.handleBidiStreamingCall<_shoal_v1_AgentMessage__Output, _shoal_v1_ControllerMessage>;
  
  /**
   * A part of a package, for an upgrade or a package step. NOT_FOUND: the controller has no such package.
   */
  FetchPackage: grpc.handleUnaryCall<_shoal_v1_PackageRequest__Output, _shoal_v1_PackagePart>;
  
  /**
   * A part of an upload, or of a download that the node can't reach itself.
   * NOT_FOUND: no controller has it, or no service of this node uses it.
   */
  FetchUpload: grpc.handleUnaryCall<_shoal_v1_UploadRequest__Output, _shoal_v1_UploadPart>;
  
  /**
   * The Debian packages that the controller serves to hosts like this one.
   */
  FindPackages: grpc.handleUnaryCall<_shoal_v1_PackageQuery__Output, _shoal_v1_PackageList>;
  
  /**
   * A run of a task, when it starts and when it ends. The answer means: durable on the controller.
   */
  ReportTaskRun: grpc.handleUnaryCall<_shoal_v1_TaskRun__Output, _shoal_v1_TaskRunStored>;
  
  /**
   * Log records, in the order of their sequence numbers. An acknowledgment means: durable on the controller.
   * What wasn't acknowledged is sent again on the next stream; the controller drops what it holds already.
   */
  ShipLogs: grpc.handleBidiStreamingCall<_shoal_v1_LogBatch__Output, _shoal_v1_BatchAck>;
  
  /**
   * Samples, under the same rules as ShipLogs.
   */
  ShipStats: grpc.handleBidiStreamingCall<_shoal_v1_StatBatch__Output, _shoal_v1_BatchAck>;
  
  /**
   * A certificate from the cluster's CA for services, for a key that stays on the node. PERMISSION_DENIED: neither
   * the node's manifest nor a dry run on it refers to the name.
   */
  SignCertificate: grpc.handleUnaryCall<_shoal_v1_SigningRequest__Output, _shoal_v1_SignedCertificate>;
  
}

export interface LinkDefinition extends grpc.ServiceDefinition {
  CheckDrain: MethodDefinition<_shoal_v1_DrainQuestion, _shoal_v1_DrainAnswer, _shoal_v1_DrainQuestion__Output, _shoal_v1_DrainAnswer__Output>
  ClaimTask: MethodDefinition<_shoal_v1_TaskClaim, _shoal_v1_TaskVerdict, _shoal_v1_TaskClaim__Output, _shoal_v1_TaskVerdict__Output>
  Control: MethodDefinition<_shoal_v1_AgentMessage, _shoal_v1_ControllerMessage, _shoal_v1_AgentMessage__Output, _shoal_v1_ControllerMessage__Output>
  FetchPackage: MethodDefinition<_shoal_v1_PackageRequest, _shoal_v1_PackagePart, _shoal_v1_PackageRequest__Output, _shoal_v1_PackagePart__Output>
  FetchUpload: MethodDefinition<_shoal_v1_UploadRequest, _shoal_v1_UploadPart, _shoal_v1_UploadRequest__Output, _shoal_v1_UploadPart__Output>
  FindPackages: MethodDefinition<_shoal_v1_PackageQuery, _shoal_v1_PackageList, _shoal_v1_PackageQuery__Output, _shoal_v1_PackageList__Output>
  ReportTaskRun: MethodDefinition<_shoal_v1_TaskRun, _shoal_v1_TaskRunStored, _shoal_v1_TaskRun__Output, _shoal_v1_TaskRunStored__Output>
  ShipLogs: MethodDefinition<_shoal_v1_LogBatch, _shoal_v1_BatchAck, _shoal_v1_LogBatch__Output, _shoal_v1_BatchAck__Output>
  ShipStats: MethodDefinition<_shoal_v1_StatBatch, _shoal_v1_BatchAck, _shoal_v1_StatBatch__Output, _shoal_v1_BatchAck__Output>
  SignCertificate: MethodDefinition<_shoal_v1_SigningRequest, _shoal_v1_SignedCertificate, _shoal_v1_SigningRequest__Output, _shoal_v1_SignedCertificate__Output>
}
