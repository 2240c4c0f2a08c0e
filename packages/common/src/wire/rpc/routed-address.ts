import { createSocket } from 'node:dgram';
import { isIP } from 'node:net';
import { parseAddress } from './address.js';

/**
 * The source address of packets to a host or host:port; undefined if there is no route, or the name is
 * unknown. Nothing is sent to find out.
 */
export async function routedAddress(destination: string): Promise<string | undefined> {
  const { host, port } = parseAddress(destination, 9898);
  return await new Promise((resolve) => {
    const socket = createSocket(isIP(host) === 6 ? 'udp6' : 'udp4');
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
