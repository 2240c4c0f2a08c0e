import { formatAddress, isPublicAddress, normalHost, parseAddress } from '@shoal/common';
import type { AgentModules } from './agent-modules.js';
import { runCommand } from './host/command.js';
import type { AgentConfig } from './host/config.js';
import { askMember } from './membership/ask-member.js';
import { privateCardAddress } from './membership/own-address.js';
import { gossipKeysOf } from './trust/enroll/stored-identity.js';
import { NetworkHost } from './upkeep/network/network-host.js';
import { NodeNetwork, type NodeNetworkDeps } from './upkeep/network/node-network.js';
import { managesHost } from './upkeep/system-update/systemd-host.js';

interface NetworkContext extends Pick<NodeNetworkDeps, 'logger'> {
  readonly config: AgentConfig;
  readonly facts: Readonly<Record<string, string>>;
}

/** Connects the network between nodes with the other parts of an agent. */
export function createNetwork(
  { config, facts, logger }: NetworkContext,
  modules: () => AgentModules,
): NodeNetwork {
  const { listen } = config.gossip;
  const gossipPort = parseAddress(listen).port;
  const mayChange = facts['firewall'] !== undefined && (managesHost('apt-get') || managesHost('dnf'));
  return new NodeNetwork({
    logger,
    host: mayChange
      ? new NetworkHost(config.dataDir, runCommand, async (name) => modules().converger.install?.(name))
      : undefined,
    order() {
      const { identity, membership } = modules();
      const { nodes: list, network: plan } = membership.pool.nodeList;
      return identity.current && list && plan && { clusterId: identity.current.clusterId, plan, list };
    },
    own() {
      const { node, membership, source } = modules();
      const announced = parseAddress(membership.address, 0);
      const [host, { privateAddress }] = [normalHost(announced.host), source];
      const site = membership.pool.nodeList.nodes?.get(node.name)?.site ?? node.site;
      return {
        ...{ name: node.name, site, host, gossipPort },
        listenHost: privateAddress ?? host,
        privateHost: privateAddress ?? ((isPublicAddress(host) && privateCardAddress(host)) || ''),
        isTranslated: privateAddress !== undefined && announced.port === gossipPort,
      };
    },
    living() {
      const nodes = modules().membership.pool.nodes();
      return new Set(nodes.flatMap(({ name, isOffline }) => (isOffline ? [] : name)));
    },
    async answers(name, host) {
      const { identity, membership } = modules();
      const known = membership.pool.nodes().find((node) => node.name === name);
      if (identity.current === undefined || known === undefined) return false;
      const address = formatAddress({ host, port: parseAddress(known.address, 0).port });
      const own = { clusterId: identity.current.clusterId, keys: gossipKeysOf(identity.current), listen };
      return typeof (await askMember({ name, address }, own)) === 'object';
    },
    changed: () => modules().source.connection?.link.reportChanged(),
  });
}
