import { open } from 'node:fs/promises';
import { type ListeningSocket, listeningState, parseSockets } from '@shoal/common';

/** All listening sockets in the agent's network namespace. Hosts without IPv6 lack two of the files. */
export async function listeningSockets(): Promise<readonly ListeningSocket[]> {
  const files = [
    ['tcp', 'tcp'],
    ['tcp6', 'tcp'],
    ['udp', 'udp'],
    ['udp6', 'udp'],
  ] as const;
  const found = await Promise.all(
    files.map(async ([file, protocol]) =>
      parseSockets(await readListening(`/proc/net/${file}`, protocol), protocol),
    ),
  );
  return found.flat();
}

const pieceBytes = 64 * 1024;

/**
 * The kernel lists listening TCP sockets first, so the possibly hundred thousand connections of a busy load
 * balancer aren't read.
 */
async function readListening(path: string, protocol: 'tcp' | 'udp'): Promise<string> {
  const file = await open(path).catch(() => undefined);
  if (file === undefined) return '';
  try {
    let text = '';
    for (;;) {
      const { bytesRead, buffer } = await file.read(Buffer.alloc(pieceBytes), 0, pieceBytes, null);
      text += buffer.toString('latin1', 0, bytesRead);
      if (bytesRead === 0 || (protocol === 'tcp' && hasOthers(text))) return text;
    }
  } finally {
    await file.close();
  }
}

/** Whether the last complete line is a socket that isn't listening. */
function hasOthers(text: string): boolean {
  const state = text.split('\n').at(-2)?.trim().split(/\s+/)[3];
  return state !== undefined && /^[0-9A-F]{2}$/.test(state) && state !== listeningState.tcp;
}
