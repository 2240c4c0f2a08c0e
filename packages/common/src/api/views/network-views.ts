import type { Notice } from '../../base/errors/notice.js';
import type { Integer } from '../../base/numbers.js';

/** A node's part in the network. */
export interface NetworkNodeView {
  readonly name: string;
  readonly site: string;
  /** What other nodes use. Empty: it has never connected. */
  readonly address: string;
  /** Its address in a private network, if that is another one. Otherwise empty. */
  readonly privateAddress: string;
  readonly connected: boolean;
  /** What it last reported: `off`, `trial`, `moved` or `on`. */
  readonly phase: string;
  /** `kernel` or `wireguard-go`. Empty without a tunnel, and while it is offline. */
  readonly implementation: string;
  /** How many other nodes answer its probes through the tunnel. */
  readonly reached: Integer;
}

/** How the services on different nodes reach each other. */
export interface NetworkView {
  /** What the spec asks for, or its default: `wireguard`, `external` or `none`. */
  readonly encryption: string;
  /** `off`; `trial`: tunnels are tried; `moved`: they carry the traffic; `on`: plain text is refused. */
  readonly phase: string;
  /** All nodes have confirmed the last phase of turning it on or off. */
  readonly isSettled: boolean;
  /** All nodes refuse plain text from each other. */
  readonly isEncrypted: boolean;
  /** What keeps the next phase from starting, or a tunnel from working. */
  readonly obstacles: readonly string[];
  /** Plain traffic. */
  readonly exposure: readonly Notice[];
  readonly nodes: readonly NetworkNodeView[];
}
