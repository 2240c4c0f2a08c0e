import { formatAddress, isWildcard, parseAddress } from '@shoal/common';
import type { Roster } from '../../base/roster/roster.js';
import { addressesOf } from '../../fleet/takeover/own-place.js';

/** Where the `shoal` command reaches the gRPC server, host:port. */
export class CommandAddresses {
  readonly #advertised: readonly string[];
  readonly #roster: Roster | undefined;
  #bound: string;

  constructor(grpc: { readonly listen: string; readonly advertise: readonly string[] }, roster?: Roster) {
    this.#roster = roster;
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

  /** The addresses of each other controller, as a field of credentials. Empty if there is none. */
  get others(): { otherControllers?: (readonly string[])[] } {
    const others = this.#roster?.members().filter(({ name }) => name !== this.#roster?.self.name) ?? [];
    return others.length === 0 ? {} : { otherControllers: others.map(({ grpc }) => grpc) };
  }

  /** From anywhere: the advertised addresses, then the host's own. The local one is last, for SSH tunnels. */
  get all(): string[] {
    return [...new Set([...addressesOf(this.#bound, this.#advertised), this.local])];
  }
}
