import {
  type AddControllerRequest__Output,
  parseAddress,
  services as proto,
  type RenewRequest__Output,
  ShoalError,
} from '@shoal/common';
import type { LeadershipGuard } from './base/roster/leadership.js';
import type { LeaderApi, LeaderModules } from './leader-features.js';
import type { Servers } from './process-ports.js';
import { Admission } from './serve/link/admission.js';
import { Callers } from './serve/link/callers.js';
import { type GrpcService, type RunningGrpcServer, unary } from './serve/link/grpc-server.js';
import { createLinkHandlers } from './serve/link/link-service.js';
import { addressOf, Operators } from './serve/link/operators.js';
import { createOperationsHandlers } from './serve/operations/grpc-handlers.js';

/** How many agents can connect per second. A refusal wastes a handshake, so this is well above their own pace. */
const linksPerSecond = 500;

/**
 * Addresses for joining the gossip: this controller's own first, then those of other members. If the
 * controller listens on all addresses, its own is the host that the caller used.
 */
function gossipSeeds({ config, membership }: LeaderModules, authority: string): string[] {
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

function enrollment(parts: LeaderModules, callers: Callers): GrpcService {
  const { enrollment } = parts;
  return {
    definition: proto().Enrollment.service,
    handlers: {
      Enroll: unary<Parameters<typeof enrollment.enroll>[0], object>((call) => {
        parts.takeover.refuseOnStandby();
        return enrollment.enroll(call.request, gossipSeeds(parts, call.getHost()));
      }),
      AddController: unary<AddControllerRequest__Output, object>(async (call) => ({
        setupJson: JSON.stringify(await parts.controllerChanges.admit(call.request, addressOf(call))),
      })),
      Renew: unary<RenewRequest__Output, object>(async (call) => {
        const caller = callers.node(call, { isRenewal: true });
        parts.takeover.refuseOnStandby();
        parts.readmissions.check(caller);
        return enrollment.renew(
          caller.name,
          call.request.csrPem,
          gossipSeeds(parts, call.getHost()),
          caller.serial,
        );
      }),
    },
  };
}

/**
 * Serves the gRPC port: enrollment, agents, operations. Stopping it notifies all agents, so that they
 * reconnect later.
 */
export async function openGrpcServer(
  { parts, dispatcher }: LeaderApi,
  servers: Servers,
  permit: LeadershipGuard,
): Promise<RunningGrpcServer> {
  const stopping = new AbortController();
  const { cluster, nodes, events, now } = parts;
  const callers = new Callers({
    clusterId: cluster.id,
    caPem: cluster.authority.certificatePem,
    isRevoked: (serial) => nodes.certificates.isRevoked(serial),
    mayReturn: (serial) => nodes.certificates.mayReturn(serial),
    presentName: (serial) => nodes.certificates.presentName(serial),
    isNode: (name) => nodes.has(name),
    now,
  });
  const link = createLinkHandlers({
    ...parts,
    clusterId: cluster.id,
    callers,
    permit,
    certificates: parts.certificateDelivery,
    admission: new Admission(linksPerSecond, now, Math.random),
    gossipKeys: () => parts.gossipKeys.current(),
    latestRevision: () => parts.rollouts.versions.latest,
    gossipSeeds: (authority) => gossipSeeds(parts, authority),
    stopping: stopping.signal,
    siteSeen: (node, site) => void parts.moves.seen(node, site),
  });
  const operators = new Operators({ ...parts, callers });
  const transport = { dispatcher, identify: operators.identify.bind(operators) };
  const detach = servers.grpc.attach([
    enrollment(parts, callers),
    { definition: proto().Link.service, handlers: link },
    { definition: proto().Operations.service, handlers: createOperationsHandlers(transport) },
    servers.typed.service(transport),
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
