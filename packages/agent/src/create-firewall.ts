import { getOrAdd, normalHost, parseAddress, privateSources, withPrivateSources } from '@shoal/common';
import type { AgentModules } from './agent-modules.js';
import { templateMember } from './converge/template/context.js';
import { systemClock } from './host/clock.js';
import { runCommand } from './host/command.js';
import type { AgentConfig } from './host/config.js';
import { dataFile } from './host/data-files.js';
import { serviceHosts } from './membership/service-hosts.js';
import { FirewallHost } from './upkeep/firewall/firewall-host.js';
import { NodeFirewall, type NodeFirewallDeps } from './upkeep/firewall/node-firewall.js';
import { managesHost } from './upkeep/system-update/systemd-host.js';

interface FirewallContext extends Pick<NodeFirewallDeps, 'logger'> {
  readonly config: AgentConfig;
  readonly facts: Readonly<Record<string, string>>;
}

/** Connects the firewall with the other parts of an agent. Undefined if this agent may not change the host's. */
export function createFirewall(
  { config, facts, logger }: FirewallContext,
  modules: () => AgentModules,
): NodeFirewall | undefined {
  if (facts['firewall'] === undefined || !(managesHost('apt-get') || managesHost('dnf'))) return undefined;
  return new NodeFirewall({
    logger,
    clock: systemClock,
    file: dataFile(config.dataDir, 'firewall'),
    recordForMs: config.firewall.recordForMs,
    host: new FirewallHost(runCommand, async (name) => modules().converger.install?.(name)),
    occupants: async () => modules().converger.occupants?.(),
    isChanging: (service) => modules().converger.isChanging?.(service) ?? false,
    knowsNodes: () => config.cluster === undefined || modules().membership.pool.nodeList.nodes !== undefined,
    addresses({ nodes }) {
      const { node, membership, source } = modules();
      const [members, enrolled] = [
        membership.pool.nodes().map(templateMember),
        membership.pool.nodeList.nodes,
      ];
      const sources = privateSources(enrolled, node.name);
      const known = new Map<string, readonly string[]>();
      const hostsOf = (service: string, selectors = nodes[service] ?? []): readonly string[] =>
        getOrAdd(known, service, () =>
          withPrivateSources(serviceHosts(service, selectors, members, enrolled), sources),
        );
      const own = [normalHost(parseAddress(membership.address, 0).host), source.privateAddress ?? []].flat();
      return { own, hostsOf: (service) => hostsOf(service), nodes: () => hostsOf('', ['all']) };
    },
    changed() {
      const { source } = modules();
      if (source.mode === 'standalone') source.firewall?.review();
      else source.connection?.link.reportChanged();
    },
  });
}
