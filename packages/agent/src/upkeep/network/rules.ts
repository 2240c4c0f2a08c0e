import { sha256, tunnelProbePort } from '@shoal/common';
import { tunnelInterface } from '../../membership/own-address.js';
import { isMoved, type NetworkSetup } from './setup.js';

// Decision 0127 explains these rules.

/** The routing table with a route to each peer. */
export const routingTable = 9894;
/** The priorities of the routing rules. */
export const priorities = [9890, 9891, 9892, 9893, 9894, 9895] as const;
export const filterTable = 'shoal_network';

/** The bit that marks connections to this host's announced address. */
const ownMark = '0x08000000';
/**
 * The bits that mark how an IPv6 packet from a peer has arrived. A reverse path filter, such as firewalld's, looks up
 * the way back without ports, but with the mark.
 */
const [plainMark, tunnelMark] = ['0x02000000', '0x04000000'];
const tunnel = `"${tunnelInterface}"`;

/** Lines for `ip -batch` that choose the packets for the tunnel. */
export function routingRules(setup: NetworkSetup): string[] {
  if (setup.phase === 'off') return [];
  const [probes, exempt, own, foreign, forwarded, end] = priorities;
  const [use, skip] = [`lookup ${routingTable}`, `goto ${end}`];
  // Small systems have no names for protocols: 17 is UDP.
  const probing = [
    `${probes} ipproto 17 dport ${tunnelProbePort} ${use}`,
    ...(setup.family === 6 ? [`${probes} fwmark ${tunnelMark}/${tunnelMark} ${use}`] : []),
  ];
  const moving = [
    `${end} nop`,
    ...setup.outside.flatMap((port) => [
      `${exempt} dport ${port} ${skip}`,
      `${exempt} sport ${port} ${skip}`,
    ]),
    ...(setup.family === 6 ? [`${exempt} fwmark ${plainMark}/${plainMark} ${skip}`] : []),
    // VRRP belongs to the local network.
    `${exempt} ipproto 112 ${skip}`,
    `${own} from ${setup.listenHost} ${use}`,
    // A new connection has no source yet. With IPv6, it then matches no rule that names one.
    ...(setup.family === 4 ? [`${own} from 0.0.0.0/32 ${use}`] : []),
    // Peers would drop what comes from another address of this host, such as a floating one.
    ...(setup.family === 4 ? ['0.0.0.0/0'] : ['::/1', '8000::/1']).map(
      (any) => `${foreign} iif lo from ${any} ${skip}`,
    ),
    `${forwarded} ${use}`,
  ];
  // systemd-networkd deletes all rules that it doesn't know, except the kernel's.
  return [...probing, ...(isMoved(setup) ? moving : [])].map(
    (rule) => `rule add protocol kernel priority ${rule}`,
  );
}

type Chains = Readonly<Record<string, readonly string[]>>;

/** A router doesn't see what is in the tunnel, so this does its work there. It also spares the way to the own router. */
function translation({ family, host, listenHost, shortcuts }: NetworkSetup): Chains {
  if (host === listenHost) return {};
  const ip = family === 4 ? 'ip' : 'ip6';
  // Unlike `dnat`, this leaves room for that of a container's published port.
  const toOwn = [
    'th dport @outside accept',
    `${ip} daddr ${host} meta mark set mark | ${ownMark} ${ip} daddr set ${listenHost}`,
  ];
  const remember = [`meta mark & ${ownMark} != 0 ct mark set ct mark | ${ownMark}`];
  const fromOwn = [`ct direction reply ct mark & ${ownMark} != 0 ${ip} saddr set ${host}`];
  const pairs = shortcuts.map(([announced, near]) => `${announced} : ${near}`).join(', ');
  const toNeighbor = [
    'th dport @outside accept',
    // A trial's probes must take the tunnel.
    `udp dport ${tunnelProbePort} accept`,
    `dnat ${ip} to ${ip} daddr map { ${pairs} }`,
  ];
  return {
    'filter prerouting -340': [
      `iifname ${tunnel} ${ip} daddr ${host} ${ip} daddr set ${listenHost} accept`,
      ...toOwn,
    ],
    'route output -340': toOwn,
    'filter prerouting -140': remember,
    'filter output -140': remember,
    'filter input 200': fromOwn,
    'filter postrouting 300': [
      ...fromOwn,
      `oifname ${tunnel} ${ip} saddr ${listenHost} ${ip} saddr set ${host}`,
    ],
    ...(pairs && { 'nat prerouting -90': toNeighbor, 'nat output -90': toNeighbor }),
  };
}

/** The marks only last while filters look at the packet, so that they route nothing. */
function arrivalMarks({ family, phase }: NetworkSetup): Chains {
  if (phase === 'off' || family === 4) return {};
  return {
    'filter prerouting -360': [
      `ip6 saddr @peers iifname ${tunnel} meta mark set mark | ${tunnelMark}`,
      `ip6 saddr @peers iifname != ${tunnel} meta mark set mark | ${plainMark}`,
    ],
    'filter prerouting 300': [
      `ip6 saddr @peers meta mark set mark & ${~(Number(plainMark) | Number(tunnelMark)) >>> 0}`,
    ],
  };
}

/** Holds even if the routes are gone. */
function refusal({ family, phase, host, listenHost }: NetworkSetup): Chains {
  if (phase === 'off') return {};
  const ip = family === 4 ? 'ip' : 'ip6';
  const exemptions = [
    'meta l4proto 112 accept',
    family === 4 ? 'ip frag-off & 0x1fff != 0 accept' : 'frag frag-off != 0 accept',
    ...(family === 6 ? ['icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept'] : []),
    'meta l4proto { tcp, udp } th dport @outside accept',
  ];
  const arriving = [
    `iifname ${tunnel} accept`,
    `${ip} daddr ${listenHost} udp dport ${tunnelProbePort} drop`,
  ];
  if (phase !== 'on') return { 'filter prerouting -350': arriving };
  // Connections that began on a shortcut keep it, so they must end.
  const isShortcut = `ct direction original ct status dnat ct original ${ip} daddr @peers`;
  const ending = [
    `${isShortcut} tcp flags & rst != 0 accept`,
    `${isShortcut} meta l4proto tcp reject with tcp reset`,
    `${isShortcut} drop`,
  ];
  return {
    'filter prerouting -350': [
      ...arriving,
      `${ip} saddr != @peers accept`,
      ...exemptions,
      'tcp sport @outside tcp flags & (syn | ack) != syn accept',
      `${ip} saddr @peers ${ip} daddr ${listenHost} counter drop`,
    ],
    'filter postrouting 290': [
      `oifname ${tunnel} accept`,
      `${ip} daddr != @peers accept`,
      ...exemptions,
      'meta l4proto { tcp, udp } th sport @outside accept',
      `${ip} saddr ${listenHost} counter drop`,
    ],
    ...(host !== listenHost && { 'filter output 0': ending, 'filter forward -10': ending }),
  };
}

/** A file for `nft -f`, and a word by which the loaded table can be recognized. */
export function filterRules(setup: NetworkSetup): { readonly text: string; readonly digest: string } {
  const set = (name: string, type: string, elements: readonly unknown[]): string =>
    `  set ${name} {\n    type ${type}\n${elements.length > 0 ? `    elements = { ${elements.join(', ')} }\n` : ''}  }\n`;
  const all = { ...refusal(setup), ...translation(setup), ...arrivalMarks(setup) };
  const chains = Object.entries(all).map(([place, rules], index) => {
    const [type, hook, priority] = place.split(' ');
    const lines = [`type ${type} hook ${hook} priority ${priority}; policy accept;`, ...rules];
    return `  chain ${hook}${index} {\n${lines.map((line) => `    ${line}\n`).join('')}  }\n`;
  });
  const hosts = setup.peers.map(({ host }) => host);
  const body =
    set('peers', `ipv${setup.family}_addr`, hosts) +
    set('outside', 'inet_service', setup.outside) +
    chains.join('');
  const digest = `rules_${sha256(body).slice(0, 16)}`;
  const table = `table inet ${filterTable}`;
  // Replaces the table in one transaction, whether it exists or not.
  const text = `# Written by Shoal. Changes are overwritten.\n${table}\ndelete ${table}\n${table} {\n${body}  chain ${digest} {\n  }\n}\n`;
  return { text, digest };
}
