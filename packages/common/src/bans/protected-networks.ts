import { isMapping } from '../base/config/is-mapping.js';
import { type Network, overlaps, readNetwork } from '../base/network.js';
import { kindOfService } from '../model/blueprint/kind.js';
import type { ManifestService } from '../model/manifest/manifest.js';
import type { MemberView } from '../model/template/member-view.js';
import { parseAddress } from '../wire/rpc/address.js';

/** A network that is never banned. `why` continues the sentence "It covers ...". */
export interface ProtectedNetwork {
  readonly network: Network;
  readonly why: string;
}

/** What protection from bans depends on. A service can be listed once for each set of its parameters. */
export interface BanContext {
  readonly members: readonly Pick<MemberView, 'name' | 'address'>[];
  readonly services: readonly Pick<ManifestService, 'name' | 'blueprint' | 'kind' | 'params'>[];
}

function listOf({ members, services }: BanContext): ProtectedNetwork[] {
  const listed = (texts: unknown, why: string): ProtectedNetwork[] =>
    (Array.isArray(texts) ? texts : []).flatMap((text) => {
      const network = typeof text === 'string' ? readNetwork(text) : undefined;
      return network === undefined ? [] : [{ network, why }];
    });
  const ofService = (service: BanContext['services'][number]): ProtectedNetwork[] => {
    const { name, params } = service;
    const kind = kindOfService(service);
    const { trustedProxies, protection, allow, addresses } = params;
    // The prefix of a floating address is that of its interface, and protects no neighbors.
    const floating = kind === 'floating-address' && Array.isArray(addresses) ? addresses : [];
    return [
      ...listed(trustedProxies, `a trusted proxy of ${name}`),
      ...listed(isMapping(protection) && protection['allow'], `the allow list of ${name}`),
      ...listed(kind === 'ban-enforcer' && allow, `the allow list of ${name}`),
      ...listed(
        floating.map((text) => String(text).split('/')[0]),
        `a floating address of ${name}`,
      ),
    ];
  };
  return [
    ...members.flatMap(({ name, address }) =>
      listed([parseAddress(address, 0).host], `the address of ${name}`),
    ),
    ...services.flatMap(ofService),
    ...listed(['127.0.0.0/8', '::1'], "the hosts' own loopback addresses"),
  ];
}

/** The cluster's own addresses, its proxies and its allow lists. */
export class ProtectedNetworks {
  readonly all: readonly ProtectedNetwork[];
  readonly #addresses = new Map<string, ProtectedNetwork>();
  readonly #ranges: ProtectedNetwork[] = [];

  constructor(context: BanContext) {
    this.all = listOf(context);
    for (const one of this.all) {
      if (one.network.first === one.network.last) this.#addresses.set(one.network.text, one);
      else this.#ranges.push(one);
    }
  }

  /** Quick for single addresses, of which programs ban thousands. */
  overlapping(network: Network): ProtectedNetwork | undefined {
    const candidates = network.first === network.last ? this.#ranges : this.all;
    return this.#addresses.get(network.text) ?? candidates.find((one) => overlaps(one.network, network));
  }
}
