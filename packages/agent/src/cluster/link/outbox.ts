import type {
  AgentMessage,
  FullOfferRequest,
  Hello,
  NodeReport,
  ResponseField,
  StepEvent,
} from '@shoal/common';

/** The response to one request of the controller. */
export type ResponseMessage = Pick<AgentMessage, ResponseField>;

/** Most waiting step events; the oldest are dropped first and counted. */
const defaultMaxEvents = 2000;
/** Most step events in a message. */
const eventsPerMessage = 200;

/**
 * Messages to the controller. Only the newest report is kept; step events stay in order. Everything is sent
 * in as few messages as possible, with increasing sequence numbers. Until the controller has welcomed a
 * stream, only hello and report are sent, because anything else could be lost.
 */
export class Outbox {
  readonly #maxEvents: number;
  #sequence = 0;
  #hello: Hello | undefined;
  #isWelcome = true;
  #report: NodeReport | undefined;
  #events: StepEvent[] = [];
  #droppedEvents = 0;
  #responses: ResponseMessage[] = [];
  /** Only for the newest offer. */
  #fullOffer: FullOfferRequest | undefined;

  constructor(maxEvents: number = defaultMaxEvents) {
    this.#maxEvents = maxEvents;
  }

  /**
   * A new stream starts with `hello` and a full report. Responses for the earlier stream are dropped; step
   * events stay.
   */
  open(hello: Hello, report: NodeReport): void {
    this.#sequence = 0;
    this.#hello = hello;
    this.#isWelcome = false;
    this.#report = report;
    this.#responses = [];
    this.#fullOffer = undefined;
  }

  /** The controller welcomed the stream: everything may be sent. */
  welcomed(): void {
    this.#isWelcome = true;
  }

  /** Sets the full report, which replaces a waiting one. */
  report(report: NodeReport): void {
    this.#report = report;
  }

  stepEvent(event: StepEvent): void {
    this.#events.push(event);
    if (this.#events.length <= this.#maxEvents) return;
    this.#events.shift();
    this.#droppedEvents += 1;
  }

  /** Each message carries one response. */
  response(response: ResponseMessage): void {
    this.#responses.push(response);
  }

  fullOffer(request: FullOfferRequest): void {
    this.#fullOffer = request;
  }

  /** Whether nothing can be sent now. */
  get isEmpty(): boolean {
    if (!this.#isWelcome) return this.#hello === undefined;
    return (
      this.#hello === undefined &&
      this.#report === undefined &&
      this.#events.length === 0 &&
      this.#responses.length === 0 &&
      this.#fullOffer === undefined
    );
  }

  /** The next message; undefined if nothing can be sent now. */
  take(): AgentMessage | undefined {
    if (this.isEmpty) return undefined;
    this.#sequence += 1;
    const message: AgentMessage = {
      sequence: this.#sequence,
      hello: this.#hello ?? null,
      report: this.#report ?? null,
      stepEvents: this.#takeEvents(),
      ...this.#responses.shift(),
      fullOffer: this.#fullOffer ?? null,
    };
    this.#fullOffer = undefined;
    this.#hello = undefined;
    this.#report = undefined;
    return message;
  }

  #takeEvents(): StepEvent[] {
    if (!this.#isWelcome) return [];
    const taken = this.#events.splice(0, eventsPerMessage);
    const first = taken[0];
    if (this.#droppedEvents > 0 && first !== undefined) {
      const text = `[shoal] ${this.#droppedEvents} earlier lines were dropped while the controller was unreachable`;
      const { parts: _parts, code: _code, ...place } = first;
      taken.unshift({ ...place, kind: 'output', text });
      this.#droppedEvents = 0;
    }
    return taken;
  }
}
