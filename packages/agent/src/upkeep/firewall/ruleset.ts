import { isIPv4, isIPv6 } from 'node:net';
import { groupBy, sha256 } from '@shoal/common';
import type { Addresses, Guard } from './guards.js';
import type { Identity } from './identities.js';

/** The nftables table with the rules. */
export const table = 'inet shoal_firewall';
/** Only on a host with containers on the bridge. */
export const bridgeTable = 'bridge shoal_firewall';

/** The sets in which the rules note visitors, without their suffix 4 or 6. Public ports can fill theirs, so it is separate. */
export const visitorSets = ['clients', 'strangers', 'neighbors'] as const;

/** A table, as `nft -f` reads it. */
export interface Ruleset {
  readonly text: string;
  /** It is the comment of the first rule of the chain `prerouting`. */
  readonly digest: string;
}

const families = [
  { suffix: 4, ip: 'ip', type: 'ipv4_addr', has: isIPv4 },
  { suffix: 6, ip: 'ip6', type: 'ipv6_addr', has: isIPv6 },
] as const;

type Family = (typeof families)[number];
type Chains = Record<string, readonly string[]>;

/** Ports of one service that differ in nothing else. */
type Group = Omit<Guard, 'port' | 'name'> & { readonly ports: string };

const braces = (values: Iterable<string | number>): string => `{ ${[...new Set(values)].join(', ')} }`;
const isOpening = 'tcp flags & (syn | ack) == syn';

/** Matches for one end of a packet. Empty if none of the addresses has this family. */
function among(
  { ip, has }: Family,
  end: 'saddr' | 'daddr' | 'daddr !=',
  addresses: readonly string[],
): string[] {
  const own = addresses.filter((one) => has(one.replace(/\/\d+$/, '')));
  return own.length === 0 ? [] : [`${ip} ${end} ${braces(own)}`];
}

/** Matches for one end of a container's frames. Empty if it isn't on the bridge. */
function frames(end: 'saddr' | 'daddr', { macs = [] }: Identity): string[] {
  return macs.map((mac) =>
    mac.length < 17 ? `ether ${end} & ff:ff:ff:ff:00:00 == ${mac}:00:00` : `ether ${end} ${mac}`,
  );
}

/** Behind NAT, the announced address isn't local. */
function destinations(
  { protocol, ports, addresses }: Group,
  family: Family,
  own: readonly string[],
): string[] {
  const any = [
    `meta nfproto ipv${family.suffix} fib daddr type local`,
    ...(own.length > 1 ? among(family, 'daddr', own) : []),
  ];
  return (addresses === 'any' ? any : among(family, 'daddr', addresses)).map(
    (match) => `${protocol} dport ${ports} ${match}`,
  );
}

/** The rules for other hosts. All that admit come before any that refuse, because two services can share a port number. */
function arriving(groups: readonly Group[], { own, hostsOf, nodes }: Addresses): string[] {
  const rules = groups.flatMap((group) =>
    families.flatMap((family) =>
      destinations(group, family, own).map((to) => {
        const { rule, foreign } = group;
        if (rule === undefined) return { first: [`${to} goto client`], last: [] };
        const from = (addresses: readonly string[], verdict: string): string[] =>
          among(family, 'saddr', addresses).map((match) => `${to} ${match} ${verdict}`);
        const [except] = among(family, 'daddr !=', foreign);
        const linked = from(rule.services.flatMap(hostsOf), except ? `${except} accept` : 'accept');
        const last = [
          ...(rule.tolerates === 'nodes' ? from(nodes(), 'goto record') : []),
          `${to} goto ${rule.tolerates === 'anyone' ? 'record' : 'stranger'}`,
        ];
        // A set can't have networks that overlap.
        return { first: [...linked, ...rule.networks.flatMap((one) => from([one], 'goto client'))], last };
      }),
    ),
  );
  return [...rules.flatMap(({ first }) => first), ...rules.flatMap(({ last }) => last)];
}

/** The rules for the services on this host. The mark says which one it is. */
function leaving(
  groups: readonly Group[],
  identities: readonly Identity[],
  own: readonly string[],
): string[] {
  const rules = groups.flatMap((group) => {
    const { rule, service } = group;
    const admitted = identities.filter(({ services }) =>
      services.some((one) => (rule?.services ?? [service]).includes(one)),
    );
    const marks = admitted.length === 0 ? [] : [`meta mark ${braces(admitted.map(({ mark }) => mark))}`];
    return families
      .flatMap((family) => destinations(group, family, own))
      .map((to) => ({
        first: [
          ...marks.map((match) => `${to} ${match} goto pass`),
          ...(rule ? [] : [`${to} goto neighbor_client`]),
        ],
        last: rule ? [`${to} goto neighbor_${rule.tolerates === 'nobody' ? 'stranger' : 'record'}`] : [],
      }));
  });
  return [...rules.flatMap(({ first }) => first), ...rules.flatMap(({ last }) => last)];
}

/**
 * The chains that note a visitor, and decide. A record skips the first packet, so that half-open scans don't count. It
 * takes all others, so that connections count which were open before the rules came.
 */
function verdicts(prefix: string, note: (set: string) => string[], admit: string): Chains {
  return {
    [`${prefix}client`]: [...note('clients'), admit],
    [`${prefix}record`]: [`${isOpening} ${admit}`, ...note('strangers'), admit],
    [`${prefix}stranger`]: [`tcp flags & (syn | ack) != syn ${admit}`, ...note('strangers'), 'goto refuse'],
  };
}

function chainsOf(guards: readonly Guard[], identities: readonly Identity[], addresses: Addresses): Chains {
  const groups = [...groupBy(guards, ({ port: _, name: __, ...rest }) => JSON.stringify(rest)).values()].map(
    (same): Group => ({ ...(same[0] as Guard), ports: braces(same.map(({ port }) => port)) }),
  );
  const isRecording = ({ rule }: Guard): boolean => rule !== undefined && rule.tolerates !== 'nobody';
  const portsOf = (some: readonly Guard[]): string[] =>
    some.length === 0 ? [] : [braces(some.map(({ port }) => port))];
  // Other packets cost one comparison, and no connection is tracked.
  const select = (chain: string): string[] => [
    `${isOpening} goto ${chain}`,
    ...portsOf(guards.filter(({ protocol, rule }) => protocol === 'udp' && rule)).map(
      (ports) => `udp dport ${ports} goto ${chain}`,
    ),
    ...portsOf(guards.filter(isRecording)).map(
      (ports) => `tcp dport ${ports} tcp flags & (syn | rst) == 0 goto ${chain}`,
    ),
  ];
  const marked = (match: string, { mark }: Identity): string => `${match} meta mark set ${mark} goto service`;
  const bridges = ['"podman*"', '"cni-podman*"'];
  const bridged = identities.flatMap(({ macs, services }) => (macs ? services : []));
  const guardsBridge =
    bridged.length > 0 && !guards.some((one) => bridged.includes(one.service) && isRecording(one));
  const key = 'meta l4proto . th dport';
  return {
    refuse: ['meta mark set 0', 'meta l4proto tcp reject with tcp reset', 'reject'],
    pass: ['meta mark set 0 accept'],
    ...verdicts(
      '',
      (set) => families.map(({ ip, suffix }) => `add @${set}${suffix} { ${ip} saddr . ${key} }`),
      'accept',
    ),
    ...verdicts(
      'neighbor_',
      () => families.map(({ ip, suffix }) => `add @neighbors${suffix} { ${ip} daddr . ${key} . meta mark }`),
      'goto pass',
    ),
    service: [
      ...leaving(groups, identities, addresses.own),
      // A container's own address would lead past its published ports.
      ...(guardsBridge ? bridges.map((name) => `${isOpening} oifname ${name} goto refuse`) : []),
      'goto pass',
    ],
    bridged: identities.flatMap((one) => frames('saddr', one).map((match) => marked(match, one))),
    // The loader fills this one, because only a running unit has a control group.
    containers: [],
    leaving: [
      'jump containers',
      ...identities.flatMap((one) => (one.uid ? marked(`meta skuid ${one.uid}`, one) : [])),
    ],
    arriving: [
      'iif lo accept',
      ...bridges.map((name) => `iifname ${name} goto bridged`),
      ...arriving(
        groups.filter(({ isOwn }) => isOwn),
        addresses,
      ),
    ],
    // Before the tunnel's marks and routes.
    output: ['type filter hook output priority -300; policy accept;', ...select('leaving')],
    // Before destination NAT, so that it covers a container's published ports.
    prerouting: ['type filter hook prerouting priority -145; policy accept;', ...select('arriving')],
  };
}

/**
 * Containers on one bridge reach each other without the host's IP rules. Admitted ones must pass here too, because with
 * `br_netfilter`, a connection to a published port is also bridged.
 */
function bridgeChains(guards: readonly Guard[], containers: readonly Identity[]): Chains {
  const closed = containers.flatMap((to) => {
    const rules = guards.filter(({ service }) => to.services.includes(service)).map(({ rule }) => rule);
    if (!rules.every((rule) => rule?.tolerates === 'nobody')) return [];
    const linked = [...to.services, ...rules.flatMap((rule) => rule?.services ?? [])];
    const admitted = containers.filter(({ services }) => services.some((one) => linked.includes(one)));
    return frames('daddr', to).flatMap((match) => [
      ...admitted.flatMap((from) => frames('saddr', from)).map((from) => `${match} ${from} accept`),
      `${match} drop`,
    ]);
  });
  return {
    closed,
    opening: containers.flatMap((from) => frames('saddr', from)).map((match) => `${match} goto closed`),
    // Before `br_netfilter`, which skips the chains at its own priority, 0.
    forward: ['type filter hook forward priority -200; policy accept;', `${isOpening} goto opening`],
  };
}

function chainsText(chains: Chains): string {
  return Object.entries(chains)
    .map(([name, rules]) => `  chain ${name} {\n${rules.map((rule) => `    ${rule}\n`).join('')}  }\n`)
    .join('');
}

/** nft 0.9.8 crashes if a new table gets its sets after the flush. */
function tableText(name: string, chains: Chains, sets = ''): string {
  return `table ${name} {\n${sets}}\nflush table ${name}\ntable ${name} {\n${chainsText(chains)}}\n`;
}

/** It replaces all rules in one transaction, whether the table exists or not, and keeps what the sets have noted. */
export function rulesetOf(
  guards: readonly Guard[],
  identities: readonly Identity[],
  addresses: Addresses,
): Ruleset {
  const sets = visitorSets.flatMap((set) =>
    families.map(({ suffix, type }) => {
      const key = `${type} . inet_proto . inet_service${set === 'neighbors' ? ' . mark' : ''}`;
      return `  set ${set}${suffix} { type ${key}; size 4096; flags dynamic; }\n`;
    }),
  );
  const containers = identities.filter(({ macs }) => macs);
  const body = [
    tableText(table, chainsOf(guards, identities, addresses), sets.join('')),
    containers.length === 0 ? '' : tableText(bridgeTable, bridgeChains(guards, containers)),
  ].join('');
  const digest = sha256(body).slice(0, 16);
  const stamped = body.replace(`${isOpening} goto arriving`, `$& comment "${digest}"`);
  return { text: `# Written by Shoal. Changes are overwritten.\n${stamped}`, digest };
}
