import { type KeyObject, X509Certificate } from 'node:crypto';
import {
  type AgentMessage__Output,
  type FullOfferRequest__Output,
  type Hello__Output,
  type NodeReport__Output,
  type Offer,
  type OutdatedSide,
  ShoalError,
  type StepEvent__Output,
  upgradeNeeded,
  version,
} from '@shoal/common';
import { AgentClient } from './agent-client.js';
import { type MessageSink, Outbox } from './outbox.js';
import { PendingRequests } from './pending-requests.js';

/** Receives what an agent sends. Calls must not throw. */
export interface SessionListener {
  /** The agent's report, with the hello if it is the first one. */
  reported(report: NodeReport__Output, hello: Hello__Output | undefined): void;
  stepEvents(events: readonly StepEvent__Output[]): void;
  /** A delta couldn't be applied on the node, so the offer must be repeated. */
  fullOfferAsked(request: FullOfferRequest__Output): void;
  /** A message arrived. */
  seen(): void;
}

/** The control stream of an agent. */
export class Session {
  readonly node: string;
  readonly outbox: Outbox;
  readonly ask: AgentClient;
  readonly #certificate: Buffer | undefined;
  #publicKey: KeyObject | undefined;
  readonly #listener: SessionListener;
  readonly #end: (reason: ShoalError | undefined) => void;
  readonly #pending: PendingRequests;
  #agentVersion = version;
  #wantsWhole = false;
  #received = 0;
  #begun = false;
  #awaitsFull = false;
  #offered = '';
  #offeredAttempt = 0;
  #lastEvent: StepEvent__Output | undefined;

  /**
   * `end`: closes the stream, with an error or normally. `certificate`: the agent's, DER; without
   * it no secrets can be sent.
   */
  constructor(
    node: string,
    sink: MessageSink,
    listener: SessionListener,
    end: (reason: ShoalError | undefined) => void,
    certificate?: Buffer,
  ) {
    this.node = node;
    this.#certificate = certificate;
    this.outbox = new Outbox(sink);
    this.#pending = new PendingRequests(node, this.outbox);
    this.ask = new AgentClient(node, () => this.#agentVersion, this.#pending);
    this.#listener = listener;
    this.#end = end;
  }

  /** Encrypts secrets that only this node can read. The first use takes a millisecond, and memory. */
  get publicKey(): KeyObject | undefined {
    if (this.#certificate !== undefined) this.#publicKey ??= new X509Certificate(this.#certificate).publicKey;
    return this.#publicKey;
  }

  /** Whether the first message (hello and full report) was received. */
  get begun(): boolean {
    return this.#begun;
  }

  /** See `upgradeNeeded`. */
  get needsUpgrade(): OutdatedSide | undefined {
    return upgradeNeeded(this.#agentVersion);
  }

  /** Whether a delta or a compressed manifest has failed on this connection. */
  get wantsWhole(): boolean {
    return this.#wantsWhole;
  }

  /** The last event of a step on this connection. */
  get lastEvent(): StepEvent__Output | undefined {
    return this.#lastEvent;
  }

  /**
   * Handles the agent's next message.
   * @throws ShoalError `invalid_input` if the first one isn't a valid start
   */
  receive(message: AgentMessage__Output): void {
    if (this.outbox.isClosed) return;
    if (!this.#begun) this.#begin(message);
    else this.#checkSequence(message.sequence);
    this.#received = message.sequence;
    this.#listener.seen();
    this.#takeReport(message);
    this.#lastEvent = message.stepEvents.at(-1) ?? this.#lastEvent;
    if (message.stepEvents.length > 0) this.#listener.stepEvents(message.stepEvents);
    if (message.fullOffer !== null) this.#offerWhole(message.fullOffer);
    this.#pending.receive(message);
  }

  #begin({ hello, report }: AgentMessage__Output): void {
    if (hello === null || report?.full !== true) {
      throw new ShoalError(
        'agent-hello-invalid',
        'The first message from an agent must contain a hello and a full report',
      );
    }
    this.#begun = true;
    this.#agentVersion = hello.agentVersion;
  }

  /** Sends only plain, complete manifests on this connection from now on, because it isn't known what failed. */
  #offerWhole(request: FullOfferRequest__Output): void {
    if (this.#wantsWhole) return;
    this.#wantsWhole = true;
    this.#offered = '';
    this.#listener.fullOfferAsked(request);
  }

  #checkSequence(sequence: number): void {
    if (sequence === this.#received + 1) return;
    this.#awaitsFull = true;
    this.outbox.put({ reportFullState: true });
  }

  /** After a lost message only a full report is accepted, because others build on the lost one. */
  #takeReport({ report, hello }: AgentMessage__Output): void {
    if (report === null || (this.#awaitsFull && !report.full)) return;
    this.#awaitsFull = false;
    this.#listener.reported(report, hello ?? undefined);
  }

  /** Number of the last offer on this connection; 0: none. */
  get offeredAttempt(): number {
    return this.#offeredAttempt;
  }

  /**
   * Sends an offer unless the last one on this connection had the same `key`. `make` is only called if it is sent. Returns
   * whether it was.
   */
  offer(key: string, make: () => Offer): boolean {
    if (key === this.#offered) return false;
    const offer = make();
    this.#offered = key;
    this.#offeredAttempt = offer.attempt ?? 0;
    this.outbox.put({ offer });
    return true;
  }

  /** Notifies the agent that its node was removed, and closes the stream. */
  removed(): void {
    this.outbox.put({ removed: true });
    this.outbox.flush();
    this.close();
  }

  /** Closes the stream, with an error or normally. Safe to call twice. */
  close(reason?: ShoalError): void {
    if (this.outbox.isClosed) return;
    this.outbox.close();
    this.#pending.close();
    this.#end(reason);
  }
}
