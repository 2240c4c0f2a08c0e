import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { Server as TlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { type Address, formatAddress } from '@shoal/common';
import { listenFailure } from '../../records/cluster/listen-failure.js';

/** Certificate chain and key of the HTTP server. */
export interface HttpTls {
  readonly certificatePem: string;
  readonly keyPem: string;
}

/** The open HTTP port. */
export interface HttpListener {
  /** With the actual port. */
  readonly address: Address;
  /** Uses a renewed certificate for new connections. */
  renewTls(tls: HttpTls): void;
  /** Ends all connections. */
  close(): void;
}

/** Idle connections last longer than those of common balancers (60 s), so that the balancer closes them. */
const timeouts = { keepAliveTimeout: 72_000, requestTimeout: 30_000 } as const;

const contextOf = ({ certificatePem: cert, keyPem: key }: HttpTls) => ({ cert, key });

/**
 * Listens on an address (port 0: any free one). `localhost` means both IPv4 and IPv6. Without `tls`: plain HTTP.
 * @throws ShoalError `failed_precondition` if it can't listen there
 */
export async function listenHttp(
  address: Address,
  tls: HttpTls | undefined,
  handle: RequestListener,
): Promise<HttpListener> {
  const servers: Server[] = [];
  const bind = async ({ host, port }: Address): Promise<number> => {
    const server =
      tls === undefined
        ? createServer(timeouts, handle)
        : new TlsServer({ ...timeouts, ...contextOf(tls) }, handle);
    await once(server.listen(port, host), 'listening');
    servers.push(server);
    return (server.address() as AddressInfo).port;
  };
  const port = await bind(address).catch((thrown: unknown) => {
    throw listenFailure('http.listen', formatAddress(address), thrown) ?? thrown;
  });
  if (address.host === 'localhost') {
    const all = await lookup(address.host, { all: true });
    await Promise.allSettled(all.map(({ address: host }) => bind({ host, port })));
  }
  return {
    address: { host: address.host, port },
    renewTls(renewed) {
      for (const server of servers)
        if (server instanceof TlsServer) server.setSecureContext(contextOf(renewed));
    },
    close() {
      for (const server of servers) server.close().closeAllConnections();
    },
  };
}
