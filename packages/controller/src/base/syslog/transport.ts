import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { connect, isIP, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import type { Address } from '@shoal/common';
import { type SyslogSettings, syslogTarget } from '../config/syslog-settings.js';
import { readTlsFiles } from '../config/tls-files.js';

/** How long a server gets to refuse what was sent. */
const refusalMs = 200;
const silenceMs = 15_000;

async function sendDatagrams(
  { host, port }: Address,
  messages: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const { address, family } = await lookup(host);
  const socket = createSocket(family === 6 ? 'udp6' : 'udp4');
  const errors: Error[] = [];
  socket.on('error', (error) => errors.push(error));
  try {
    // Only a connected socket is told that the port is closed.
    socket.connect(port, address);
    await once(socket, 'connect', { signal });
    for (const message of messages) {
      socket.send(message, (error) => error !== null && errors.push(error));
      // UDP has no flow control, and a burst would overflow the server's buffer.
      await delay(2, undefined, { signal });
      if (errors.length > 0) break;
    }
    await delay(refusalMs, undefined, { signal });
    if (errors.length > 0) throw errors[0];
  } finally {
    socket.close();
  }
}

/**
 * Syslog has no acknowledgments. But a server that closes its side after we closed ours has read everything, so
 * each batch has its own connection.
 */
async function sendStream(
  socket: Socket,
  ready: string,
  messages: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  socket.setTimeout(silenceMs, () => socket.destroy(new Error(`No answer for ${silenceMs / 1000} seconds`)));
  socket.on('error', () => undefined).resume();
  try {
    await once(socket, ready, { signal });
    socket.write(messages.map((message) => `${Buffer.byteLength(message)} ${message}`).join(''));
    const ended = once(socket, 'end', { signal });
    if (await Promise.race([ended, delay(refusalMs, false)]))
      throw new Error('The server closed the connection');
    socket.end();
    await ended;
  } finally {
    socket.destroy();
  }
}

/** Sends messages, and rejects if they may not have arrived. Certificates are read each time. */
export async function sendToSyslog(
  settings: SyslogSettings,
  messages: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const { protocol, ...address } = syslogTarget(settings);
  if (protocol === 'udp') return sendDatagrams(address, messages, signal);
  if (protocol === 'tcp') return sendStream(connect(address), 'connect', messages, signal);
  const tls = await readTlsFiles(settings);
  const name = isIP(address.host) === 0 ? { servername: address.host } : {};
  return sendStream(connectTls({ ...address, ...name, ...tls }), 'secureConnect', messages, signal);
}
