import { readNetwork } from '@shoal/common';

/** The first packet of a connection to this host. */
export interface Packet {
  readonly family: 4 | 6;
  readonly protocol: 'tcp' | 'udp' | 'vrrp';
  readonly port: number;
  /** Undefined: any other host. */
  readonly source: string | undefined;
  /** Undefined: any except loopback. */
  readonly device: string | undefined;
}

/** Undefined: it may or may not match. */
export type Match = boolean | undefined;

/** A rule that decides something. A verdict that isn't understood counts as `accept`. */
export interface Rule {
  readonly conditions: readonly ((packet: Packet) => Match)[];
  readonly verdict: 'accept' | 'drop' | 'return' | 'jump' | 'goto';
  /** The chain of a `jump` or `goto`. */
  readonly target?: string | undefined;
}

/** A chain on the kernel's input hook. A packet must pass all of them. */
export interface InputChain {
  readonly tool: 'nftables' | 'iptables';
  readonly family: 'ip' | 'ip6' | 'inet';
  readonly table: string;
  readonly name: string;
  readonly dropsByDefault: boolean;
  /** All chains of its table. */
  readonly chains: ReadonlyMap<string, readonly Rule[]>;
}

/** How a packet is dropped. */
export interface Drop {
  /** The chains that it enters, in order. */
  readonly path: readonly string[];
  /** The chain whose rule drops it. Undefined: the default policy does. */
  readonly chain: string | undefined;
}

const protocolNumbers = { tcp: 6, udp: 17, vrrp: 112 } as const;

export const not = (match: Match): Match => (match === undefined ? undefined : !match);

export const anyOf = (matches: readonly Match[]): Match =>
  matches.includes(true) || (matches.includes(undefined) ? undefined : false);

export const isProtocol = (value: unknown, { protocol }: Packet): boolean =>
  value === protocol || Number(value) === protocolNumbers[protocol];

/** `pattern` can end with a wildcard. */
export function isDevice(pattern: string, { device }: Packet): Match {
  if (device === undefined) return pattern === 'lo' ? false : undefined;
  return /[*+]$/.test(pattern) ? device.startsWith(pattern.slice(0, -1)) : device === pattern;
}

/** An unknown address is neither a loopback nor a multicast address. */
export function isInNetwork(text: string, address: string | undefined): Match {
  if (address === undefined) return /^(127\.|22[4-9]\.|23\d\.|ff..:|::1\b)/.test(text) ? false : undefined;
  const [network, host] = [readNetwork(text), readNetwork(address)];
  if (network === undefined || host === undefined) return undefined;
  return network.family === host.family && network.first <= host.first && host.last <= network.last;
}

/** Undefined unless the packet is dropped whichever way the uncertain conditions turn out. */
export function dropOf(input: InputChain, packet: Packet): Drop | undefined {
  if (input.family === (packet.family === 4 ? 'ip6' : 'ip')) return undefined;
  const path: string[] = [];
  const known = new Map<string, boolean>();
  let chain: string | undefined;
  let mayAccept = false;

  const mayReturn = (name: string, isCertain: boolean): boolean => {
    const key = `${isCertain} ${name}`;
    if (!known.has(key)) known.set(key, walk(name, isCertain));
    return known.get(key) === true;
  };
  const walk = (name: string, isCertain: boolean): boolean => {
    if (isCertain) path.push(name);
    let returns = false;
    for (const { conditions, verdict, target = '' } of input.chains.get(name) ?? []) {
      if (conditions.some((condition) => condition(packet) === false)) continue;
      const matches = conditions.every((condition) => condition(packet));
      const comesBack = (verdict === 'jump' || verdict === 'goto') && mayReturn(target, isCertain && matches);
      if (verdict === 'jump' && comesBack) continue;
      returns ||= comesBack || verdict === 'return';
      mayAccept ||= verdict === 'accept';
      if (verdict === 'drop' && isCertain && matches) chain ??= name;
      if (matches) return returns;
    }
    return true;
  };

  const mayPass = mayReturn(input.name, true) && !input.dropsByDefault;
  return mayPass || mayAccept ? undefined : { path, chain };
}
