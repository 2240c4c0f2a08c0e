import { type Logger, type MemberView, memberView, SerialQueue, ShoalError } from '@shoal/common';
import type { Gossip } from '@shoal/gossip';
import type { Pools } from '../trust/lease/lease-states.js';
import { enrolledMembers, stillEnrolled } from './enrolled.js';
import { type KnownMembers, loadKnownMembers, saveKnownMembers } from './known-members.js';
import { MemberPoller } from './member-poller.js';
import { NodeListKeeper } from './node-list-keeper.js';
import { type BackendPorts, OfflineBackends } from './offline-backends.js';
import { nodesToPoll, withAnswers } from './polled-members.js';
import { isRejoining, offlineNodes, type PoolInput, type PoolMember, poolNodes } from './pool.js';
import { type OriginalNames, withPresentNames } from './renamed-tags.js';
import { ServiceNames } from './service-names.js';

/** Changes within this time are saved together, milliseconds. */
const saveAfterMs = 2000;

/** What the pool needs. */
export interface PoolOptions {
  readonly dataDir: string;
  readonly logger: Logger;
  /** The nodes that templates see changed, or their tags. */
  changed(): void;
  /** Default: no service was renamed. */
  originalNames?(): OriginalNames;
  /** The controller's list changed. */
  listChanged?(): void;
}

/**
 * Keeps the nodes that templates see up to date, and saves them for the next run. Outside the gossip, and after a
 * restart until this node finds the cluster, the last known nodes count as alive: see `poolNodes`.
 */
export class PoolKeeper {
  readonly nodeList: NodeListKeeper;
  readonly poller: MemberPoller;
  readonly serviceNames: ServiceNames = new ServiceNames(() => this.#poolChanged());
  /** This node's name before its last rename. */
  formerName: string | undefined;
  readonly #options: PoolOptions;
  readonly #self: () => MemberView;
  #gossip: Gossip | undefined;
  #known: KnownMembers = { peers: [], incarnation: 0, members: [] };
  /** Types of the member events that the pool hasn't been checked for yet. */
  readonly #changes = new Set<string>();
  #hasMet = false;
  /** The nodes at the last call of `changed`, as JSON. */
  #lastNodes = '';
  #pools: Pools = 'live';
  /** The nodes when the pools were frozen. */
  #frozen: readonly MemberView[] | undefined;
  readonly #offline = new OfflineBackends({ changed: () => this.#poolChanged() });
  #save: NodeJS.Timeout | undefined;
  readonly #saving = new SerialQueue();

  /** `self` returns this node, also outside the gossip. */
  constructor(options: PoolOptions, self: () => MemberView) {
    this.#options = options;
    this.#self = self;
    this.poller = new MemberPoller(() => {
      this.#watchOffline();
      this.#poolChanged();
    }, options.logger);
    this.nodeList = new NodeListKeeper(options.dataDir, options.logger, () => {
      if (this.#gossip !== undefined) this.#watchOffline();
      // Templates also get remembered pools, which can change although the present nodes don't.
      this.#lastNodes = '';
      this.#poolChanged();
      options.listChanged?.();
    });
  }

  /** Loads the members of an earlier run. Until then, and before `use`, only this node is a member. */
  async load(): Promise<void> {
    this.#known = await loadKnownMembers(this.#options.dataDir);
    this.serviceNames.restore(this.#known.members);
  }

  /** Call this for each new member, before it joins. Undefined: it is about to leave. */
  use(gossip: Gossip | undefined): void {
    this.#gossip = gossip;
    this.serviceNames.use(gossip);
    gossip?.on('change', ({ type, member }) => {
      if (!member.self && member.state === 'alive') this.#hasMet = true;
      // A join reports all members at once, and each look at the pool goes through all of them: look once.
      if (this.#changes.size === 0) queueMicrotask(() => this.#membersChanged());
      this.#changes.add(type);
    });
    if (gossip !== undefined) return;
    this.#offline.watch(this.#silent());
    this.#hasMet = false;
  }

  /** Saves pending changes, and ends all checks. */
  async stop(): Promise<void> {
    this.poller.stop();
    if (this.#save !== undefined) await this.saveNow();
    this.use(undefined);
    await this.#offline.stop();
    await this.#saving.idle();
  }

  /** What was saved last, also by an earlier run. */
  get known(): KnownMembers {
    return this.#known;
  }

  /** Whether another member was alive since this node joined. */
  get hasMet(): boolean {
    return this.#hasMet;
  }

  /** The ports that load balancers on this node use. */
  get backendPorts(): BackendPorts {
    return this.#offline.ports;
  }

  /** This node, also outside the gossip. */
  get self(): MemberView {
    return this.serviceNames.complete(this.#self());
  }

  /** The nodes that templates see, including this one, sorted by name. */
  nodes(): readonly PoolMember[] {
    return poolNodes(this.#poolQuestion());
  }

  /** The nodes whose agents are offline. `nodes` only has those of them whose services still answer. */
  lost(): readonly MemberView[] {
    return offlineNodes(this.#poolQuestion());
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
    this.notifyIfChanged();
  }

  /** The ports that load balancers on this node use now: see `OfflineBackends.usePorts`. */
  useBackendPorts(ports: BackendPorts): void {
    this.#offline.usePorts(ports);
    this.#poolChanged();
  }

  #poolQuestion(): PoolInput {
    const question = withAnswers(
      this.#gossipQuestion(),
      stillEnrolled(this.poller.answers, this.nodeList.nodes),
    );
    const originals = this.#options.originalNames?.();
    if (!originals?.size) return question;
    const named = (member: MemberView): MemberView => withPresentNames(member, originals);
    const { self, members, known, frozen } = question;
    return {
      ...question,
      self: named(self),
      members: members?.map(named),
      known: known.map(named),
      frozen: frozen?.map(named),
    };
  }

  #gossipQuestion(): PoolInput {
    const list = this.nodeList.nodes;
    const members = this.#gossip?.members().map((member) => this.serviceNames.complete(memberView(member)));
    return {
      self: this.self,
      members: members && enrolledMembers(members, list),
      hasMet: this.#hasMet,
      known: stillEnrolled(this.#known.members, list),
      formerName: this.formerName,
      serves: (member) => this.#offline.serves(member),
      pools: this.#pools,
      frozen: this.#frozen && stillEnrolled(this.#frozen, list),
    };
  }

  #silent(): MemberView[] {
    return this.poller.answers.filter(({ state }) => state === 'dead');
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
    this.notifyIfChanged();
  }

  /** Calls `changed` if the nodes differ from those at its last call. */
  notifyIfChanged(): void {
    const list = this.nodeList.nodes;
    const question = this.#gossipQuestion();
    const answers = stillEnrolled(this.poller.answers, list);
    const pool = poolNodes(withAnswers(question, answers));
    this.poller.watch(nodesToPoll(question, { pool, answers, list }), pool);
    const shown = JSON.stringify(pool.map(({ name, address, tags }) => [name, address, tags]));
    if (shown === this.#lastNodes) return;
    this.#lastNodes = shown;
    this.#options.changed();
  }

  #saveSoon(): void {
    if (this.#save !== undefined) return;
    this.#save = setTimeout(() => void this.saveNow(), saveAfterMs);
    this.#save.unref();
  }

  /** Does nothing before this node has met or asked another member. */
  async saveNow(): Promise<void> {
    clearTimeout(this.#save);
    this.#save = undefined;
    const gossip = this.#gossip;
    if ((gossip === undefined || !this.#hasMet) && this.poller.answers.length === 0) return;
    this.#watchOffline();
    const peers = (this.#hasMet && gossip?.peers()) || [];
    this.#known = {
      peers: peers.length > 0 ? peers : this.#known.peers,
      incarnation: gossip?.self.incarnation ?? this.#known.incarnation,
      members: this.nodes(),
    };
    const known = this.#known;
    // Save one after the other. If two overlapped, the older one could finish last.
    await this.#saving.run(() => this.#write(known));
  }

  async #write(known: KnownMembers): Promise<void> {
    await saveKnownMembers(this.#options.dataDir, known).catch((error: unknown) => {
      this.#options.logger.warn({ reason: ShoalError.from(error).message }, 'saving the members failed');
    });
  }
}
