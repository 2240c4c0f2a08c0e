import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';

/** Node's channel for accepted connections (nodejs.org/api/diagnostics_channel.html). */
const channel = 'net.server.socket';

/**
 * Collects the connections of a port, because grpc-js doesn't expose them. Its forced shutdown waits for
 * peers, which may be unreachable.
 */
export class AcceptedSockets {
  readonly #port: number;
  readonly #sockets = new Set<Socket>();

  constructor(port: number) {
    this.#port = port;
    subscribe(channel, this.#accepted);
  }

  /** Closes all connections immediately and stops collecting. */
  destroy(): void {
    unsubscribe(channel, this.#accepted);
    for (const socket of this.#sockets) socket.destroy();
  }

  readonly #accepted = (message: unknown): void => {
    const { socket } = message as { readonly socket: Socket };
    if (socket.localPort !== this.#port) return;
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
  };
}
