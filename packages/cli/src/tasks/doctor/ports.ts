import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer, isIPv6 } from 'node:net';
import { messageOf, parseAddress, reachedLocally } from '@shoal/common';
import { type Check, ok, problem, skipped } from './check.js';

/** Time limit of each question over the network, ms. */
export const timeoutMs = 8000;

/** Resolves with the code of the error, or undefined without one. */
function failureOf(attempt: Promise<unknown>): Promise<string | undefined> {
  return attempt.then(
    () => undefined,
    (thrown: NodeJS.ErrnoException) => thrown.code ?? messageOf(thrown),
  );
}

/** Whether host:port accepts a TCP connection. Nothing is sent. */
export async function accepts(address: string): Promise<boolean> {
  const socket = connect(reachedLocally(parseAddress(address)));
  const failure = await failureOf(once(socket, 'connect', { signal: AbortSignal.timeout(timeoutMs) }));
  socket.destroy();
  return failure === undefined;
}

async function listenFailure(address: string, protocol: 'TCP' | 'UDP'): Promise<string | undefined> {
  const { host, port } = parseAddress(address);
  const socket =
    protocol === 'TCP'
      ? createServer((connection) => connection.destroy()).listen({ host, port })
      : createSocket(isIPv6(host) ? 'udp6' : 'udp4').bind(port, host);
  const failure = await failureOf(once(socket, 'listening'));
  socket.close();
  return failure;
}

/**
 * Checks a listen address. If its process listens, it must accept connections. Otherwise it must be free.
 * `key`: the setting, such as `gossip.listen`.
 */
export async function checkPort(key: string, address: string, listens: boolean): Promise<Check> {
  const what = `${key} ${address}`;
  if (address === 'off' || parseAddress(address).port === 0)
    return skipped('port', `${what} has no fixed port`);
  if (listens) {
    if (await accepts(address)) return ok('port', `${what} accepts connections`);
    return problem(
      'port',
      `${what} accepts no connections`,
      `Check this host's firewall. If ${key} was changed, restart the process`,
    );
  }
  for (const protocol of key === 'gossip.listen' ? (['TCP', 'UDP'] as const) : (['TCP'] as const)) {
    const failure = await listenFailure(address, protocol);
    if (failure === 'EADDRINUSE') {
      const remedy = `Change ${key}, or stop that program. Find it: ss -tulpn sport = :${parseAddress(address).port}`;
      return problem('port', `${what} (${protocol}) is already in use`, remedy);
    }
    if (failure !== undefined)
      return problem(
        'address',
        `${what} can't be used: ${failure}`,
        `Set ${key} to an address of this host. List them: ip address`,
      );
  }
  return ok('port', `${what} is free`);
}
