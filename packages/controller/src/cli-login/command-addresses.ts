import { formatAddress, isWildcard, parseAddress } from '@shoal/common';
import { addressesOf } from '../takeover/own-place.js';

/** Where the `shoal` command reaches the gRPC server, host:port. */
export class CommandAddresses {
  readonly #advertised: readonly string[];
  #bound: string;

  constructor(grpc: { readonly listen: string; readonly advertise: readonly string[] }) {
    this.#advertised = grpc.advertise;
    this.#bound = grpc.listen;
  }

  /** Sets the address with the actual port, once the server listens. */
  listening(bound: string): void {
    this.#bound = bound;
  }

  /** From the controller's own host. */
  get local(): string {
    const { host, port } = parseAddress(this.#bound);
    return formatAddress({ host: isWildcard(host) ? '127.0.0.1' : host, port });
  }

  /** From anywhere: the advertised addresses, then the host's own. The local one is last, for SSH tunnels. */
  get all(): string[] {
    return [...new Set([...addressesOf(this.#bound, this.#advertised), this.local])];
  }
}
