import type { Context } from '../context/context.js';
import type { NodeRecord } from '../nodes/node-record.js';
import type { Accusation, Ping, Source } from '../wire/message-types.js';
import type { PacketSender } from './packet-sender.js';
import type { Probe } from './probe.js';

/** A ping, our own or by a helper, for which an ack may still come. */
export interface PendingPing {
  target: string;
  sentAt: number;
  /** The probe that it is part of, if it is part of one. */
  probe: Probe | undefined;
  /** Whom we asked to ping for us; undefined for a ping of our own. */
  helper: string | undefined;
}

/** An ack is taken for life for this many probe intervals, also after the probe has ended. */
const KEPT_INTERVALS = 10;

/** Where answers to this node's pings should go. Left out where it says no more than the datagram's own source. */
export function sourceOf(context: Context): Source {
  const { self } = context.nodes;
  if (context.repliesReachSender) return { sourceAddr: null, sourcePort: 0, sourceNode: self.name };
  return { sourceAddr: self.addr, sourcePort: self.address.port, sourceNode: self.name };
}

/** A ping from this node to the one named. */
export function pingOf(context: Context, node: string, seqNo: number): Ping {
  // Spreading the source into the ping would take longer than encoding it.
  const { sourceAddr, sourcePort, sourceNode } = sourceOf(context);
  return { type: 'ping', seqNo, node, sourceAddr, sourcePort, sourceNode };
}

/** Sends pings, each with a number of its own, and knows which ones may still be answered. */
export class Pinger {
  readonly #context: Context;
  readonly #sender: PacketSender;
  /** The number of the next ping. */
  readonly nextSeqNo: () => number;
  /** In the order of sending. */
  readonly #pending = new Map<number, PendingPing>();

  constructor(context: Context, sender: PacketSender, nextSeqNo: () => number) {
    this.#context = context;
    this.#sender = sender;
    this.nextSeqNo = nextSeqNo;
  }

  /** Remembers a ping that is about to be sent, so that its ack will be known. */
  register(seqNo: number, target: string, probe?: Probe, helper?: string): void {
    const { host, config } = this.#context;
    const now = host.now();
    for (const [old, ping] of this.#pending) {
      if (now - ping.sentAt < KEPT_INTERVALS * config.probeIntervalMs) break;
      // A probe takes longer than that if this process was stopped meanwhile, and its timers must find it to end it.
      if (ping.probe === undefined || ping.probe.stage === 'over') this.#pending.delete(old);
    }
    this.#pending.set(seqNo, { target, sentAt: now, probe, helper });
  }

  get(seqNo: number): PendingPing | undefined {
    return this.#pending.get(seqNo);
  }

  /** The ping that was answered, once. */
  take(seqNo: number): PendingPing | undefined {
    const ping = this.#pending.get(seqNo);
    this.#pending.delete(seqNo);
    return ping;
  }

  /** Pings a node outside of any probe. */
  ping(target: NodeRecord): void {
    const seqNo = this.nextSeqNo();
    this.register(seqNo, target.name);
    this.send(target, seqNo);
  }

  /** Sends a registered ping. A suspect is told of the suspicion with it: nobody else can refute (Lifeguard's buddy system). */
  send(target: NodeRecord, seqNo: number): void {
    const ping = pingOf(this.#context, target.name, seqNo);
    if (target.status !== 'suspect') {
      this.#sender.send(ping, target.address, target);
      return;
    }
    const { incarnation, name } = target;
    const from = this.#context.nodes.self.name;
    const accusation: Accusation = { type: 'suspect', incarnation, node: name, from };
    this.#sender.sendExactly([ping, accusation], target.address, target);
  }
}
