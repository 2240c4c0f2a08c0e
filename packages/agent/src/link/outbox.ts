import type {
  AddressResult,
  AgentMessage,
  CheckResult,
  FullOfferRequest,
  Hello,
  NodeReport,
  ProgramsResult,
  RepairResult,
  StepEvent,
} from '@shoal/common';

type ProbeResult = NonNullable<AgentMessage['probeResult']>;
type StateCopy = NonNullable<AgentMessage['stateCopy']>;
type MembersResult = NonNullable<AgentMessage['membersResult']>;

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
  #checks: CheckResult[] = [];
  #probes: ProbeResult[] = [];
  #copies: StateCopy[] = [];
  #repairs: RepairResult[] = [];
  #programs: ProgramsResult[] = [];
  #members: MembersResult[] = [];
  #addresses: AddressResult[] = [];
  /** Only for the newest offer. */
  #fullOffer: FullOfferRequest | undefined;

  constructor(maxEvents: number = defaultMaxEvents) {
    this.#maxEvents = maxEvents;
  }

  /**
   * A new stream starts with `hello` and a full report. Answers for the earlier stream are dropped; step
   * events stay.
   */
  open(hello: Hello, report: NodeReport): void {
    this.#sequence = 0;
    this.#hello = hello;
    this.#isWelcome = false;
    this.#report = report;
    this.#checks = [];
    this.#probes = [];
    this.#copies = [];
    this.#repairs = [];
    this.#programs = [];
    this.#members = [];
    this.#addresses = [];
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

  checkResult(result: CheckResult): void {
    this.#checks.push(result);
  }

  probeResult(result: ProbeResult): void {
    this.#probes.push(result);
  }

  stateCopy(result: StateCopy): void {
    this.#copies.push(result);
  }

  repairResult(result: RepairResult): void {
    this.#repairs.push(result);
  }

  programsResult(result: ProgramsResult): void {
    this.#programs.push(result);
  }

  fullOffer(request: FullOfferRequest): void {
    this.#fullOffer = request;
  }

  addressResult(result: AddressResult): void {
    this.#addresses.push(result);
  }

  membersResult(result: MembersResult): void {
    this.#members.push(result);
  }

  /** Whether nothing can be sent now. */
  get isEmpty(): boolean {
    if (!this.#isWelcome) return this.#hello === undefined;
    return (
      this.#hello === undefined &&
      this.#report === undefined &&
      this.#events.length === 0 &&
      this.#checks.length === 0 &&
      this.#probes.length === 0 &&
      this.#copies.length === 0 &&
      this.#repairs.length === 0 &&
      this.#programs.length === 0 &&
      this.#members.length === 0 &&
      this.#addresses.length === 0 &&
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
      checkResult: this.#checks.shift() ?? null,
      probeResult: this.#probes.shift() ?? null,
      membersResult: this.#members.shift() ?? null,
      addressResult: this.#addresses.shift() ?? null,
      stateCopy: this.#copies.shift() ?? null,
      repairResult: this.#repairs.shift() ?? null,
      programsResult: this.#programs.shift() ?? null,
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
      taken.unshift({ ...first, kind: 'output', text });
      this.#droppedEvents = 0;
    }
    return taken;
  }
}
