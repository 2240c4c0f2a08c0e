import { overlaps, readNetwork } from '../../base/network.js';

/** `networks | within_networks: others` keeps the addresses and networks that one of the others contains whole. */
export function withinNetworksFilter(networks: readonly string[], others: readonly string[]): string[] {
  const outer = others.flatMap((text) => readNetwork(text) ?? []);
  return networks.filter((text) => {
    const inner = readNetwork(text);
    return inner !== undefined && outer.some((one) => one.prefix <= inner.prefix && overlaps(one, inner));
  });
}
