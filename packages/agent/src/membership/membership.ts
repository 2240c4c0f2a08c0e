import {
  allServicesTag,
  type BanGossip,
  type ErrorReason,
  exchangeGossipKeys,
  formatAddress,
  type GossipKeyState,
  gossipKeyState,
  type Logger,
  type MemberView,
  memberView,
  messageOf,
  parseAddress,
  ShoalError,
} from '@shoal/common';
import { Gossip, GossipError, type GossipOptions, type GossipStats, type Member } from '@shoal/gossip';
import type { Pools } from '../trust/lease/lease-states.js';
import { ClaimListener } from './claim-listener.js';
import { enrolledMembers, stillEnrolled } from './enrolled.js';
import { type KnownMembers, loadKnownMembers, saveKnownMembers } from './known-members.js';
import { NodeListKeeper } from './node-list-keeper.js';
import { type BackendPorts, OfflineBackends } from './offline-backends.js';
import { isRejoining, offlineNodes, type PoolQuestion, poolNodes } from './pool.js';
import { ServiceNames } from './service-names.js';
import { type Farewell, type NodeFacts, nodeTags } from './tags.js';

/** What membership needs. */
export interface MembershipOptions {
  readonly node: string;
  readonly formerNode?: string | undefined;
  readonly dataDir: string;
  readonly listen: string;
  readonly advertise?: string;
  readonly logger: Logger;
  facts(): NodeFacts;
  /** The nodes that templates see changed, or their tags. */
  changed(): void;
  /** A controller joined the gossip or returned. */
  controllerSeen(): void;
  /** Shares the gossip. Default: nothing does. */
  readonly bans?: BanGossip;
  /** Tuning of the gossip; for tests. */
  readonly gossip?: Pick<GossipOptions, 'profile' | 'overrides'>;
  /** Wait between two attempts to find the cluster while this node is alone, milliseconds. Default 5000. */
  readonly rejoinMs?: number;
}

/** Longest time to announce that this node leaves, milliseconds. */
const leaveMs = 3000;
/** Longest time to spread this node's last tags before it leaves, milliseconds. */
const reasonMs = 2000;
/** Changes within this time are saved together, milliseconds. */
const saveAfterMs = 2000;

/**
 * This node as a member of the gossip. It finds the cluster through the controller's seeds and the peers of
 * earlier runs, publishes facts about itself, and knows which nodes are alive. Outside the gossip, and after
 * a restart until it finds the cluster, the last known nodes count as alive. Otherwise a load balancer would
 * lose its pool whenever its own agent restarts.
 */
export class Membership {
  readonly claims: ClaimListener;
  readonly nodeList: NodeListKeeper;
  readonly #options: MembershipOptions;
  #known: KnownMembers = { peers: [], incarnation: 0, members: [] };
  #gossip: Gossip | undefined;
  #name: string;
  #formerName: string | undefined;
  /** Published before this node leaves. */
  #farewell: Farewell | undefined;
  #advertise: string | undefined;
  /** The gossip still announces the previous address. */
  #isMoving = false;
  #seeds: readonly string[] = [];
  /** Types of the member events that the pool hasn't been checked for yet. */
  readonly #changes = new Set<string>();
  /** Another member was alive since this node joined. */
  #hasMet = false;
  /** The nodes at the last call of `changed`, as JSON. */
  #lastNodes = '';
  /** The published tags, as JSON. */
  #tags = '';
  #pools: Pools = 'live';
  /** The nodes when the pools were frozen. */
  #frozen: readonly MemberView[] | undefined;
  readonly #offline = new OfflineBackends({ changed: () => this.#poolChanged() });
  readonly #serviceNames = new ServiceNames(() => this.#poolChanged());
  #rejoin: NodeJS.Timeout | undefined;
  #save: NodeJS.Timeout | undefined;
  #saving: Promise<void> = Promise.resolve();

  constructor(options: MembershipOptions) {
    this.#options = options;
    this.#name = options.node;
    this.#formerName = options.formerNode;
    this.#advertise = options.advertise;
    this.claims = new ClaimListener(options.listen, options.logger);
    this.nodeList = new NodeListKeeper(options.dataDir, options.logger, () => {
      if (this.#gossip !== undefined) this.#watchOffline();
      // Templates also get remembered pools, which can change although the present nodes don't.
      this.#lastNodes = '';
      this.#poolChanged();
    });
  }

  /** Loads the members of an earlier run. Until then, and before `start`, only this node is a member. */
  async load(): Promise<void> {
    this.#known = await loadKnownMembers(this.#options.dataDir);
    this.#serviceNames.restore(this.#known.members);
  }

  /**
   * Opens the sockets, then looks for the cluster until it is found. Throws `failed_precondition` if it can't
   * listen on the address.
   */
  async start(seeds: readonly string[], keys: readonly Uint8Array[]): Promise<void> {
    if (this.#gossip !== undefined) return;
    this.#seeds = seeds;
    this.#farewell = undefined;
    const tags = this.#ownTags();
    const { bans } = this.#options;
    this.claims.portIsFree(false);
    try {
      this.#gossip = await Gossip.start({
        name: this.#name,
        bind: parseAddress(this.#options.listen),
        ...(this.#advertise === undefined ? {} : { advertise: parseAddress(this.#advertise) }),
        tags,
        keys,
        incarnation: this.#known.incarnation,
        logger: this.#options.logger,
        otherProtocol: (socket, first) => this.claims.serve(socket, first),
        ...(bans && { localState: bans.localState }),
        ...this.#options.gossip,
      });
    } catch (thrown) {
      throw startError(thrown);
    }
    bans?.use(this.#gossip);
    this.#serviceNames.use(this.#gossip);
    this.#isMoving = false;
    this.#tags = JSON.stringify(tags);
    this.#gossip.on('change', ({ type, member }) => this.#memberChanged(type, member));
    void this.#findCluster();
  }

  /**
   * Leaves the gossip gracefully, so that other nodes don't report a failure. The last known members stay.
   * `publishFacts`: first spreads this node's facts, which contain the reason. `silently`: doesn't announce
   * it, because another host uses this node's name. `start` joins again.
   */
  async leave(options: { publishFacts?: boolean; silently?: boolean } = {}): Promise<void> {
    const gossip = this.#gossip;
    if (gossip === undefined) return;
    clearTimeout(this.#rejoin);
    if (options.publishFacts === true || (this.#farewell !== undefined && options.silently !== true)) {
      this.factsChanged();
      await gossip.tagsTold({ timeoutMs: reasonMs });
    }
    await this.#saveNow();
    this.#offline.watch([]);
    this.#options.bans?.use(undefined);
    this.#serviceNames.use(undefined);
    this.#gossip = undefined;
    this.#hasMet = false;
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
    clearTimeout(this.#rejoin);
    if (this.#save !== undefined) await this.#saveNow();
    this.#options.bans?.use(undefined);
    this.#serviceNames.use(undefined);
    await this.#gossip?.stop();
    this.#gossip = undefined;
    await this.#offline.stop();
    await this.#saving;
  }

  /** Address at which other nodes reach this one, host:port. */
  get address(): string {
    const self = this.#gossip?.self;
    if (self !== undefined && !this.#isMoving) return formatAddress({ host: self.address, port: self.port });
    return this.#advertise ?? this.#options.listen;
  }

  /** Gossip addresses of other members, also from earlier runs. */
  get knownPeers(): readonly string[] {
    return this.#known.peers;
  }

  /** Announces another host:port from the next `start` on. */
  announceAt(address: string): void {
    this.#advertise = address;
    this.#isMoving = true;
  }

  /** Uses another name from the next `start` on. */
  rename(name: string): void {
    this.#formerName = this.#name;
    this.#name = name;
    this.leaveWith({ next: name });
  }

  /** Sets the reason that other nodes see when this one next leaves. */
  leaveWith(farewell: Farewell): void {
    this.#farewell = farewell;
  }

  /** The ports that load balancers on this node use. */
  get backendPorts(): BackendPorts {
    return this.#offline.ports;
  }

  /** All members in the gossip's view. Empty outside the gossip. */
  members(): readonly MemberView[] {
    return (this.#gossip?.members() ?? []).map(memberView);
  }

  /** The nodes that templates see, including this one, sorted by name. */
  nodes(): readonly MemberView[] {
    return poolNodes(this.#poolQuestion());
  }

  /** Whether this node has started and hasn't found any of the members yet that it knew before. */
  get isRejoining(): boolean {
    return isRejoining(this.#poolQuestion());
  }

  /** Sets which nodes `nodes` returns besides those that are alive. */
  usePools(pools: Pools): void {
    // Nodes that were frozen earlier may be from before the members were loaded.
    this.#frozen = undefined;
    this.#frozen = pools === 'frozen' ? this.nodes() : undefined;
    this.#pools = pools;
    this.#notifyIfChanged();
  }

  /** The ports that load balancers on this node use now. */
  useBackendPorts(ports: BackendPorts): void {
    this.#offline.usePorts(ports);
    this.#poolChanged();
  }

  stats(): GossipStats | undefined {
    return this.#gossip?.stats();
  }

  /** More addresses to join the gossip at, from the controller. */
  addSeeds(seeds: readonly string[]): void {
    this.#seeds = [...new Set([...seeds, ...this.#seeds])].slice(0, 16);
    if (!this.#hasMet) void this.#findCluster();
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
    if (this.keyState()?.primary !== before && this.#isAlone()) void this.#findCluster();
  }

  /** Publishes this node's facts if they changed. */
  factsChanged(): void {
    if (this.#gossip === undefined) return;
    const tags = this.#ownTags(this.#farewell);
    const text = JSON.stringify(tags);
    if (text === this.#tags) return;
    this.#tags = text;
    this.#gossip.setTags(tags);
    this.#notifyIfChanged();
  }

  #ownTags(farewell?: Farewell): MemberView['tags'] {
    const facts = this.#options.facts();
    const tags = nodeTags({ ...facts, farewell });
    if (allServicesTag in tags) this.#serviceNames.add(facts.services.map(({ name }) => name));
    return tags;
  }

  #poolQuestion(): PoolQuestion {
    const list = this.nodeList.nodes;
    const members = this.#gossip?.members().map((member) => this.#serviceNames.complete(memberView(member)));
    return {
      self: this.#serviceNames.complete(this.#self()),
      members: members && enrolledMembers(members, list),
      hasMet: this.#hasMet,
      known: stillEnrolled(this.#known.members, list),
      formerName: this.#formerName,
      serves: (member) => this.#offline.serves(member),
      pools: this.#pools,
      frozen: this.#frozen && stillEnrolled(this.#frozen, list),
    };
  }

  #self(): MemberView {
    const self = this.#gossip?.self;
    if (self !== undefined) return memberView(self);
    return {
      name: this.#name,
      address: this.#advertise ?? this.#options.listen,
      state: 'alive',
      tags: this.#ownTags(),
      incarnation: this.#known.incarnation,
      since: 0,
    };
  }

  #memberChanged(type: string, member: Member): void {
    if (!member.self && member.state === 'alive') {
      this.#hasMet = true;
      const isController = member.tags['role'] === 'controller';
      if (isController && type !== 'update') this.#options.controllerSeen();
    }
    // A join reports all members at once, and each look at the pool goes through all of them: look once.
    if (this.#changes.size === 0) queueMicrotask(() => this.#membersChanged());
    this.#changes.add(type);
  }

  #membersChanged(): void {
    const hasFailure = this.#changes.has('suspect') || this.#changes.has('fail');
    this.#changes.clear();
    try {
      if (hasFailure) this.#watchOffline();
      this.#poolChanged();
    } catch (error) {
      this.#options.logger.error({ err: error }, 'handling changed members failed');
    }
  }

  /** Also checks suspected members, so that the answer is known when one is declared dead. */
  #watchOffline(): void {
    const question = this.#poolQuestion();
    const suspected = question.members?.filter(({ state }) => state === 'suspect') ?? [];
    this.#offline.watch([...suspected, ...offlineNodes(question)]);
  }

  #poolChanged(): void {
    this.#saveSoon();
    this.#notifyIfChanged();
  }

  #notifyIfChanged(): void {
    const shown = JSON.stringify(this.nodes().map(({ name, address, tags }) => [name, address, tags]));
    if (shown === this.#lastNodes) return;
    this.#lastNodes = shown;
    this.#options.changed();
  }

  async #findCluster(): Promise<void> {
    clearTimeout(this.#rejoin);
    const own = this.address;
    const places = [...new Set([...this.#seeds, ...this.#known.peers])].filter((place) => place !== own);
    const gossip = this.#gossip;
    if (gossip === undefined) return;
    if (places.length > 0) {
      await gossip.join(places).catch((error: unknown) => {
        const reason = messageOf(error);
        this.#options.logger.debug({ reason }, 'no member of the cluster answers');
      });
    }
    if (gossip !== this.#gossip || !this.#isAlone()) return;
    const waitMs = (this.#options.rejoinMs ?? 5000) * (0.75 + Math.random() / 2);
    this.#rejoin = setTimeout(() => void this.#findCluster(), waitMs);
    this.#rejoin.unref();
  }

  #isAlone(): boolean {
    const members = this.#gossip?.members() ?? [];
    return !members.some((member) => !member.self && member.state === 'alive');
  }

  #saveSoon(): void {
    if (this.#save !== undefined) return;
    this.#save = setTimeout(() => void this.#saveNow(), saveAfterMs);
    this.#save.unref();
  }

  async #saveNow(): Promise<void> {
    clearTimeout(this.#save);
    this.#save = undefined;
    const gossip = this.#gossip;
    if (gossip === undefined || !this.#hasMet) return;
    this.#watchOffline();
    const peers = gossip.peers();
    this.#known = {
      peers: peers.length > 0 ? peers : this.#known.peers,
      incarnation: gossip.self.incarnation,
      members: this.nodes(),
    };
    const known = this.#known;
    // Save one after the other. If two overlapped, the older one could finish last.
    this.#saving = this.#saving.then(() => this.#write(known));
    await this.#saving;
  }

  async #write(known: KnownMembers): Promise<void> {
    await saveKnownMembers(this.#options.dataDir, known).catch((error: unknown) => {
      this.#options.logger.warn({ reason: ShoalError.from(error).message }, 'saving the members failed');
    });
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
