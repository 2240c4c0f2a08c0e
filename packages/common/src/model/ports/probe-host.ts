import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, isIP, isIPv6 } from 'node:net';
import type { ProbeOutcome, ProbeView } from './probe-view.js';

/** The agent's default gossip port. The check listens there on a new host. */
export const probePort = 9896;
/** The UDP packet that the check's listener answers. */
export const probePacket = 'shoal host check';
/** How long a probe waits for an answer, ms. */
export const probeTimeoutMs = 5000;
/** The result of a probe that couldn't be made. */
export const notProbed: ProbeView = { tcp: 'unknown', udp: 'unknown' };

const resendMs = 500;

/** Reads an outcome that another host reported. */
export function probeOutcome(text: string | undefined): ProbeOutcome {
  return text === 'answered' || text === 'refused' || text === 'silent' ? text : 'unknown';
}

/** Tests whether the check's listener at this IP address can be reached from here. Never rejects. */
export async function probeHost(address: string, timeoutMs: number = probeTimeoutMs): Promise<ProbeView> {
  if (isIP(address) === 0) return notProbed;
  const signal = AbortSignal.timeout(timeoutMs);
  const [tcp, udp] = await Promise.all([
    outcomeOf(probeTcp(address, signal)),
    outcomeOf(probeUdp(address, signal)),
  ]);
  return { tcp, udp };
}

function outcomeOf(attempt: Promise<void>): Promise<ProbeOutcome> {
  return attempt.then(
    () => 'answered',
    ({ code }: NodeJS.ErrnoException) => (code === 'ECONNREFUSED' ? 'refused' : 'silent'),
  );
}

async function probeTcp(host: string, signal: AbortSignal): Promise<void> {
  const socket = connect({ host, port: probePort });
  await once(socket, 'connect', { signal }).finally(() => socket.destroy());
}

async function probeUdp(host: string, signal: AbortSignal): Promise<void> {
  const socket = createSocket(isIPv6(host) ? 'udp6' : 'udp4').on('error', () => undefined);
  const send = () => socket.send(probePacket, probePort, host);
  const resending = setInterval(send, resendMs);
  try {
    send();
    await once(socket, 'message', { signal });
  } finally {
    clearInterval(resending);
    socket.close();
  }
}
