import {
  type BanGossip,
  type ClaimAnswer,
  type ErrorReason,
  exchangeGossipKeys,
  formatAddress,
  type GossipKeyState,
  gossipKeyState,
  type Logger,
  type MemberView,
  memberView,
  parseAddress,
  SerialQueue,
  ShoalError,
  serveClaims,
} from '@shoal/common';
import { Gossip, GossipError, type GossipStats } from '@shoal/gossip';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { hostsFacing } from './hosts-facing.js';
import type { Membership } from './membership.js';
import { controllerName } from './node-record.js';

/** How often changed peers are stored, and the announced address is checked. */
const persistIntervalMs = 10_000;
/** A list of that many peers is used again for a moment: one of them will answer. */
const manyPeers = 16;
const keepPeersMs = 1000;
const leaveTimeoutMs = 2000;
/** For how many intervals an elected leader repeats its join. */
const announcements = 3;

/** How to join the gossip. */
export interface GossipMembershipOptions {
  /** host:port */
  readonly listen: string;
  /** Address for other members, host:port or host; default: detected by the gossip. */
  readonly advertise: string | undefined;
  /** 32 bytes each, the primary one first; empty: not encrypted. */
  readonly keys: readonly Uint8Array[];
  readonly tags: Readonly<Record<string, string>>;
  /** Whether it takes the member's name over from an earlier leader. */
  readonly isElected?: boolean;
  /** Shares the gossip. Default: nothing does. */
  readonly bans?: BanGossip;
  readonly store: Store;
  readonly logger: Logger;
}

const causes: Readonly<Partial<Record<GossipError['code'], ErrorReason>>> = {
  ADDRESS_IN_USE: 'controller-port-in-use',
  ADDRESS_UNAVAILABLE: 'controller-address-unavailable',
};

/** Who answers exchanges of claims. That is only known after the gossip has started. */
interface Claims {
  answer: ClaimAnswer;
}

async function startGossip(
  options: GossipMembershipOptions,
  claims: Claims,
  incarnation = 0,
): Promise<Gossip> {
  const bind = parseAddress(options.listen, 9896);
  try {
    return await Gossip.start({
      name: controllerName,
      bind,
      ...(options.advertise === undefined ? {} : { advertise: parseAddress(options.advertise, bind.port) }),
      tags: { ...options.tags },
      keys: options.keys,
      incarnation,
      otherProtocol: (socket, first) => serveClaims(socket, first, claims.answer),
      ...(options.bans && { localState: options.bans.localState }),
      logger: options.logger,
    });
  } catch (error) {
    if (!(error instanceof GossipError)) throw error;
    throw new ShoalError(causes[error.code] ?? 'gossip-start-failed', `gossip.listen: ${error.message}`, {
      ...(error.hint === '' ? {} : { hint: error.hint }),
      cause: error,
    });
  }
}

/**
 * Joins the gossip as the member `controller`. Peers are stored, so that a restarted controller finds the
 * cluster again.
 */
export class GossipMembership implements Membership {
  readonly #options: GossipMembershipOptions;
  readonly #claims: Claims;
  readonly #listeners: ((member: MemberView) => void)[] = [];
  readonly #queue = new SerialQueue();
  readonly #timer: NodeJS.Timeout;
  /** The listen address with the actual port, host:port. */
  readonly bound: string;
  #gossip: Gossip;
  #isRunning = true;
  #isSuspended = false;
  #nodeAddresses: () => readonly string[] = () => [];
  #persisted = '';
  #intervals = 0;
  #peers: { readonly list: readonly string[]; readonly at: number } = { list: [], at: 0 };

  private constructor(gossip: Gossip, options: GossipMembershipOptions, claims: Claims) {
    this.#gossip = gossip;
    this.#options = options;
    this.#claims = claims;
    this.bound = formatAddress({ host: parseAddress(options.listen, 9896).host, port: gossip.port });
    this.#timer = setInterval(() => {
      void this.#persistPeers();
      if (options.isElected) this.#announce();
      this.#adjust();
    }, persistIntervalMs).unref();
  }

  /**
   * Starts the gossip and rejoins through the peers of the last run. It is no error if none of them answers.
   * @throws ShoalError `failed_precondition` if the address is in use
   */
  static async start(options: GossipMembershipOptions): Promise<GossipMembership> {
    const peers = (await getJson<string[]>(options.store, keys.peers))?.value ?? [];
    const claims: Claims = { answer: async () => undefined };
    const [advertise = options.advertise] = await hostsFacing(peers, options);
    const gossip = await startGossip({ ...options, advertise }, claims);
    const membership = new GossipMembership(gossip, options, claims);
    membership.#join(peers);
    return membership;
  }

  get address(): string {
    const { address: host, port } = this.#gossip.self;
    return formatAddress({ host, port });
  }

  /** Answers exchanges of controller claims on the gossip's port. */
  answerClaims(answer: ClaimAnswer): void {
    this.#claims.answer = answer;
  }

  /** Unless an address is configured, announces the one in the network of these nodes, also when it changes. */
  followNetworkOf(nodeAddresses: () => readonly string[]): void {
    this.#nodeAddresses = nodeAddresses;
  }

  /** Stays out of the gossip while another controller has this member's name, or returns to it. */
  suspend(isSuspended: boolean): void {
    this.#isSuspended = isSuspended;
    this.#adjust();
  }

  /**
   * Joins through connected nodes. They accept the new address only after they have found the last leader dead,
   * and that one may have died before it stored any peers.
   */
  #announce(): void {
    this.#intervals += 1;
    const nodes = this.#nodeAddresses().filter((address) => address !== '');
    const isDue = this.#intervals <= announcements || this.#gossip.peers().length === 0;
    if (this.#isRunning && isDue && nodes.length > 0)
      this.#gossip.join(nodes.slice(0, 3)).catch(() => undefined);
  }

  #adjust(): void {
    const adjusted = this.#queue.run(async () => {
      if (this.#isSuspended) return await this.#close();
      const nodes = this.#nodeAddresses();
      const hosts = await hostsFacing(nodes, this.#options);
      if (this.#isRunning && (hosts.length === 0 || hosts.includes(this.#gossip.self.address))) return;
      await this.#close();
      const before = this.#gossip;
      const [advertise = this.#options.advertise] = hosts;
      const options = { ...this.#options, listen: this.bound, advertise, keys: before.keyring.list() };
      this.#gossip = await startGossip(options, this.#claims, before.self.incarnation);
      // The keys may have changed meanwhile.
      exchangeGossipKeys(this.#gossip.keyring, before.keyring.list());
      this.#isRunning = true;
      this.#join(before.peers());
    });
    adjusted.catch((err: unknown) => this.#options.logger.error({ err }, 'gossip not restarted; retrying'));
  }

  #join(peers: readonly string[]): void {
    const { logger, bans } = this.#options;
    bans?.use(this.#gossip);
    this.#gossip.on('change', ({ member }) => {
      for (const listener of this.#listeners) listener(memberView(member));
    });
    if (peers.length === 0) return;
    void this.#gossip.join(peers).then(
      ({ joined }) => logger.info({ joined, asked: peers.length }, 'gossip rejoined'),
      (error: unknown) => {
        // Logged without a stack, because it is normal if all have left in the meantime.
        const reason = ShoalError.from(error).message;
        logger.warn({ asked: peers.length, reason }, 'no gossip peer from the last run has answered yet');
      },
    );
  }

  async #close(): Promise<void> {
    if (!this.#isRunning) return;
    this.#isRunning = false;
    this.#options.bans?.use(undefined);
    // Others would take a goodbye for that of the controller that has this name now.
    if (!this.#isSuspended) await this.#gossip.leave({ timeoutMs: leaveTimeoutMs });
    await this.#gossip.stop();
  }

  members(): readonly MemberView[] {
    return this.#gossip.members().map(memberView);
  }

  member(name: string): MemberView | undefined {
    const found = this.#gossip.member(name);
    return found === undefined ? undefined : memberView(found);
  }

  peers(): readonly string[] {
    // Each agent that connects gets them, and finding them sorts all members.
    const now = performance.now();
    if (this.#peers.list.length < manyPeers || now - this.#peers.at >= keepPeersMs)
      this.#peers = { list: this.#gossip.peers(), at: now };
    return this.#peers.list;
  }

  /** A UDP packet that this member answers to any sender. */
  pingPacket(name: string): Uint8Array {
    return this.#gossip.pingPacket(name);
  }

  stats(): GossipStats {
    return this.#gossip.stats();
  }

  keyState(): GossipKeyState | null {
    return gossipKeyState(this.#gossip.keyring);
  }

  useKeys(keys: readonly Buffer[]): void {
    exchangeGossipKeys(this.#gossip.keyring, keys);
  }

  onChange(listener: (member: MemberView) => void): void {
    this.#listeners.push(listener);
  }

  async #persistPeers(): Promise<void> {
    const peers = [...this.#gossip.peers()].sort();
    const text = JSON.stringify(peers);
    if (peers.length === 0 || text === this.#persisted) return;
    try {
      await this.#options.store.transact({ writes: [putJson(keys.peers, peers)] });
      this.#persisted = text;
    } catch (error) {
      this.#options.logger.warn({ err: error }, 'gossip peers not persisted');
    }
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#persistPeers();
    await this.#queue.run(() => this.#close());
  }
}
