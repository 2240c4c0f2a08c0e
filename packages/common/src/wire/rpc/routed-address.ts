import { createSocket } from 'node:dgram';
import { isIP } from 'node:net';
import { parseAddress } from './address.js';

/**
 * The source address of packets to a host or host:port; undefined if there is no route, or the name is
 * unknown. For a name, IPv4 comes first. Nothing is sent to find out.
 */
export async function routedAddress(destination: string): Promise<string | undefined> {
  const { host, port } = parseAddress(destination, 9898);
  const ipv4 = isIP(host) === 6 ? undefined : await sourceOf('udp4', host, port);
  return ipv4 ?? (isIP(host) === 4 ? undefined : await sourceOf('udp6', host, port));
}

function sourceOf(type: 'udp4' | 'udp6', host: string, port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = createSocket(type);
    const done = (address: string | undefined) => {
      socket.removeAllListeners();
      socket.on('error', () => undefined);
      socket.close();
      resolve(address);
    };
    socket.once('error', () => done(undefined));
    socket.once('connect', () => done(socket.address().address));
    socket.connect(port, host);
  });
}
