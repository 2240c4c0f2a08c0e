/** The gossip keys of one member, by fingerprint. No response contains a key itself. */
export interface GossipKeyState {
  /** The key that it encrypts with. */
  readonly primary: string;
  /** All keys that it can decrypt with, including `primary`. */
  readonly held: readonly string[];
}
