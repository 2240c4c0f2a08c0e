import type { AcmeOperations } from './operations/acme-operations.js';
import type { AdditionOperations } from './operations/addition-operations.js';
import type { AdoptionOperations } from './operations/adoption-operations.js';
import type { AlertOperations } from './operations/alert-operations.js';
import type { ApiTokenOperations } from './operations/api-token-operations.js';
import type { AuditOperations } from './operations/audit-operations.js';
import type { BackupOperations, DrillOperations } from './operations/backup-operations.js';
import type { BanOperations } from './operations/ban-operations.js';
import type { BlueprintOperations } from './operations/blueprint-operations.js';
import type { CertificateOperations } from './operations/certificate-operations.js';
import type { ChangeOperations } from './operations/change-operations.js';
import type { CliLoginOperations } from './operations/cli-login-operations.js';
import type { ClusterOperations } from './operations/cluster-operations.js';
import type { ConsumerOperations } from './operations/consumer-operations.js';
import type { ControllerChangeOperations } from './operations/controller-change-operations.js';
import type { DriftOperations } from './operations/drift-operations.js';
import type { EventOperations } from './operations/event-operations.js';
import type { FirewallOperations } from './operations/firewall-operations.js';
import type { GitOperations } from './operations/git-operations.js';
import type { GossipKeyOperations } from './operations/gossip-key-operations.js';
import type { HostCheckOperations } from './operations/host-check-operations.js';
import type { ImageOperations } from './operations/image-operations.js';
import type { LicenseOperations } from './operations/license-operations.js';
import type { MaintenanceOperations } from './operations/maintenance-operations.js';
import type { NameOperations } from './operations/name-operations.js';
import type { NetworkOperations } from './operations/network-operations.js';
import type { PackageOperations } from './operations/package-operations.js';
import type { RecoveryOperations } from './operations/recovery-operations.js';
import type { ReleaseOperations } from './operations/release-operations.js';
import type { RolloutOperations } from './operations/rollout-operations.js';
import type { RouteOperations } from './operations/route-operations.js';
import type {
  FactorProof,
  IdentityProof,
  NewFactor,
  SecondFactorOperations,
} from './operations/second-factor-operations.js';
import type { SecretOperations } from './operations/secret-operations.js';
import type { ServiceControlOperations } from './operations/service-control-operations.js';
import type { SettingOperations } from './operations/setting-operations.js';
import type { SigningKeyOperations } from './operations/signing-key-operations.js';
import type { SystemUpdateOperations } from './operations/system-update-operations.js';
import type { TakeoverOperations } from './operations/takeover-operations.js';
import type { TaskOperations } from './operations/task-operations.js';
import type { TelemetryOperations } from './operations/telemetry-operations.js';
import type { PoolOperations, TrafficOperations } from './operations/traffic-operations.js';
import type { UnderAttackOperations } from './operations/under-attack-operations.js';
import type { UpgradeOperations } from './operations/upgrade-operations.js';
import type { UploadOperations } from './operations/upload-operations.js';
import type { UserOperations } from './operations/user-operations.js';

export type { AttachedBlueprint, SecretFile, SpecAttachments } from './operations/change-operations.js';
export type { LogSourceUsage } from './operations/telemetry-operations.js';
export type {
  AcmeOperations,
  AdditionOperations,
  AdoptionOperations,
  AlertOperations,
  ApiTokenOperations,
  AuditOperations,
  BackupOperations,
  BanOperations,
  BlueprintOperations,
  CertificateOperations,
  ChangeOperations,
  CliLoginOperations,
  ClusterOperations,
  ConsumerOperations,
  ControllerChangeOperations,
  DriftOperations,
  DrillOperations,
  EventOperations,
  FactorProof,
  FirewallOperations,
  GitOperations,
  GossipKeyOperations,
  HostCheckOperations,
  IdentityProof,
  ImageOperations,
  LicenseOperations,
  MaintenanceOperations,
  NameOperations,
  NetworkOperations,
  NewFactor,
  PackageOperations,
  PoolOperations,
  RecoveryOperations,
  ReleaseOperations,
  RolloutOperations,
  RouteOperations,
  SecondFactorOperations,
  SecretOperations,
  ServiceControlOperations,
  SettingOperations,
  SigningKeyOperations,
  SystemUpdateOperations,
  TakeoverOperations,
  TaskOperations,
  TelemetryOperations,
  TrafficOperations,
  UnderAttackOperations,
  UpgradeOperations,
  UploadOperations,
  UserOperations,
};

/**
 * Input and output of every operation of the controller, by name. Operations with `stream: true` return a
 * stream of outputs.
 *
 * The JSON Schemas that validate the input and describe the API are generated from these types, with the
 * comments as descriptions and their tags as keywords (`@maximum 1000`). Run `npm run gen` after a change.
 */
export interface OperationTypes
  extends ClusterOperations,
    LicenseOperations,
    DriftOperations,
    ServiceControlOperations,
    TaskOperations,
    HostCheckOperations,
    AdoptionOperations,
    NameOperations,
    NetworkOperations,
    FirewallOperations,
    GossipKeyOperations,
    TakeoverOperations,
    ControllerChangeOperations,
    CliLoginOperations,
    ChangeOperations,
    BanOperations,
    ConsumerOperations,
    PoolOperations,
    RouteOperations,
    SecretOperations,
    CertificateOperations,
    SigningKeyOperations,
    ApiTokenOperations,
    SecondFactorOperations,
    BackupOperations,
    DrillOperations,
    RolloutOperations,
    RecoveryOperations,
    MaintenanceOperations,
    SystemUpdateOperations,
    UnderAttackOperations,
    BlueprintOperations,
    TelemetryOperations,
    TrafficOperations,
    PackageOperations,
    ImageOperations,
    UploadOperations,
    ReleaseOperations,
    UpgradeOperations,
    UserOperations,
    AdditionOperations,
    AcmeOperations,
    EventOperations,
    AuditOperations,
    SettingOperations,
    GitOperations,
    AlertOperations {}

export type OperationName = keyof OperationTypes;
export type OperationInput<N extends OperationName> = OperationTypes[N]['input'];
export type OperationOutput<N extends OperationName> = OperationTypes[N]['output'];
/** Names of the operations that return a stream. */
export type StreamOperationName = {
  [N in OperationName]: OperationTypes[N] extends { stream: true } ? N : never;
}[OperationName];
export type UnaryOperationName = Exclude<OperationName, StreamOperationName>;
