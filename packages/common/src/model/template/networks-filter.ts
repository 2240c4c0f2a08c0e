import { BlockList, isIP, isIPv6 } from 'node:net';

/** `networks | within_networks: others` keeps the addresses and networks that one of the others contains whole. */
export function withinNetworksFilter(networks: readonly string[], others: readonly string[]): string[] {
  const outer = others
    .map(parsed)
    .filter(({ address }) => isIP(address) !== 0)
    .map(({ address, bits, family }) => {
      const list = new BlockList();
      list.addSubnet(address, bits, family);
      return { list, bits, family };
    });
  return networks.filter((network) => {
    const { address, bits, family } = parsed(network);
    return outer.some((one) => one.family === family && one.bits <= bits && one.list.check(address, family));
  });
}

function parsed(network: string): { address: string; bits: number; family: 'ipv4' | 'ipv6' } {
  const [address = '', bits] = network.split('/');
  const family = isIPv6(address) ? 'ipv6' : 'ipv4';
  return { address, family, bits: Number(bits ?? (family === 'ipv6' ? 128 : 32)) };
}
