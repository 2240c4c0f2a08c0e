import {
  type AddControllerRequest__Output,
  type Logger,
  parseAddress,
  services as proto,
  type RenewRequest__Output,
  ShoalError,
} from '@shoal/common';
import type { ControllerConfig } from './base/config/config.js';
import type { Permit } from './base/roster/leadership.js';
import type { Store } from './base/store/store.js';
import type { ImageArchives } from './changes/images/archives.js';
import type { Takeover } from './fleet/takeover/takeover.js';
import type { LogStorage, StatStorage } from './observe/telemetry/storage.js';
import type { Access } from './open-access.js';
import type { Servers } from './open-servers.js';
import type { ClusterIdentity } from './records/cluster/cluster-identity.js';
import type { Membership } from './records/cluster/membership.js';
import type { Recovery } from './recovery/recovery.js';
import { Admission } from './serve/link/admission.js';
import { Callers } from './serve/link/callers.js';
import { type GrpcService, type RunningGrpcServer, unary } from './serve/link/grpc-server.js';
import { createLinkHandlers } from './serve/link/link-service.js';
import { addressOf, Operators } from './serve/link/operators.js';
import type { Dispatcher } from './serve/operations/dispatcher.js';
import { createOperationsHandlers } from './serve/operations/grpc-handlers.js';
import type { OperationParts } from './serve/operations/parts.js';
import type { ControllerState } from './state.js';
import type { Packages } from './upkeep/packages/packages.js';

/** How many agents can connect per second. */
const linksPerSecond = 200;

export interface GrpcServerComponents {
  readonly config: ControllerConfig;
  readonly cluster: ClusterIdentity;
  readonly state: ControllerState;
  readonly access: Access;
  readonly parts: Pick<OperationParts, 'controllerChanges'>;
  readonly packages: Packages;
  readonly archives: ImageArchives;
  readonly recovery: Recovery;
  readonly store: Store;
  readonly membership: Membership;
  readonly servers: Servers;
  readonly takeover: Takeover;
  readonly permit: Permit;
  readonly dispatcher: Dispatcher;
  readonly logs: LogStorage;
  readonly stats: StatStorage;
  readonly logger: Logger;
  readonly now: () => number;
}

/**
 * Addresses for joining the gossip: this controller's own first, then those of other members. If the
 * controller listens on all addresses, its own is the host that the caller used.
 */
function gossipSeeds({ config, membership }: GrpcServerComponents, authority: string): string[] {
  const bound = parseAddress(membership.address);
  const advertised = config.gossip.advertise;
  const isWildcard = ['0.0.0.0', '::'].includes(parseAddress(config.gossip.listen).host);
  const dialed = hostOf(authority);
  const host =
    advertised === undefined ? (isWildcard && dialed !== '' ? dialed : bound.host) : hostOf(advertised);
  const own = host.includes(':') ? `[${host}]:${bound.port}` : `${host}:${bound.port}`;
  return [...new Set([own, ...membership.peers()])].slice(0, 20);
}

function hostOf(authority: string): string {
  try {
    return parseAddress(authority, 0).host;
  } catch {
    return '';
  }
}

function enrollment(parts: GrpcServerComponents, callers: Callers): GrpcService {
  const { enrolment } = parts.state;
  return {
    definition: proto().Enrollment.service,
    handlers: {
      Enroll: unary<Parameters<typeof enrolment.enroll>[0], object>((call) => {
        parts.takeover.refuseOnStandby();
        return enrolment.enroll(call.request, gossipSeeds(parts, call.getHost()));
      }),
      AddController: unary<AddControllerRequest__Output, object>(async (call) => ({
        setupJson: JSON.stringify(await parts.parts.controllerChanges.admit(call.request, addressOf(call))),
      })),
      Renew: unary<RenewRequest__Output, object>(async (call) => {
        const { name } = callers.node(call, { mayBeRenamed: true });
        parts.takeover.refuseOnStandby();
        return enrolment.renew(name, call.request.csrPem, gossipSeeds(parts, call.getHost()));
      }),
    },
  };
}

/**
 * Serves the gRPC port: enrollment, agents, operations. Stopping it notifies all agents, so that they
 * reconnect later.
 */
export async function openGrpcServer(parts: GrpcServerComponents): Promise<RunningGrpcServer> {
  const stopping = new AbortController();
  const { cluster, state, servers, now } = parts;
  const { nodes, drains, leases, stepEvents, events } = state;
  const callers = new Callers({
    clusterId: cluster.id,
    caPem: cluster.authority.certificatePem,
    isRevoked: (serial) => nodes.certificates.isRevoked(serial),
    presentName: (serial) => nodes.certificates.presentName(serial),
    isNode: (name) => nodes.has(name),
    now,
  });
  const link = createLinkHandlers({
    clusterId: cluster.id,
    callers,
    takeover: parts.takeover,
    permit: parts.permit,
    nodes,
    drains,
    leases,
    stepEvents,
    events,
    packages: parts.packages,
    archives: parts.archives,
    certificates: state.certificateDelivery,
    recovery: parts.recovery,
    logs: parts.logs,
    stats: parts.stats,
    admission: new Admission(linksPerSecond, now, Math.random),
    logger: parts.logger,
    now,
    gossipKeys: () => state.gossipKeys.current(),
    latestRevision: () => state.rollouts.head.latest,
    gossipSeeds: (authority) => gossipSeeds(parts, authority),
    stopping: stopping.signal,
    siteSeen: (node, site) => void state.moves.seen(node, site),
  });
  const { dispatcher, access } = parts;
  const operators = new Operators({ ...access, callers, audit: dispatcher.audit, now });
  const operations = createOperationsHandlers({ dispatcher, identify: (call) => operators.identify(call) });
  const detach = servers.grpc.attach([
    enrollment(parts, callers),
    { definition: proto().Link.service, handlers: link },
    { definition: proto().Operations.service, handlers: operations },
  ]);
  return {
    address: servers.addresses.grpc,
    stop: async () => {
      stopping.abort();
      for (const session of nodes.sessions()) {
        session.close(new ShoalError('controller-stopping', 'The controller is stopping'));
      }
      events.close();
      await detach();
    },
  };
}
