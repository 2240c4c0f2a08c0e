import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { formatAddress, parseAddress, ShoalError } from '@shoal/common';
import { closeServer } from './close-server.js';

/** Limits for clients, which aren't authenticated. Each request that a load balancer holds takes a connection. */
const mostConnections = { metrics: 4096, health: 1024 } as const;
const requestTimeoutMs = 10_000;

/** An HTTP port of the agent, named after its section in agent.yaml. */
export class HttpListener {
  readonly #section: 'metrics' | 'health';
  readonly #listen: string;
  readonly #answer: RequestListener;
  #server: Server | undefined;

  /** `listen`: host:port, or `off`. */
  constructor(section: 'metrics' | 'health', listen: string, answer: RequestListener) {
    this.#section = section;
    this.#listen = listen;
    this.#answer = answer;
  }

  /** Its address as host:port, with the actual port; undefined if it isn't listening. */
  get address(): string | undefined {
    const address = this.#server?.address();
    if (typeof address !== 'object' || address === null) return undefined;
    return formatAddress({ host: address.address, port: address.port });
  }

  /** Listens. Throws `failed_precondition` if the address is in use. */
  async start(): Promise<void> {
    if (this.#listen === 'off') return;
    const server = createServer(
      {
        // Health checks of load balancers often have no Host header.
        requireHostHeader: false,
        headersTimeout: requestTimeoutMs,
        requestTimeout: requestTimeoutMs,
      },
      this.#answer,
    );
    server.maxConnections = mostConnections[this.#section];
    await once(server.listen(parseAddress(this.#listen)), 'listening').catch(
      (cause: NodeJS.ErrnoException) => {
        throw this.#unavailable(cause);
      },
    );
    // A connection that can't be accepted, for lack of file descriptors, must not end the agent.
    server.on('error', () => {});
    this.#server = server;
  }

  async stop(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    if (server !== undefined) await closeServer(server);
  }

  #unavailable(cause: NodeJS.ErrnoException): ShoalError {
    const section = this.#section;
    const reason = cause.code === 'EADDRINUSE' ? 'the address is already in use' : cause.message;
    return new ShoalError(
      section === 'health' ? 'agent-health-address-unavailable' : 'agent-metrics-address-unavailable',
      `can't serve ${section} on ${this.#listen}: ${reason}`,
      { hint: `set ${section}.listen to another address, or to off`, cause },
    );
  }
}
