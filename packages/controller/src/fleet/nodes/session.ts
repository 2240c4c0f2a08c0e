import { type KeyObject, randomUUID, X509Certificate } from 'node:crypto';
import {
  type AddressRequest,
  type AddressResult__Output,
  type AgentMessage__Output,
  type AnswersRequest,
  type AnswersResult__Output,
  type CertificateSupply,
  type Checkpoint,
  type CheckRequest,
  type CheckResult__Output,
  type FoundProgram,
  type FullOfferRequest__Output,
  type Hello__Output,
  type HostNames,
  type MemberView,
  type NodeList,
  type NodeReport__Output,
  notProbed,
  type Offer,
  type ProbeView,
  type ProgramsResult__Output,
  parseRows,
  probeOutcome,
  probeTimeoutMs,
  type RepairResult__Output,
  type ReportValues,
  type ServiceReportResult__Output,
  ShoalError,
  type SignedDocument,
  type StepDifference__Output,
  type StepEvent__Output,
  type StepFailure__Output,
  type Welcome,
} from '@shoal/common';
import { parseMembers } from './members-result.js';
import { type MessageSink, Outbox } from './outbox.js';

/** Time limit for the members of a node, ms. */
const membersTimeoutMs = 10_000;
/** Time limit for a copy of the controller's state, ms. */
const stateCopyTimeoutMs = 10_000;
/** Time limit for reading the programs of a node, ms. */
const programsTimeoutMs = 90_000;
/** Time limit for a step in changing an address, ms. */
const addressTimeoutMs = 10_000;
/** Time limit for a repair, ms; packages may have to be installed. */
const repairTimeoutMs = 600_000;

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

/** The answer to a request. */
interface Answer {
  readonly answers?: AnswersResult__Output;
  readonly check?: CheckResult__Output;
  readonly probe?: { readonly tcp: string; readonly udp: string };
  readonly members?: string;
  readonly address?: AddressResult__Output;
  readonly copy?: Buffer;
  readonly programs?: ProgramsResult__Output;
  readonly repair?: RepairResult__Output;
  readonly rows?: ServiceReportResult__Output;
}

interface Waiting {
  readonly kind: keyof Answer;
  readonly settle: (outcome: Answer | ShoalError) => void;
}

/** The control stream of an agent. */
export class Session {
  readonly node: string;
  readonly #certificate: Buffer | undefined;
  #publicKey: KeyObject | undefined;
  readonly #outbox: Outbox;
  readonly #listener: SessionListener;
  readonly #end: (reason: ShoalError | undefined) => void;
  readonly #waiting = new Map<string, Waiting>();
  #received = 0;
  #begun = false;
  #awaitsFull = false;
  #offered = '';
  #deltas = false;
  #compressed = false;
  #probes = false;
  #adopts = false;
  #makesReports = false;
  #takesCertificates = false;
  #takesSigningKeys = false;
  #runsContainers = false;
  #takesLongSecrets = false;
  #givesEvidence = false;
  #offeredAttempt = 0;
  #lastEvent: StepEvent__Output | undefined;
  #closed = false;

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
    this.#outbox = new Outbox(sink);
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

  /**
   * Handles the agent's next message.
   * @throws ShoalError `invalid_input` if the first one isn't a valid start
   */
  receive(message: AgentMessage__Output): void {
    if (this.#closed) return;
    if (!this.#begun) this.#begin(message);
    else this.#checkSequence(message.sequence);
    this.#received = message.sequence;
    this.#listener.seen();
    this.#takeReport(message);
    this.#lastEvent = message.stepEvents.at(-1) ?? this.#lastEvent;
    if (message.stepEvents.length > 0) this.#listener.stepEvents(message.stepEvents);
    if (message.checkResult !== null) this.#answer(message.checkResult.id, { check: message.checkResult });
    if (message.probeResult) this.#answer(message.probeResult.id, { probe: message.probeResult });
    if (message.membersResult !== null) {
      this.#answer(message.membersResult.id, { members: message.membersResult.membersJson });
    }
    if (message.addressResult) this.#answer(message.addressResult.id, { address: message.addressResult });
    if (message.answersResult) this.#answer(message.answersResult.id, { answers: message.answersResult });
    if (message.stateCopy) this.#answer(message.stateCopy.id, { copy: message.stateCopy.copy });
    if (message.programsResult) this.#answer(message.programsResult.id, { programs: message.programsResult });
    const rows = message.serviceReportResult;
    if (rows) this.#answer(rows.id, { rows });
    if (message.fullOffer !== null) this.#offerWhole(message.fullOffer);
    if (message.repairResult !== null) {
      this.#answer(message.repairResult.id, { repair: message.repairResult });
    }
  }

  #begin({ hello, report }: AgentMessage__Output): void {
    if (hello === null || report?.full !== true) {
      throw new ShoalError(
        'agent-hello-invalid',
        'The first message from an agent must contain a hello and a full report',
      );
    }
    this.#begun = true;
    this.#deltas = hello.manifestDeltas;
    this.#compressed = hello.compressedManifests === true;
    this.#probes = hello.probes === true;
    this.#adopts = hello.adopts === true;
    this.#makesReports = hello.makesReports === true;
    this.#takesCertificates = hello.takesCertificates === true;
    this.#takesSigningKeys = hello.takesSigningKeys === true;
    this.#runsContainers = hello.runsContainers === true;
    this.#takesLongSecrets = hello.takesLongSecrets === true;
    this.#givesEvidence = hello.givesEvidence === true;
  }

  /**
   * Sends only complete manifests on this connection from now on, because it isn't known why the delta
   * failed.
   */
  #offerWhole(request: FullOfferRequest__Output): void {
    if (!this.#deltas) return;
    this.#deltas = false;
    this.#offered = '';
    this.#listener.fullOfferAsked(request);
  }

  /** Whether the agent accepts deltas and has had no problem with one. */
  get takesDeltas(): boolean {
    return this.#deltas;
  }

  /** The same for compressed manifests. A problem with either form ends both. */
  get takesCompressed(): boolean {
    return this.#deltas && this.#compressed;
  }

  /** Whether the agent understands references to certificates, and `supply`. */
  get takesCertificates(): boolean {
    return this.#takesCertificates;
  }

  /** Whether the agent understands references to signing keys. */
  get takesSigningKeys(): boolean {
    return this.#takesSigningKeys;
  }

  /** Whether the agent understands `process.container`. */
  get runsContainers(): boolean {
    return this.#runsContainers;
  }

  /** Whether the agent reads secrets of any allowed size. */
  get takesLongSecrets(): boolean {
    return this.#takesLongSecrets;
  }

  /** The last event of a step on this connection. */
  get lastEvent(): StepEvent__Output | undefined {
    return this.#lastEvent;
  }

  /** Whether the agent rehearses, reports evidence, and understands `answers`. */
  get givesEvidence(): boolean {
    return this.#givesEvidence;
  }

  #checkSequence(sequence: number): void {
    if (sequence === this.#received + 1) return;
    this.#awaitsFull = true;
    this.#outbox.put({ reportFullState: true });
  }

  /** After a lost message only a full report is accepted, because others build on the lost one. */
  #takeReport({ report, hello }: AgentMessage__Output): void {
    if (report === null || (this.#awaitsFull && !report.full)) return;
    this.#awaitsFull = false;
    this.#listener.reported(report, hello ?? undefined);
  }

  welcome(welcome: Welcome, gossipKeys: readonly Buffer[], lease: SignedDocument | undefined): void {
    this.#outbox.put({ welcome, gossipKeys: [...gossipKeys], ...(lease === undefined ? {} : { lease }) });
  }

  /** Sends the signed claim with the controller's addresses. */
  claim(claim: string | undefined): void {
    if (claim !== undefined) this.#outbox.put({ claim });
  }

  /** Sends the current keys, the primary one first. */
  gossipKeys(keys: readonly Buffer[]): void {
    this.#outbox.put({ gossipKeys: [...keys] });
  }

  /** Sends the complete list of services to drain. */
  drain(services: readonly string[]): void {
    this.#outbox.put({ drain: { services: [...services] } });
  }

  /** Sends all certificates and challenges for the node's services. */
  supply(supply: CertificateSupply): void {
    this.#outbox.put({ supply });
  }

  /** Sends the node's maintenance task; null withdraws it. */
  task(task: SignedDocument | null): void {
    this.#outbox.put({ taskOrder: { task } });
  }

  /** Asks the agent to look for system updates. Its report repeats `request`. */
  checkUpdates(request: number): void {
    this.#outbox.put({ checkUpdates: request });
  }

  /** Asks the agent for a sample every `everyMs` during the next `forMs`. */
  liveTraffic(everyMs: number, forMs: number): void {
    this.#outbox.put({ liveTraffic: { everyMs, forMs } });
  }

  checkpoint(checkpoint: Checkpoint): void {
    this.#outbox.put({ checkpoint });
  }

  /**
   * Returns the copy in the node's last checkpoint; empty if it has none.
   * @throws ShoalError `deadline_exceeded`, `unavailable`
   */
  async stateCopy(): Promise<Buffer> {
    const { copy } = await this.#ask('copy', stateCopyTimeoutMs, (id) =>
      this.#outbox.request({ stateCopy: { id } }),
    );
    return copy ?? Buffer.alloc(0);
  }

  /**
   * Returns whether the node reaches a new host. With an older agent, that is unknown.
   * @throws ShoalError `deadline_exceeded`, `unavailable`
   */
  async probe(address: string): Promise<ProbeView> {
    if (!this.#probes) return notProbed;
    const { probe } = await this.#ask('probe', 2 * probeTimeoutMs, (id) =>
      this.#outbox.request({ probe: { id, address } }),
    );
    return { tcp: probeOutcome(probe?.tcp), udp: probeOutcome(probe?.udp) };
  }

  lease(lease: SignedDocument): void {
    this.#outbox.put({ lease });
  }

  /** Number of the last offer on this connection; 0: none. */
  get offeredAttempt(): number {
    return this.#offeredAttempt;
  }

  /**
   * Offers a manifest unless the last offer on this connection was the same. `make` is only called if it is
   * sent. Returns whether it was.
   */
  offer(
    what: { hash: string; revision: number; attempt: number; retryFailed: boolean },
    make: () => Offer,
  ): boolean {
    // If an earlier attempt fails after this offer, the manifest is offered again with `retryFailed`.
    const key = `${what.revision}/${what.hash}/${what.attempt}/${what.retryFailed}`;
    if (key === this.#offered) return false;
    const offer = Object.assign(make(), what);
    this.#offered = key;
    this.#offeredAttempt = what.attempt;
    this.#outbox.put({ offer });
    return true;
  }

  /**
   * Returns what applying the manifest would change on the node.
   * @throws ShoalError `deadline_exceeded`, `unavailable`, `step_failed`
   */
  async check(
    request: Pick<CheckRequest, 'manifest' | 'secrets' | 'supply'>,
    timeoutMs: number,
  ): Promise<readonly StepDifference__Output[]> {
    const { check } = await this.#ask('check', timeoutMs, (id) =>
      this.#outbox.request({ check: { id, ...request } }),
    );
    if (check === undefined || check.error !== '') {
      throw new ShoalError('node-check-failed', check?.error ?? "The agent didn't answer");
    }
    return check.differences;
  }

  /**
   * Repairs drift on the node, of one service or (default) of all. Returns the repaired steps.
   * @throws ShoalError `deadline_exceeded`, `unavailable`, `failed_precondition` if it couldn't start,
   * `step_failed`
   */
  async repair(
    service = '',
    timeoutMs: number = repairTimeoutMs,
  ): Promise<readonly { readonly service: string; readonly step: string }[]> {
    const { repair } = await this.#ask('repair', timeoutMs, (id) =>
      this.#outbox.request({ repair: { id, service } }),
    );
    if (repair === undefined || repair.error !== '') {
      throw new ShoalError('node-repair-refused', repair?.error ?? "The agent didn't answer");
    }
    if (repair.failure !== null) throw repairFailed(this.node, repair.failure);
    return repair.repaired;
  }

  /**
   * Returns the gossip members as the node sees them.
   * @throws ShoalError `deadline_exceeded`, `unavailable`
   */
  async members(timeoutMs: number = membersTimeoutMs): Promise<readonly MemberView[]> {
    const { members } = await this.#ask('members', timeoutMs, (id) =>
      this.#outbox.request({ members: { id } }),
    );
    return parseMembers(members ?? '', this.node);
  }

  /**
   * Returns the running programs that can be adopted, with their configuration.
   * @throws ShoalError `deadline_exceeded`, `unavailable`, `failed_precondition`
   */
  async findPrograms(): Promise<readonly FoundProgram[]> {
    if (!this.#adopts) {
      throw new ShoalError(
        'adoption-agent-too-old',
        `The agent on ${this.node} is too old to adopt programs`,
        { hint: 'Upgrade it first: shoal upgrade' },
      );
    }
    const { programs } = await this.#ask('programs', programsTimeoutMs, (id) =>
      this.#outbox.request({ findPrograms: id }),
    );
    if (programs?.error === '') return JSON.parse(programs.programsJson) as FoundProgram[];
    throw new ShoalError('adoption-impossible', `Can't adopt programs on ${this.node}: ${programs?.error}`);
  }

  /**
   * Returns the rows of a service's report.
   * @throws ShoalError `deadline_exceeded`, `unavailable`, `step_failed`
   */
  async serviceReport(service: string, report: string, timeoutMs: number): Promise<readonly ReportValues[]> {
    if (!this.#makesReports)
      throw new ShoalError('report-failed', 'its agent is too old for reports; upgrade it: shoal upgrade');
    const { rows } = await this.#ask('rows', timeoutMs, (id) =>
      this.#outbox.request({ serviceReport: { id, service, report } }),
    );
    if (rows?.error !== '') throw new ShoalError('report-failed', rows?.error ?? "the agent didn't answer");
    const parsed = parseRows(rows.rowsJson);
    if ('fault' in parsed) throw new ShoalError('report-failed', `the agent sent no report: ${parsed.fault}`);
    return parsed;
  }

  /**
   * Runs a step in changing a node's address.
   * @throws ShoalError `deadline_exceeded`, `unavailable`
   */
  async address(request: AddressRequest): Promise<Omit<AddressResult__Output, 'id'>> {
    const { address } = await this.#ask('address', addressTimeoutMs, (id) =>
      this.#outbox.request({ address: { ...request, id } }),
    );
    return address ?? { address: '', error: "the agent didn't answer" };
  }

  /**
   * Returns how a service has answered lately.
   * @throws ShoalError `deadline_exceeded`, `unavailable`
   */
  async answers(request: AnswersRequest, timeoutMs: number): Promise<AnswersResult__Output | undefined> {
    const send = (id: string) => this.#outbox.request({ answers: { ...request, id } });
    return (await this.#ask('answers', timeoutMs, send)).answers;
  }

  hostNames(hostNames: HostNames): void {
    this.#outbox.request({ hostNames });
  }

  nodeList(nodeList: NodeList): void {
    this.#outbox.request({ nodeList });
  }

  async #ask(kind: Waiting['kind'], timeoutMs: number, send: (id: string) => void): Promise<Answer> {
    if (this.#closed) throw new ShoalError('node-not-connected', `Node "${this.node}" is not connected`);
    const id = randomUUID();
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        settle(
          new ShoalError('node-timeout', `Node "${this.node}" didn't answer within ${timeoutMs / 1000} s`),
        );
      }, timeoutMs);
      const settle: Waiting['settle'] = (outcome) => {
        clearTimeout(timer);
        this.#waiting.delete(id);
        if (ShoalError.is(outcome)) reject(outcome);
        else resolve(outcome);
      };
      this.#waiting.set(id, { kind, settle });
      send(id);
    });
  }

  #answer(id: string, outcome: Answer): void {
    const waiting = this.#waiting.get(id);
    // Late answers are ignored.
    if (waiting !== undefined && waiting.kind in outcome) waiting.settle(outcome);
  }

  /** Notifies the agent that its node was removed, and closes the stream. */
  removed(): void {
    this.#outbox.put({ removed: true });
    this.#outbox.flush();
    this.close();
  }

  /** Closes the stream, with an error or normally. Safe to call twice. */
  close(reason?: ShoalError): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#outbox.close();
    for (const { settle } of [...this.#waiting.values()]) {
      settle(new ShoalError('node-disconnected', `The connection to node "${this.node}" was closed`));
    }
    this.#end(reason);
  }
}

function repairFailed(node: string, failure: StepFailure__Output): ShoalError {
  const { service, step, message, output, undone } = failure;
  const said = output === '' ? '' : `\n${output}`;
  const after = undone ? 'its changes were undone' : 'not all of its changes could be undone';
  return new ShoalError('node-repair-failed', `${node}: ${service}/${step}: ${message}; ${after}${said}`);
}
