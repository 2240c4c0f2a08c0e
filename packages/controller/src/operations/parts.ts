import type { BanKeeper, ControllersView } from '@shoal/common';
import type { Account } from '../access/account.js';
import type { People } from '../access/people.js';
import type { Acme } from '../acme/acme.js';
import type { Additions } from '../additions/additions.js';
import type { Adoptions } from '../adoption/adoptions.js';
import type { Alerts } from '../alerts/alerts.js';
import type { ApiTokens } from '../api-tokens/api-tokens.js';
import type { AuditKeeper } from '../audit/audit-keeper.js';
import type { Backups } from '../backup/backups.js';
import type { BlueprintLibrary } from '../blueprints/blueprint-library.js';
import type { CertificateDelivery } from '../certificate-delivery/certificate-delivery.js';
import type { Certificates } from '../certificates/certificates.js';
import type { NodeChanges } from '../changes/node-changes.js';
import type { SpecChanges } from '../changes/spec-changes.js';
import type { SpecPlanner } from '../changes/spec-planner.js';
import type { AdminCredentialsKeeper } from '../cli-login/admin-credentials.js';
import type { CliLogins } from '../cli-login/cli-logins.js';
import type { Membership } from '../cluster/membership.js';
import type { Tokens } from '../enrol/tokens.js';
import type { GossipKeys } from '../gossip-keys/gossip-keys.js';
import type { HostChecks } from '../host-check/host-checks.js';
import type { SigningKeys } from '../key-rotation/signing-keys.js';
import type { LicenseKeeper } from '../license/license-keeper.js';
import type { Maintenance } from '../maintenance/maintenance.js';
import type { Revisions } from '../manifests/revisions.js';
import type { ControllerChanges } from '../moving/controller-changes.js';
import type { NodeNames } from '../names/node-names.js';
import type { EventBus } from '../nodes/event-bus.js';
import type { LiveTraffic } from '../nodes/live-traffic.js';
import type { Nodes } from '../nodes/nodes.js';
import type { Session } from '../nodes/session.js';
import type { Packages } from '../packages/packages.js';
import type { Recovery } from '../recovery/recovery.js';
import type { CanaryComparison } from '../rollout/canary-traffic.js';
import type { RolloutDriver } from '../rollout/driver.js';
import type { Rollouts } from '../rollout/rollouts.js';
import type { Roster } from '../roster/roster.js';
import type { Scopes } from '../scopes/scopes.js';
import type { AccountFactors } from '../second-factor/account-factors.js';
import type { ClusterStatus } from '../status/cluster-status.js';
import type { Services } from '../status/services.js';
import type { SystemUpdates } from '../system-update/system-updates.js';
import type { Takeover } from '../takeover/takeover.js';
import type { LogStorage, StatStorage, TrafficStorage } from '../telemetry/storage.js';
import type { Timeline } from '../timeline/timeline.js';
import type { Upgrades } from '../upgrade/upgrades.js';
import type { Secrets } from '../vault/secrets.js';

/** The parts of the controller that do the work of operations. */
export interface OperationParts {
  readonly status: Pick<ClusterStatus, 'view'>;
  readonly license: Pick<LicenseKeeper, 'view' | 'install' | 'preview' | 'remove'>;
  readonly tokens: Pick<Tokens, 'create' | 'list' | 'revoke'>;
  readonly hostChecks: Pick<HostChecks, 'requirements' | 'probe'>;
  readonly apiTokens: Pick<ApiTokens, 'create' | 'list' | 'rotate' | 'revoke'>;
  readonly nodes: Pick<Nodes, 'view' | 'views'> & {
    session(name: string): Pick<Session, 'members' | 'repair'>;
  };
  readonly nodeChanges: Pick<NodeChanges, 'drain' | 'undrain' | 'remove'>;
  readonly nodeNames: Pick<NodeNames, 'rename' | 'readdress'>;
  readonly membership: Pick<Membership, 'members'>;
  readonly gossipKeys: Pick<
    GossipKeys,
    'view' | 'rotate' | 'ignore' | 'abort' | 'install' | 'use' | 'remove'
  >;
  readonly planner: Pick<SpecPlanner, 'plan' | 'removalWarnings'>;
  readonly listControllers: () => ControllersView;
  readonly takeover: Pick<Takeover, 'view' | 'takeOver'>;
  /** Undefined with the embedded store. */
  readonly roster?: (Pick<Roster, 'stepDown'> & { readonly self: { readonly name: string } }) | undefined;
  readonly cliLogins: Pick<CliLogins, 'fingerprint' | 'get' | 'decide' | 'issue' | 'logOut'>;
  readonly adminCredentials: Pick<AdminCredentialsKeeper, 'rotate'>;
  readonly adoptions: Pick<Adoptions, 'plan' | 'apply'>;
  readonly specChanges: Pick<SpecChanges, 'apply' | 'restore'>;
  readonly scopes: Pick<Scopes, keyof Scopes>;
  readonly controllerChanges: Pick<ControllerChanges, 'createToken' | 'admit' | 'remove'>;
  readonly bans: Pick<BanKeeper, 'list' | 'add' | 'remove'>;
  readonly secrets: Pick<Secrets, 'set' | 'list' | 'remove'>;
  readonly certificateDelivery: Pick<CertificateDelivery, 'authorityPem' | 'answerChallenges'>;
  readonly signingKeys: Pick<SigningKeys, 'list' | 'get' | 'rotate' | 'remove'>;
  readonly certificates: Pick<Certificates, keyof Certificates>;
  readonly accountFactors: Pick<AccountFactors, keyof AccountFactors>;
  readonly backups: Pick<Backups, 'create' | 'list' | 'download' | 'confirm' | 'exportKey'>;
  readonly library: Pick<BlueprintLibrary, 'list' | 'get' | 'add' | 'remove'>;
  readonly revisions: Pick<Revisions, 'list' | 'get' | 'diff'>;
  readonly rollouts: Pick<Rollouts, 'get' | 'list'>;
  readonly acme: Pick<Acme, 'order' | 'follow'>;
  readonly additions: Omit<Additions, 'start' | 'stop'>;
  readonly people: Pick<People, keyof People>;
  readonly account: Pick<Account, keyof Account>;
  readonly recovery: Pick<Recovery, 'view' | 'decide'>;
  readonly driver: Pick<RolloutDriver, 'request' | 'retryNode'>;
  readonly systemUpdates: Pick<SystemUpdates, 'check' | 'plan' | 'start'>;
  readonly maintenance: Pick<Maintenance, 'get' | 'abort'>;
  /** Absent: traffic isn't stored. */
  readonly canary?: Pick<CanaryComparison, 'of'>;
  readonly packages: Pick<Packages, 'list' | 'forHost' | 'read'>;
  readonly upgrades: Pick<Upgrades, 'versions' | 'plan' | 'start'>;
  readonly logs: Pick<LogStorage, 'search' | 'histogram' | 'follow'>;
  readonly stats: Pick<StatStorage, 'query' | 'latest'>;
  readonly traffic: Pick<TrafficStorage, 'query'>;
  readonly liveTraffic: Pick<LiveTraffic, 'watch'>;
  readonly services: Pick<Services, 'list' | 'get' | 'report'>;
  readonly events: Pick<EventBus, 'subscribe'>;
  readonly auditKeeper: Pick<AuditKeeper, 'follow' | 'status' | 'verify' | 'accept'>;
  readonly alerts: Pick<Alerts, 'test'>;
  readonly timeline: Pick<Timeline, 'list' | 'follow'>;
}
