import { caExpiry, version } from '@shoal/common';
import type { AgentModules } from './agent-modules.js';
import type { ControllerLink } from './cluster/link/link.js';
import type { AgentConfig } from './host/config.js';
import type { AgentStatus } from './local-api/status.js';
import type { NodeIdentity } from './trust/enroll/stored-identity.js';

/** The present state of the agent. */
export function agentStatus(modules: AgentModules, config: AgentConfig, startedAt: number): AgentStatus {
  const { node, identity, lease, membership, converger, telemetry, source, restarts } = modules;
  const firewallProblem = modules.firewall?.state().problem;
  // Its state may be a minute old.
  lease.tick();
  return {
    node: node.name,
    site: node.site,
    version,
    startedAt,
    mode: source.mode,
    cluster: clusterStatus(config, identity.current, source.connection?.link),
    tier: lease.demands.grant.tier,
    lease: lease.summary,
    requestsRefused: telemetry.traffic.refused,
    members: membership.stats()?.members ?? null,
    tcpOnly: membership.stats()?.tcpOnly ?? [],
    pools: { state: lease.demands.pools, nodes: membership.pool.nodes().length },
    report: converger.report(),
    spool: telemetry.waiting && { ...telemetry.waiting, maxBytes: telemetry.maxBytes },
    logs: telemetry.backlog.status,
    problems: [
      ...lossProblems(modules),
      ...[...telemetry.exportProblems].map(([service, problem]) => `service ${service}: ${problem}`),
      ...(modules.network.problem
        ? [`the network between nodes isn't set up: ${modules.network.problem}`]
        : []),
      ...(firewallProblem ? [`the firewall doesn't work: ${firewallProblem}`] : []),
      ...((source.mode === 'standalone' && source.firewall?.problems(Date.now())) || []),
      ...source.problems.map(({ text }) => text).filter((text) => text !== ''),
    ],
    damagedFiles: modules.damage.sentences,
    ...(restarts &&
      source.mode === 'clustered' && {
        restarts: {
          pending: [...restarts.pending].map(([service, { reason }]) => ({ service, reason })),
          hasForeignPolicy: restarts.hasForeignPolicy,
        },
      }),
  };
}

function lossProblems({ identity, converger, node, source }: AgentModules): string[] {
  if (source.mode === 'enrolling' && identity.isLost)
    return [
      `this node has lost its identity, and leaves its services as they are. Run \`shoal node rm ${node.name}\`, configure a new join token, and restart the agent`,
    ];
  return converger.inForce().isLost
    ? [
        'a file of the agent was lost, so services are left as they are until the configuration is applied again',
      ]
    : [];
}

function clusterStatus(
  { cluster }: AgentConfig,
  identity: NodeIdentity | undefined,
  link: ControllerLink | undefined,
): AgentStatus['cluster'] {
  if (identity === undefined || cluster === undefined) return null;
  return {
    id: identity.clusterId,
    name: identity.clusterName,
    controller: link?.address ?? cluster.controller,
    link: link?.state ?? 'stopped',
    lastError: link?.lastError ?? '',
    certificateExpiresAt: identity.expiresAt,
    caExpiresAt: caExpiry(identity.caPem),
  };
}
