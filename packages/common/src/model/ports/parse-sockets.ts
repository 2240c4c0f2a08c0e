import { endianness } from 'node:os';
import { plainAddress } from './listening-port.js';

/** A socket that accepts connections or packets. */
export interface ListeningSocket {
  readonly protocol: 'tcp' | 'udp';
  /** As `plainAddress` returns it. `::` may include IPv4, which /proc doesn't show. */
  readonly address: string;
  readonly port: number;
  /** Identifies the socket in `/proc/PID/fd`. */
  readonly inode: string;
  /** Numeric id of the user who opened it. */
  readonly uid: number;
}

/**
 * States in /proc/net (include/net/tcp_states.h): TCP_LISTEN, and TCP_CLOSE for a UDP socket without a peer.
 */
export const listeningState = { tcp: '0A', udp: '07' } as const;

/**
 * Listening sockets in the text of `/proc/net/tcp`, `tcp6`, `udp` or `udp6` (proc(5)). `order`: byte order of
 * the host.
 */
export function parseSockets(
  text: string,
  protocol: 'tcp' | 'udp',
  order: 'LE' | 'BE' = endianness(),
): readonly ListeningSocket[] {
  return text.split('\n').flatMap((line) => {
    const [, local = '', , state, , , , uid, , inode = ''] = line.trim().split(/\s+/);
    const [, hex = '', port = ''] = /^([0-9A-F]{8}|[0-9A-F]{32}):([0-9A-F]{4})$/.exec(local) ?? [];
    if (hex === '' || state !== listeningState[protocol]) return [];
    const address = plainAddress(addressOf(hex, order));
    return [{ protocol, address, port: Number.parseInt(port, 16), inode, uid: Number(uid) }];
  });
}

/** The kernel prints an address as 32-bit words in the host's byte order. */
function addressOf(hex: string, order: 'LE' | 'BE'): string {
  const bytes = Buffer.from(hex, 'hex');
  if (order === 'LE') bytes.swap32();
  if (bytes.length === 4) return [...bytes].join('.');
  return (bytes.toString('hex').match(/.{4}/g) ?? []).join(':');
}
