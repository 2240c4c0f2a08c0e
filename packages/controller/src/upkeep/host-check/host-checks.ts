import {
  type CheckPartnerView,
  type HostRequirementsView,
  type InboundPort,
  type NodeWithAddress,
  notProbed,
  type OperationInput,
  type OperationOutput,
  type PlannedHostView,
  type ProbeView,
  parseAddress,
  probeHost,
  ShoalError,
  specInbound,
  withNetworkInbound,
} from '@shoal/common';
import type { GrowthGate } from '../../fleet/license/growth-gate.js';
import type { ClusterNetwork } from '../../fleet/network/cluster-network.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { CommandAddresses } from '../../people/cli-login/command-addresses.js';
import type { GossipMembership } from '../../records/cluster/gossip-membership.js';
import { checkSiteName, controllerName } from '../../records/cluster/node-record.js';
import type { Manifests } from '../../records/manifests/manifests.js';
import type { Packages } from '../packages/packages.js';
import { exceededLimits } from './exceeded-limits.js';
import { plannedServices } from './planned-services.js';

/** How many nodes of each site are offered as partners. */
const partnersPerSite = 8;
const platforms = (['deb', 'rpm'] as const).flatMap((format) =>
  ['amd64', 'arm64'].map((architecture) => ({ format, architecture })),
);

export interface HostChecksDeps {
  readonly cluster: { readonly id: string };
  readonly config: { readonly grpc: { readonly advertise: readonly string[] } };
  readonly addresses: Pick<CommandAddresses, 'all' | 'others'>;
  readonly membership: Pick<GossipMembership, 'address' | 'pingPacket'>;
  readonly nodes: Pick<Nodes, 'has' | 'view' | 'views' | 'places' | 'ask'>;
  readonly network: Pick<ClusterNetwork, 'plan' | 'listing'>;
  readonly rollouts: Pick<Rollouts, 'versions'>;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly growth: Pick<GrowthGate, 'limits' | 'fleet'>;
  readonly packages: Pick<Packages, 'forHost'>;
  readonly now: () => number;
}

/** The cluster's part in the check of new hosts. It stores nothing. */
export class HostChecks {
  readonly #deps: HostChecksDeps;

  constructor(deps: HostChecksDeps) {
    this.#deps = deps;
  }

  /** What these hosts need to join and to run the active revision. Throws `site-name-invalid`. */
  async requirements(input: OperationInput<'host.requirements'>): Promise<HostRequirementsView> {
    const { cluster, addresses, nodes, rollouts, growth, now } = this.#deps;
    const { goodContent, goodRevisions, latest } = rollouts.versions;
    const servicesOn = plannedServices(goodContent);
    const places = input.hosts.map((host) => ({ site: 'default', ...host }));
    for (const { site } of places) checkSiteName(site);
    const { limits } = growth;
    const exceeded = exceededLimits(places, growth.fleet, limits);
    // A firewall may be why the newest revision was rolled back.
    const inboundOn = await this.#inbound([...goodRevisions, latest], places);
    const hosts: PlannedHostView[] = [];
    for (const [index, place] of places.entries()) {
      const node = nodes.has(place.name) ? nodes.view(place.name) : null;
      hosts.push({
        name: place.name,
        node: node && { site: node.site, address: node.address, connected: node.connected },
        services: await servicesOn(place),
        inbound: await inboundOn(place),
        exceeds: exceeded[index] ?? null,
      });
    }
    return {
      clusterId: cluster.id,
      controllers: [this.#ownAddresses(), ...(addresses.others.otherControllers ?? [])],
      partners: this.#partners(),
      packages: await this.#packages(),
      license: { name: limits.name, nodes: limits.nodes, sites: limits.sites },
      hosts,
      now: now(),
    };
  }

  /** Runs all probes at once. The result of a node that can't be asked is `unknown`. */
  async probe({ probes }: OperationInput<'host.probe'>): Promise<OperationOutput<'host.probe'>> {
    const run = async (from: string, to: string): Promise<ProbeView> =>
      from === controllerName ? probeHost(to) : this.#deps.nodes.ask(from).probe(to);
    return { results: await Promise.all(probes.map(({ from, to }) => run(from, to).catch(() => notProbed))) };
  }

  async #inbound(
    revisions: readonly number[],
    hosts: readonly NodeWithAddress[],
  ): Promise<(host: NodeWithAddress) => Promise<InboundPort[]>> {
    const { nodes, manifests, network } = this.#deps;
    const all = new Map(hosts.map((host) => [host.name, host]));
    for (const { name, site, labels, address } of nodes.views())
      if (address !== '') all.set(name, { name, site, labels, address: parseAddress(address, 0).host });
    const numbers = [...new Set(revisions)].filter((revision) => revision > 0);
    const contents = await Promise.all(numbers.map((revision) => manifests.content(revision)));
    const finders = contents.map(({ spec, blueprints }) => specInbound(spec, blueprints, [...all.values()]));
    const list = new Map(
      [...all].map(([name, { site, address = '' }]) => [
        name,
        { site, host: address, ...network.listing(name) },
      ]),
    );
    return async (host) => {
      const needs = await Promise.all(finders.map((find) => find(all.get(host.name) ?? host)));
      return withNetworkInbound(needs.flat(), host.name, list, network.plan);
    };
  }

  /** The advertised addresses, then the one in the nodes' network, then the others. Loopback only if it is all. */
  #ownAddresses(): readonly string[] {
    const { addresses, config, membership } = this.#deps;
    const hostOf = (address: string) => parseAddress(address, 0).host;
    const preferred = [...config.grpc.advertise, membership.address].map(hostOf);
    const rank = (address: string) => (preferred.includes(hostOf(address)) ? 0 : 1);
    const remote = addresses.all.filter((address) => hostOf(address) !== '127.0.0.1');
    return remote.length === 0 ? addresses.all : remote.sort((a, b) => rank(a) - rank(b));
  }

  #packages(): Promise<HostRequirementsView['packages']> {
    return Promise.all(
      platforms.map(async (platform) => {
        try {
          await this.#deps.packages.forHost(platform);
          return platform;
        } catch (thrown) {
          const { message, hint = 'See: shoal package ls' } = ShoalError.from(thrown);
          return { ...platform, missing: { message, hint } };
        }
      }),
    );
  }

  #partners(): CheckPartnerView[] {
    const { nodes, membership } = this.#deps;
    const counts = new Map<string, number>();
    const chosen = nodes.views().filter(({ site, connected, member }) => {
      const count = counts.get(site) ?? 0;
      if (!connected || member !== 'alive' || count === partnersPerSite) return false;
      counts.set(site, count + 1);
      return true;
    });
    return [{ name: controllerName, site: null, address: membership.address }, ...chosen].map(
      ({ name, site, address }) => ({
        name,
        site,
        address,
        ping: Buffer.from(membership.pingPacket(name)).toString('base64'),
      }),
    );
  }
}
