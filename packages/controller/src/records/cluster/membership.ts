import { type GossipKeyState, gossipKeyFingerprint, type MemberView } from '@shoal/common';
import type { GossipStats } from '@shoal/gossip';

/** The part of the gossip that the controller uses. */
export interface Membership {
  /** The listen address, host:port. */
  readonly address: string;
  /** All known members, including this controller. */
  members(): readonly MemberView[];
  /** A member; undefined if unknown. */
  member(name: string): MemberView | undefined;
  /** Addresses of members through which others can join, host:port, without this controller. */
  peers(): readonly string[];
  /** Statistics of the gossip; undefined if there are none. */
  stats(): GossipStats | undefined;
  /** The keys of this controller's member; null: not encrypted. */
  keyState(): GossipKeyState | null;
  /** Replaces its keys, 32 bytes each, the primary one first. */
  useKeys(keys: readonly Buffer[]): void;
  /** Called when a member changes. Listeners must not throw. */
  onChange(listener: (member: MemberView) => void): void;
  /** Leaves gracefully and closes the sockets. */
  stop(): Promise<void>;
}

/** A membership without a network, for tests. */
export class FixedMembership implements Membership {
  readonly address: string;
  readonly #members = new Map<string, MemberView>();
  readonly #listeners: ((member: MemberView) => void)[] = [];
  #keys: readonly string[] = [];

  constructor(address = '127.0.0.1:0') {
    this.address = address;
  }

  members(): readonly MemberView[] {
    return [...this.#members.values()];
  }

  member(name: string): MemberView | undefined {
    return this.#members.get(name);
  }

  peers(): readonly string[] {
    return [];
  }

  stats(): undefined {
    return undefined;
  }

  keyState(): GossipKeyState | null {
    const [primary] = this.#keys;
    return primary === undefined ? null : { primary, held: this.#keys };
  }

  useKeys(keys: readonly Buffer[]): void {
    this.#keys = keys.map(gossipKeyFingerprint);
  }

  onChange(listener: (member: MemberView) => void): void {
    this.#listeners.push(listener);
  }

  /** Sets the state of a member. */
  set(member: MemberView): void {
    this.#members.set(member.name, member);
    for (const listener of this.#listeners) listener(member);
  }

  async stop(): Promise<void> {}
}
