import { createServer, type Server, type Socket } from 'node:net';
import { type ClaimAnswer, type Logger, parseAddress, serveClaims } from '@shoal/common';

const maxConnections = 32;
/** Time for a connection's first bytes, milliseconds. */
const silentMs = 3000;

/**
 * Receives controller claims on the gossip's TCP port. Outside the gossip it listens there itself: a node whose
 * lease ended during a long outage must still learn where the new controller is.
 */
export class ClaimListener {
  readonly #listen: string;
  readonly #logger: Logger;
  #answer: ClaimAnswer | undefined;
  #server: Server | undefined;
  #isPortFree = true;

  /** `listen`: gossip.listen */
  constructor(listen: string, logger: Logger) {
    this.#listen = listen;
    this.#logger = logger;
  }

  /** Starts to answer; undefined stops it. */
  answerWith(answer: ClaimAnswer | undefined): void {
    this.#answer = answer;
    this.#update();
  }

  /** Call this before the gossip opens the port, and after it has closed it. */
  portIsFree(isFree: boolean): void {
    this.#isPortFree = isFree;
    this.#update();
  }

  /** Serves a connection if it is an exchange of claims. Returns whether it is. */
  serve(socket: Socket, first: Uint8Array): boolean {
    return serveClaims(socket, first, async (request) => await this.#answer?.(request));
  }

  #update(): void {
    if (this.#isPortFree && this.#answer !== undefined) this.#server ??= this.#open();
    else {
      this.#server?.close();
      this.#server = undefined;
    }
  }

  #open(): Server {
    const server = createServer((socket) => {
      socket.on('error', () => socket.destroy());
      socket.setTimeout(silentMs, () => socket.destroy());
      socket.once('data', (first: Buffer) => this.serve(socket, first) || socket.destroy());
    });
    server.maxConnections = maxConnections;
    server.on('error', ({ message }) => {
      this.#logger.warn({ reason: message }, 'a controller on a new address cannot notify this node');
    });
    return server.listen(parseAddress(this.#listen));
  }
}
