/** A peer's view of one node. */
export interface MemberSnapshot {
  /** Serf shows suspected nodes as alive, and dead ones as `failed`. */
  readonly state: 'alive' | 'suspect' | 'dead' | 'left' | 'leaving' | 'none';
  readonly address: string;
  readonly tags: Readonly<Record<string, string>>;
  /** Serf doesn't show it. */
  readonly incarnation?: number | undefined;
}

/** Every node that a peer knows, including itself, by name. */
export type View = ReadonlyMap<string, MemberSnapshot>;

/** A peer's verdict about a node: it doesn't answer (`suspect`), or it is lost (`dead`). */
export interface Accusation {
  readonly accused: string;
  readonly verdict: 'suspect' | 'dead';
}

/** Name and address of a peer. */
export type Kind = 'shoal' | 'memberlist' | 'serf';

/** A node of a mixed cluster. It is its own process, of Shoal or the original implementations. */
export interface Peer {
  readonly kind: Kind;
  readonly name: string;
  /** Its address for the others, `host:port`. */
  readonly address: string;
  /** All verdicts from this peer's own probes since its start. */
  readonly accusations: readonly Accusation[];
  /** Throws if joining fails. */
  join(address: string): Promise<void>;
  view(): Promise<View>;
  setTags(tags: Readonly<Record<string, string>>): Promise<void>;
  /** Leaves and ends. */
  leave(): Promise<void>;
  /** Kills the process. */
  kill(): Promise<void>;
  /** Warnings and errors in its log that aren't caused by another node's crash or departure. */
  complaints(): string[];
}
