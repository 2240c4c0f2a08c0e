import { parseIptables } from './iptables.js';
import { parseNftables, type Ruleset } from './nftables.js';
import type { InputChain } from './rules.js';

/** An address of a network device, with its prefix length: `10.0.0.4/24`. */
export interface DeviceAddress {
  readonly device: string;
  readonly network: string;
}

/** What filters the connections to a host. Whatever couldn't be read is missing. */
export interface Firewall {
  readonly inputs: readonly InputChain[];
  readonly addresses: readonly DeviceAddress[];
}

/** Prints the kernel's rules, and changes nothing. It needs root. `--terse` omits named sets, which can be huge. */
export const firewallScript: string = String.raw`
export PATH="$PATH:/usr/sbin:/sbin"
ip -oneline address show scope global
for program in iptables-save ip6tables-save; do
  printf '\f'
  $program | sed -n '/^\*filter/,/^COMMIT/p'
done
printf '\f'
nft --json --terse list ruleset
exit 0
`;

function nftablesInputs(json: string): InputChain[] {
  try {
    return parseNftables(JSON.parse(json) as Ruleset);
  } catch {
    // nft is missing, or its output is incomplete.
    return [];
  }
}

/** Reads the output of `firewallScript`. */
export function parseFirewall(output: string): Firewall {
  const [devices = '', v4 = '', v6 = '', json] = output.split('\f');
  if (json === undefined) return { inputs: [], addresses: [] };
  const iptables = [...parseIptables(v4, 'ip'), ...parseIptables(v6, 'ip6')];
  // nft also lists the tables of iptables, but not all of their conditions.
  const nftables = nftablesInputs(json).filter(
    ({ family, table, name }) =>
      !iptables.some((one) => one.family === family && one.table === table && one.name === name),
  );
  const addresses = [...devices.matchAll(/^\d+: (\S+) +inet6? (\S+)/gm)].map(
    ([, device = '', network = '']) => ({ device, network }),
  );
  return { inputs: [...iptables, ...nftables], addresses };
}
