import type { Drop, InputChain, Packet } from './rules.js';

/** What a firewall should let in. */
export interface Opening extends Pick<Packet, 'family' | 'protocol'> {
  /** At most 15, the limit of iptables and ufw. */
  readonly ports: readonly number[];
  /** An address or a network. Undefined: any. */
  readonly source: string | undefined;
}

/** The program with which the host's operator manages a chain. */
export interface Frontend {
  readonly name: string;
  /** How to keep the commands' effect after a reboot. Absent: they do that. */
  readonly toKeep?: string;
  commands(opening: Opening, drop: Drop): string[];
}

const quoted = (word: string): string =>
  /^[\w./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

function iptablesRule({ protocol, ports, source }: Opening): string {
  const what = protocol === 'vrrp' ? '112' : `${protocol} -m multiport --dports ${ports}`;
  return `${source ? `-s ${source} ` : ''}-p ${what} -j ACCEPT`;
}

function ufwCommands(opening: Opening, { chain }: Drop): string[] {
  const { family, protocol, ports, source } = opening;
  const six = family === 6 ? '6' : '';
  // Not every version of ufw knows VRRP, and its own rules come after those of before.rules.
  if (protocol === 'vrrp' || chain?.endsWith('-before-input')) {
    const line = `-A ufw${six}-before-input ${iptablesRule(opening)}`;
    return [`sed -i '/^# End required lines/a ${line}' /etc/ufw/before${six}.rules && ufw reload`];
  }
  const rule = source
    ? `allow proto ${protocol} from ${source} to any port ${ports}`
    : `allow ${ports}/${protocol}`;
  // The first overrides a wider "deny", and the second replaces an equal one.
  return chain?.endsWith('-user-input') ? [`ufw prepend ${rule}`, `ufw ${rule}`] : [`ufw ${rule}`];
}

function firewalldCommands({ family, protocol, ports, source }: Opening, { path, chain }: Drop): string[] {
  const [zone] = path.flatMap(
    (name) => /^(?:filter_)?IN_(?!policy_|allow-host-ipv6)(.+)/.exec(name)?.[1] ?? [],
  );
  const priority = /_(deny|pre)$/.test(chain ?? '') ? ' priority=-32768' : '';
  const from = source ? ` family=ipv${family} source address=${source}` : '';
  const options = ports.map((port) => {
    const what = protocol === 'vrrp' ? 'protocol value=112' : `port port=${port} protocol=${protocol}`;
    return priority || from
      ? `--add-rich-rule='rule${priority}${from} ${what} accept'`
      : `--add-port=${port}/${protocol}`;
  });
  const words = [...(zone ? [`--zone=${quoted(zone)}`] : []), ...options].join(' ');
  // A reload would drop other programs' rules, such as podman's.
  return [`firewall-cmd ${words}`, `firewall-cmd --permanent ${words}`];
}

function nftCommand(input: InputChain, { family, protocol, ports, source }: Opening): string {
  const from = source ? `${family === 6 ? 'ip6' : 'ip'} saddr ${source} ` : '';
  const what = protocol === 'vrrp' ? 'meta l4proto 112' : `${protocol} dport '{ ${ports.join(', ')} }'`;
  return `nft insert rule ${input.family} ${quoted(input.table)} ${quoted(input.name)} ${from}${what} accept`;
}

/** Who is responsible for a dropped packet. A ufw that was disabled leaves empty chains. */
export function frontendOf(input: InputChain, { path, chain }: Drop): Frontend {
  const isUfw = chain ? /^ufw6?-/.test(chain) : path.some((name) => /^ufw6?-user-input$/.test(name));
  if (isUfw) return { name: 'ufw', commands: ufwCommands };
  if (input.table === 'firewalld' || path.includes('INPUT_direct'))
    return { name: 'firewalld', commands: firewalldCommands };
  if (input.tool === 'nftables')
    return {
      name: 'nftables',
      toKeep: 'add the rules to nftables.conf',
      commands: (opening) => [nftCommand(input, opening)],
    };
  const name = input.family === 'ip6' ? 'ip6tables' : 'iptables';
  return {
    name,
    toKeep: 'save the rules',
    commands: (opening) => [`${name} -I INPUT ${iptablesRule(opening)}`],
  };
}
