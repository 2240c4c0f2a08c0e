import type { ControllersView } from '@shoal/common';
import type { Roster } from '../../base/roster/roster.js';
import type { ServiceEdits } from '../../changes/edits/service-edits.js';
import type { NodeChanges } from '../../changes/node-changes.js';
import type { Scopes } from '../../changes/scopes/scopes.js';
import type { SpecChanges } from '../../changes/spec-changes.js';
import type { SpecPlanner } from '../../changes/spec-planner.js';
import type { Certificates } from '../../edge/certificates/certificates.js';
import type { AgentClient } from '../../fleet/nodes/agent-client.js';
import type { EventBus } from '../../fleet/nodes/event-bus.js';
import type { LiveTraffic } from '../../fleet/nodes/live-traffic.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { RolloutDriver } from '../../fleet/rollout/driver.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { Takeover } from '../../fleet/takeover/takeover.js';
import type { LogStorage, StatStorage } from '../../observe/telemetry/storage.js';
import type { Timeline } from '../../observe/timeline/timeline.js';
import type { CanaryComparison } from '../../observe/watch/canary-traffic.js';
import type { People } from '../../people/access/people.js';
import type { NodeMoves } from '../../people/enroll/node-moves.js';
import type { Readmissions } from '../../people/enroll/readmissions.js';
import type { Tokens } from '../../people/enroll/tokens.js';
import type { Membership } from '../../records/cluster/membership.js';
import type { Revisions } from '../../records/manifests/revisions.js';
import type { Secrets } from '../../records/vault/secrets.js';
import type { ClusterStatus } from '../status/cluster-status.js';
import type { Services } from '../status/services.js';
import type { ClusterTopology } from '../topology/cluster-topology.js';

/** What the rows in this folder work with. Those of features name their own parts. */
export interface CoreOperationDeps {
  readonly status: Pick<ClusterStatus, 'view'>;
  readonly tokens: Pick<Tokens, 'create' | 'list' | 'revoke'>;
  readonly nodes: Pick<Nodes, 'view' | 'views'> & {
    ask(name: string): Pick<AgentClient, 'members' | 'repair'>;
  };
  readonly nodeChanges: Pick<NodeChanges, 'drain' | 'undrain' | 'remove'>;
  readonly readmissions: Pick<Readmissions, 'approve'>;
  readonly moves: Pick<NodeMoves, 'approve'>;
  readonly membership: Pick<Membership, 'members'>;
  readonly planner: Pick<SpecPlanner, 'plan' | 'removalWarnings'>;
  readonly listControllers: () => ControllersView;
  readonly takeover: Pick<Takeover, 'view' | 'takeOver'>;
  /** Undefined with the embedded store. */
  readonly roster?: (Pick<Roster, 'stepDown'> & { readonly self: { readonly name: string } }) | undefined;
  readonly serviceEdits: Pick<ServiceEdits, 'wholeAt'>;
  readonly specChanges: Pick<SpecChanges, 'edit' | 'apply' | 'restore' | 'scale'>;
  readonly scopes: Pick<Scopes, keyof Scopes>;
  readonly secrets: Pick<Secrets, 'list'>;
  readonly certificates: Pick<Certificates, 'list'>;
  readonly revisions: Pick<Revisions, 'list' | 'get' | 'diff'>;
  readonly rollouts: Pick<Rollouts, 'get' | 'list' | 'current'>;
  readonly people: Pick<People, 'resetConsole'>;
  readonly driver: Pick<RolloutDriver, 'request' | 'retryNode'>;
  /** Absent: traffic isn't stored. */
  readonly canary?: Pick<CanaryComparison, 'of'>;
  readonly logs: Pick<LogStorage, 'search' | 'histogram' | 'usage' | 'follow'>;
  readonly stats: Pick<StatStorage, 'query' | 'latest'>;
  readonly topology: Pick<ClusterTopology, 'view' | 'traffic'>;
  readonly liveTraffic: Pick<LiveTraffic, 'watch'>;
  readonly services: Pick<Services, 'list' | 'get' | 'report' | 'logNotes'>;
  readonly events: Pick<EventBus, 'subscribe'>;
  readonly timeline: Pick<Timeline, 'list' | 'follow'>;
}
