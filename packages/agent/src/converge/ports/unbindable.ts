import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { isIP, isIPv6 } from 'node:net';
import { addressesOverlap, type ListeningPort } from '@shoal/common';
import type { RenderedService } from '../model/rendered.js';
import type { ConvergeState } from '../model/state.js';
import { listeningSockets } from './listening-sockets.js';

/** The first port of a service whose address this host can't bind. `services`: all of the node. */
export async function unbindablePort(
  service: RenderedService,
  services: readonly RenderedService[],
  state: ConvergeState,
): Promise<ListeningPort | undefined> {
  for (const port of service.ports ?? []) {
    if (await canBind(port.address)) continue;
    if (services.some((other) => bringsFloatingAddress(other, service))) return undefined;
    // What runs is the better evidence: the program may bind another address than its blueprint states.
    if (!state.services.some(({ name }) => name === service.name) || !(await isOpen(port))) return port;
  }
  return undefined;
}

/** The kernel also allows addresses that no interface lists: with ip_nonlocal_bind, or by a local route. */
async function canBind(address: string): Promise<boolean> {
  if (isIP(address) === 0) return true;
  const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
  try {
    socket.bind({ address, exclusive: true });
    await once(socket, 'listening');
    return true;
  } catch (thrown) {
    return (thrown as NodeJS.ErrnoException).code !== 'EADDRNOTAVAIL';
  } finally {
    socket.close();
  }
}

/** Whether `other` moves addresses for the service, or has a step that allows binding an absent address. */
function bringsFloatingAddress(other: RenderedService, { name }: RenderedService): boolean {
  return other.drain?.guards === name || /ip_nonlocal_bind|FreeBind/.test(JSON.stringify(other.steps));
}

async function isOpen({ protocol, port, address }: ListeningPort): Promise<boolean> {
  return (await listeningSockets()).some(
    (socket) =>
      socket.protocol === protocol &&
      socket.port === port &&
      (socket.address === '::' || addressesOverlap(socket.address, address)),
  );
}
