import { parseAddress, version } from '@shoal/common';
import type { AgentModules } from './agent-modules.js';
import { standaloneClusterId } from './cluster/standalone/compile-local.js';
import type { HealthFacts, TemplateFacts } from './converge/model/facts.js';
import { listeningPorts } from './converge/model/listening-ports.js';
import { serviceVersions } from './converge/release/service-versions.js';
import type { AgentConfig } from './host/config.js';
import type { NodeFacts } from './membership/tags.js';

/** What templates know about this node and its cluster. `facts`: about the host. */
export function templateFacts(
  { node, lease, membership, source }: AgentModules,
  facts: Readonly<Record<string, string>>,
): TemplateFacts {
  return {
    node: {
      ...node,
      address: parseAddress(membership.address, 0).host,
      listenAddress: source.privateAddress,
    },
    facts,
    members: membership.pool.nodes(),
    lost: () => membership.pool.lost(),
    enrolled: membership.pool.nodeList.nodes,
    membersFrozen: lease.demands.pools === 'frozen',
    isRejoining: membership.pool.isRejoining,
    hasLeft: (name) => membership.members().some((one) => one.name === name && one.state === 'left'),
    lease: lease.demands.grant,
  };
}

/** How load balancers outside the cluster check this node. `address`: where this host asks for health. */
export function healthFacts({ health }: AgentConfig, address: string): HealthFacts {
  return { address, isExposed: health.listen !== 'off', drainWaitMs: health.drainWaitMs };
}

/** What this node gossips about itself. */
export function gossipFacts({ node, identity, lease, converger, releases }: AgentModules): NodeFacts {
  const { manifest } = converger.inForce();
  const { runningHash, runningRevision, services } = converger.report();
  const { tier, state, expiresAt, trustedTime } = lease.summary;
  return {
    clusterId: identity.current?.clusterId ?? standaloneClusterId,
    site: node.site,
    version,
    tier,
    lease: { state, leftMs: (expiresAt ?? trustedTime) - trustedTime },
    revision: Number(runningRevision ?? 0),
    mix: converger.isMixed ? runningHash : undefined,
    services: (services ?? []).map(({ service = '', health = '' }) => ({ name: service, health })),
    ports: listeningPorts(
      converger.inForce(),
      (services ?? []).map(({ service = '' }) => service),
    ),
    pooled: (manifest?.services ?? [])
      .filter(({ pooled, proxies = [], peers }) => pooled || proxies.length > 0 || peers !== undefined)
      .map(({ name }) => name),
    primaries: (services ?? []).flatMap(({ service = '', primarySinceMs, primaryGeneration }) =>
      primarySinceMs === undefined
        ? []
        : { name: service, since: Number(primarySinceMs), generation: Number(primaryGeneration ?? 0) },
    ),
    // A new service is in the tags before its manifest is in force.
    votes: ((converger.newestOffered ?? manifest)?.services ?? []).flatMap(({ name, voters }) =>
      voters?.includes(node.name) ? name : [],
    ),
    refused: converger.inForce().kept?.refused ?? [],
    cutOff: converger.cutOff(),
    draining: converger.draining(),
    surges: converger.surges(),
    phases: converger.phases(),
    versions: manifest ? serviceVersions(manifest) : undefined,
    holdAnswers: releases.holdAnswers,
  };
}
