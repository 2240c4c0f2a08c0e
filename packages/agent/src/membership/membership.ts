import {
  allServicesTag,
  type BanGossip,
  type ErrorReason,
  exchangeGossipKeys,
  formatAddress,
  type GossipKeyState,
  gossipKeyState,
  type MemberView,
  memberView,
  parseAddress,
  portEntries,
  ShoalError,
  withIPv6,
} from '@shoal/common';
import { Gossip, GossipError, type GossipOptions, type GossipStats } from '@shoal/gossip';
import { ClaimListener } from './claim-listener.js';
import { ClusterSearch, isAlone } from './cluster-search.js';
import { PoolKeeper, type PoolOptions } from './pool-keeper.js';
import { underOriginalNames } from './renamed-tags.js';
import { type LeaveTags, type NodeFacts, nodeTags, portsDigestTag } from './tags.js';

/** What membership needs. */
export interface MembershipOptions extends PoolOptions {
  readonly node: string;
  readonly formerNode?: string | undefined;
  readonly listen: string;
  readonly advertise?: string;
  facts(): NodeFacts;
  /** A controller joined the gossip or returned. */
  controllerSeen(): void;
  /** Shares the gossip. Default: nothing does. */
  readonly bans?: BanGossip;
  /** Exchanges messages with other members. */
  readonly limits?: Pick<BanGossip, 'use'>;
  /** Tuning of the gossip; for tests. */
  readonly gossip?: Pick<GossipOptions, 'profile' | 'overrides'>;
  /** Wait between two attempts to find the cluster while this node is alone, milliseconds. Default 5000. */
  readonly rejoinMs?: number;
}

/** Longest time to announce that this node leaves, milliseconds. */
const leaveMs = 3000;
/** Longest time to spread this node's last tags before it leaves, milliseconds. */
const reasonMs = 2000;

/**
 * This node as a member of the gossip. It finds the cluster through the controller's seeds and the peers of
 * earlier runs, and publishes facts about itself. `pool` follows which nodes are alive.
 */
export class Membership {
  readonly claims: ClaimListener;
  readonly pool: PoolKeeper;
  readonly #search: ClusterSearch;
  readonly #options: MembershipOptions;
  #gossip: Gossip | undefined;
  #name: string;
  /** Published before this node leaves. */
  #leaveTags: LeaveTags | undefined;
  #advertise: string | undefined;
  /** The gossip still announces the previous address. */
  #isMoving = false;
  #seeds: readonly string[] = [];
  /** The published tags, as JSON. */
  #tags = '';

  constructor(options: MembershipOptions) {
    this.#options = options;
    this.#name = options.node;
    this.#advertise = options.advertise;
    this.claims = new ClaimListener(options.listen, options.logger);
    this.pool = new PoolKeeper(options, () => this.#self());
    this.pool.formerName = options.formerNode;
    const { logger, rejoinMs = 5000 } = options;
    this.#search = new ClusterSearch(
      () => this.#gossip,
      () => this.#places(),
      logger,
      rejoinMs,
    );
  }

  /**
   * Opens the sockets, then looks for the cluster until it is found. Throws `failed_precondition` if it can't
   * listen on the address.
   */
  async start(seeds: readonly string[], keys: readonly Uint8Array[]): Promise<void> {
    if (this.#gossip !== undefined) return;
    this.#seeds = seeds;
    this.#leaveTags = undefined;
    const tags = this.#ownTags();
    const { bans } = this.#options;
    this.claims.portIsFree(false);
    try {
      this.#gossip = await Gossip.start({
        name: this.#name,
        // The host may have got its IPv6 address after the start, or reach the controller only by that.
        bind: parseAddress(withIPv6(this.#options.listen, this.#advertise?.startsWith('[') ?? false)),
        ...(this.#advertise === undefined ? {} : { advertise: parseAddress(this.#advertise) }),
        tags,
        keys,
        incarnation: this.pool.known.incarnation,
        logger: this.#options.logger,
        otherProtocol: (socket, first) => this.claims.serve(socket, first),
        ...(bans && { localState: bans.localState }),
        ...this.#options.gossip,
      });
    } catch (thrown) {
      throw startError(thrown);
    }
    this.#lend(this.#gossip);
    this.pool.use(this.#gossip);
    this.#isMoving = false;
    this.#tags = JSON.stringify(tags);
    this.#gossip.on('change', ({ type, member: { self, state, tags } }) => {
      const isController = !self && state === 'alive' && tags['role'] === 'controller';
      if (isController && type !== 'update') this.#options.controllerSeen();
    });
    void this.#search.start();
  }

  /**
   * Leaves the gossip gracefully, so that other nodes don't report a failure. The last known members stay.
   * `publishFacts`: first spreads this node's facts, which contain the reason. `silently`: doesn't announce
   * it, because another host uses this node's name. `start` joins again.
   */
  async leave(options: { publishFacts?: boolean; silently?: boolean } = {}): Promise<void> {
    const gossip = this.#gossip;
    if (gossip === undefined) return;
    this.#search.stop();
    if (options.publishFacts === true || (this.#leaveTags !== undefined && options.silently !== true)) {
      this.factsChanged();
      await gossip.tagsTold({ timeoutMs: reasonMs });
    }
    await this.pool.saveNow();
    this.pool.use(undefined);
    this.#lend(undefined);
    this.#gossip = undefined;
    if (options.silently !== true) {
      await gossip.leave({ timeoutMs: leaveMs }).catch((error: unknown) => {
        this.#options.logger.warn({ err: error }, 'leaving the gossip failed');
      });
    }
    await gossip.stop();
    this.claims.portIsFree(true);
  }

  /** Stops without leaving, like a crash, but finishes saving. */
  async stop(): Promise<void> {
    this.#search.stop();
    this.#lend(undefined);
    await this.#gossip?.stop();
    await this.pool.stop();
    this.#gossip = undefined;
  }

  /** Address at which other nodes reach this one, host:port. */
  get address(): string {
    const self = this.#gossip?.self;
    if (self !== undefined && !this.#isMoving) return formatAddress({ host: self.address, port: self.port });
    return this.#advertise ?? this.#options.listen;
  }

  /** Announces another host:port from the next `start` on. */
  announceAt(address: string): void {
    this.#advertise = address;
    this.#isMoving = true;
  }

  /** Uses another name from the next `start` on. */
  rename(name: string): void {
    this.pool.formerName = this.#name;
    this.#name = name;
    this.leaveWith({ next: name });
  }

  /** Sets the reason that other nodes see when this one next leaves. */
  leaveWith(leaveTags: LeaveTags): void {
    this.#leaveTags = leaveTags;
  }

  /** All members in the gossip's view. Empty outside the gossip. */
  members(): readonly MemberView[] {
    return (this.#gossip?.members() ?? []).map(memberView);
  }

  stats(): GossipStats | undefined {
    return this.#gossip?.stats();
  }

  /** More addresses to join the gossip at, from the controller. */
  addSeeds(seeds: readonly string[]): void {
    this.#seeds = [...new Set([...seeds, ...this.#seeds])].slice(0, 16);
    if (!this.pool.hasMet) void this.#search.start();
  }

  /** The keys in use; null outside the gossip, or if it isn't encrypted. */
  keyState(): GossipKeyState | null {
    return this.#gossip === undefined ? null : gossipKeyState(this.#gossip.keyring);
  }

  /**
   * Uses exactly these keys from the next packet on, the primary first. Has no effect outside the gossip. A
   * node that was offline while the keys changed couldn't join with its old ones, so it tries again.
   */
  useKeys(keys: readonly Uint8Array[]): void {
    if (this.#gossip === undefined) return;
    const before = this.keyState()?.primary;
    exchangeGossipKeys(this.#gossip.keyring, keys);
    if (this.keyState()?.primary !== before && isAlone(this.#gossip)) void this.#search.start();
  }

  /** Publishes this node's facts if they changed. A node that has left the gossip still uses them in its own pools. */
  factsChanged(): void {
    // A node that is alone only needs them for a load balancer of its own.
    const isAlone = this.#gossip === undefined && this.pool.known.members.length === 0;
    if (isAlone && this.#options.facts().holdAnswers === undefined) return;
    const tags = this.#ownTags(this.#leaveTags);
    const text = JSON.stringify(tags);
    if (text === this.#tags) return;
    this.#tags = text;
    this.#gossip?.setTags(tags);
    this.pool.notifyIfChanged();
  }

  #lend(gossip: Gossip | undefined): void {
    for (const user of [this.#options.bans, this.#options.limits]) user?.use(gossip);
  }

  #ownTags(leaveTags?: LeaveTags): MemberView['tags'] {
    const facts = underOriginalNames(this.#options.facts(), this.#options.originalNames?.() ?? new Map());
    const tags = nodeTags({ ...facts, leaveTags });
    if (allServicesTag in tags) this.pool.serviceNames.add(facts.services.map(({ name }) => name));
    if (portsDigestTag in tags) this.pool.serviceNames.add(portEntries(facts.ports ?? new Map()));
    return tags;
  }

  #places(): readonly string[] {
    return [...new Set([...this.#seeds, ...this.pool.known.peers])].filter((place) => place !== this.address);
  }

  #self(): MemberView {
    const self = this.#gossip?.self;
    if (self !== undefined) return memberView(self);
    return {
      name: this.#name,
      address: this.#advertise ?? this.#options.listen,
      state: 'alive',
      tags: this.#ownTags(),
      incarnation: this.pool.known.incarnation,
      since: 0,
    };
  }
}

const causes: Readonly<Partial<Record<string, ErrorReason>>> = {
  ADDRESS_IN_USE: 'gossip-address-in-use',
  ADDRESS_UNAVAILABLE: 'gossip-address-unavailable',
};

function startError(thrown: unknown): ShoalError {
  if (thrown instanceof GossipError) {
    const bound = thrown.code !== 'ADDRESS_IN_USE' && thrown.code !== 'ADDRESS_UNAVAILABLE';
    const message = bound ? thrown.message : `gossip.listen: ${thrown.message}`;
    return new ShoalError(causes[thrown.code] ?? 'gossip-not-started', message, {
      hint: thrown.hint,
      cause: thrown,
    });
  }
  return ShoalError.from(thrown);
}
