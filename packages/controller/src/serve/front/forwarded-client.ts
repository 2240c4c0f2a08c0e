import type { Metadata } from '@grpc/grpc-js';

const key = 'shoal-client-bin';

/** What only the controller that has the client's connection knows. */
export interface ForwardedClient {
  /** The other end of the connection: an IP address for HTTP, with the port for gRPC. */
  readonly peer: string;
  /** HTTP: whether the connection uses TLS. */
  readonly isEncrypted?: boolean;
  /** gRPC: the address that the client used. */
  readonly host?: string;
  /** gRPC: the client's verified certificate, DER in base64. */
  readonly certificate?: string | undefined;
}

/** Adds the client to the metadata of a call to the leader. */
export function withClient(metadata: Metadata, client: ForwardedClient): Metadata {
  metadata.set(key, Buffer.from(JSON.stringify(client)));
  return metadata;
}

/** Whether the caller claims to forward for a client. */
export function isForwarded(metadata: Metadata): boolean {
  return metadata.get(key).length > 0;
}

/** The client of a forwarded call. Check first that the caller is a controller. */
export function clientIn(metadata: Metadata): ForwardedClient {
  return JSON.parse(String(metadata.get(key)[0]));
}
