import { type Address, formatAddress, hostOfBytes } from '../base/address.js';
import { pushPullInterval } from '../base/formulas.js';
import { printable } from '../base/printable.js';
import { findIncompatible, type Versioned } from '../base/versions.js';
import { type Context, warn } from '../context/context.js';
import type { Exchange, ExchangeResult } from '../context/host.js';
import type { Claim } from '../nodes/application.js';
import type { NodeRecord } from '../nodes/node-record.js';
import { concatBytes, sameBytes } from '../wire/bytes.js';
import {
  type NodeState,
  type PushPull,
  type StreamError,
  type StreamMessage,
  WireState,
} from '../wire/stream-types.js';
import type { Announcements } from './announcements.js';
import type { Membership } from './membership.js';

const STATUS_OF = ['alive', 'suspect', 'dead', 'left'] as const;

/** Up to this many nodes, a newcomer passes on what it learned: that takes seconds, and helps nodes that start together. */
const SMALL_CLUSTER = 100;

/** A node that was cut off asks this many, because one may have been cut off with it. */
const CATCH_UP_PEERS = 2;

/** Full exchanges of state: at a join, then now and then with a random node, which mends whatever gossip missed. */
export class Synchronizer {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #announcements: Announcements;
  #nextId = 1;
  #hasMerged = false;
  #behind = false;

  constructor(context: Context, membership: Membership, announcements: Announcements) {
    this.#context = context;
    this.#membership = membership;
    this.#announcements = announcements;
  }

  /** Begins the regular exchanges after a random part of the interval. */
  start(): void {
    const { host } = this.#context;
    host.schedule(host.random() * this.#interval(), { kind: 'sync' });
  }

  /** Exchanges state with one random node. */
  timer(): void {
    const { host, leaving } = this.#context;
    if (leaving) return;
    this.#exchangeWithAny(1);
    host.schedule(this.#interval(), { kind: 'sync' });
  }

  /**
   * To be called often. A node that was cut off has missed gossip, and in a large cluster its next exchange is minutes
   * away. So it exchanges as soon as its health score, having been the worst, is back at 0.
   */
  catchUp(): void {
    const { awareness, leaving } = this.#context;
    if (awareness.worst) this.#behind = true;
    else if (this.#behind && awareness.score === 0 && !leaving) {
      this.#behind = false;
      this.#exchangeWithAny(CATCH_UP_PEERS);
    }
  }

  /** Begins an exchange; its id comes back in the `synced` event. */
  exchange(to: Address, reason: 'join' | 'sync' | 'rejoin'): number {
    const { host, nodes, config, counters } = this.#context;
    const id = this.#nextId++;
    const join = reason !== 'sync';
    counters.syncs++;
    host.exchange(
      this.#state(join, nodes.states()),
      to,
      { kind: 'push-pull', id, to, reason },
      config.streamTimeoutMs,
    );
    return id;
  }

  /** Takes the outcome of an exchange that we began; true if it went well. */
  reply(exchange: Extract<Exchange, { kind: 'push-pull' }>, result: ExchangeResult): boolean {
    const { host, counters } = this.#context;
    const join = exchange.reason !== 'sync';
    const error = result.ok ? this.#takeReply(result.reply, join) : result.error;
    if (error !== undefined) counters.syncsFailed++;
    if (!result.ok && result.malformed) {
      warn(this.#context, 'malformed', `reply of ${formatAddress(exchange.to)}: ${result.error}`);
    }
    host.notify({ kind: 'synced', id: exchange.id, to: exchange.to, error });
    return error === undefined;
  }

  /**
   * Takes another node's state; the answer is ours, made before its state changes anything. A refusal is told to the
   * other side, so that it doesn't take in our state either; memberlist answers first and judges then.
   */
  request(message: PushPull): PushPull | StreamError {
    const own = this.#context.nodes.states();
    const news = this.#context.nodes.differing(message.nodes);
    const problem = this.#problemOf(message, versionsOf(own, news), message.join);
    if (problem !== undefined) return { type: 'error', error: printable(problem) };
    const answer = this.#state(message.join, own.concat(this.#missedDeaths(news)));
    this.#merge(message, news, message.join);
    return answer;
  }

  #exchangeWithAny(count: number): void {
    const { nodes } = this.#context;
    const able = (node: NodeRecord): boolean => node.status === 'alive' && node.name !== nodes.self.name;
    for (const peer of nodes.pick(count, able)) this.exchange(peer.address, 'sync');
  }

  /**
   * Tombstones of the nodes that another node still believes alive. Nobody gossips about them any more, and in a large
   * cluster its own probes would take hours to get to them. As deaths, they make it check for itself.
   */
  #missedDeaths(remote: readonly NodeState[]): NodeState[] {
    const { nodes } = this.#context;
    const missed = (node: NodeState): boolean =>
      node.state === WireState.alive && (nodes.tombstone(node.name)?.incarnation ?? -1) >= node.incarnation;
    return remote.filter(missed).map((node) => ({ ...node, state: WireState.dead }));
  }

  #takeReply(message: StreamMessage, join: boolean): string | undefined {
    if (message.type === 'error') return printable(message.error);
    if (message.type !== 'pushPull') return `answered with a message of type ${message.type}`;
    const { nodes } = this.#context;
    const news = nodes.differing(message.nodes);
    const problem = this.#problemOf(message, versionsOf(nodes.states(), news), join);
    if (problem === undefined) this.#merge(message, news, join);
    return problem;
  }

  #state(join: boolean, nodes: NodeState[]): PushPull {
    const { config, application } = this.#context;
    const own = application.localState(join);
    const userState = config.serf ? concatBytes(this.#announcements.state(), own) : own;
    return { type: 'pushPull', join, nodes, userState };
  }

  #problemOf(message: PushPull, versions: readonly Versioned[], join: boolean): string | undefined {
    const incompatible = findIncompatible(versions);
    if (incompatible !== undefined) {
      warn(this.#context, 'incompatible', `push-pull refused: ${incompatible}`);
      return incompatible;
    }
    const veto = join ? this.#context.application.refusesMerge(message.nodes.map(claimOf)) : undefined;
    if (veto !== undefined) warn(this.#context, 'vetoed', `merge: ${veto}`);
    return veto;
  }

  #merge(message: PushPull, news: readonly NodeState[], join: boolean): void {
    // A newcomer would tell a large cluster its own members for minutes, and real news would wait behind them.
    const common =
      !this.#hasMerged && message.nodes.length > Math.max(SMALL_CLUSTER, 2 * this.#context.nodes.size);
    this.#hasMerged ||= message.nodes.length > SMALL_CLUSTER;
    for (const node of news) this.#mergeNode(node, common);
    this.#takeUserState(message.userState, join);
  }

  /** With Serf's preset, its state comes first and the application's follows; Serf itself reads only its own. */
  #takeUserState(bytes: Uint8Array, join: boolean): void {
    const state = this.#context.config.serf ? this.#announcements.merge(bytes) : bytes;
    if (state.length > 0) this.#context.host.notify({ kind: 'remote-state', state, join });
  }

  #mergeNode(remote: NodeState, common: boolean): void {
    const { name: node, incarnation, addr, port, meta, vsn } = remote;
    const from = this.#context.nodes.self.name;
    if (remote.state === WireState.alive) {
      this.#membership.alive({ type: 'alive', incarnation, node, addr, port, meta, vsn }, common);
    } else if (remote.state === WireState.left) {
      this.#membership.dead({ type: 'dead', incarnation, node, from: node });
    } else {
      // A death is never taken on trust: the accused gets the time of a suspicion to answer.
      this.#membership.suspect({ type: 'suspect', incarnation, node, from });
    }
  }

  #interval(): number {
    const { config, nodes } = this.#context;
    return pushPullInterval(config.pushPullIntervalMs, nodes.active);
  }
}

/**
 * The nodes whose versions must fit, without those that only repeat the one before. Of the dead, versions don't matter:
 * one bad node that is gone must not keep everybody out.
 */
function versionsOf(own: readonly NodeState[], remote: readonly NodeState[]): Versioned[] {
  const found: Versioned[] = [];
  const add = (node: NodeState): void => {
    const last = found[found.length - 1];
    if (!last || !sameBytes(last.vsn, node.vsn)) found.push(node);
  };
  for (const node of own) if (node.state === WireState.alive) add(node);
  for (const node of remote) if (node.state <= WireState.suspect) add(node);
  return found;
}

function claimOf(node: NodeState): Claim {
  const { name, addr, port, meta, vsn, incarnation } = node;
  const address = { host: (addr && hostOfBytes(addr)) ?? '', port };
  return { name, address, meta, vsn, incarnation, status: STATUS_OF[node.state] ?? 'dead' };
}
