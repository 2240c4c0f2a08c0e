import {
  type AddressRequest__Output,
  type AddressResult,
  type AnswersRequest__Output,
  type AnswersResult,
  Backoff,
  type ControllerMessage__Output,
  type ErrorCode,
  type Hello,
  type HostNames__Output,
  type LinkClient,
  type LiveTraffic__Output,
  type Logger,
  type MemberView,
  type NodeList__Output,
  type NodeReport,
  type PoolRequest__Output,
  type PoolResult,
  ShoalError,
  type SignedDocument__Output,
  type StepEvent,
  type Welcome__Output,
} from '@shoal/common';
import type { Converger } from '../../converge/converger.js';
import { retryFields } from '../../host/retry-fields.js';
import { openSupply } from '../../trust/certificates/supply.js';
import { explainConnection, linkClient } from '../../trust/enroll/channel.js';
import type { CheckpointFiles } from '../../trust/enroll/checkpoint-files.js';
import type { NodeIdentity } from '../../trust/enroll/stored-identity.js';
import { ControlStream, type StreamEnd } from './control-stream.js';
import type { ControllerAddresses } from './controller-addresses.js';
import { Offers } from './offers.js';
import { Outbox, type ResponseMessage } from './outbox.js';
import { ReconnectWindow } from './reconnect-window.js';
import {
  answerCheck,
  answerLeftovers,
  answerProbe,
  answerPrograms,
  answerRepair,
  answerServiceFiles,
  answerServiceReport,
} from './request-handlers.js';

/** The controller's error code for a second host with the same identity. */
const isCopyCode: ErrorCode = 'conflict';
const refusals: ReadonlySet<ErrorCode> = new Set(['unauthenticated', 'permission_denied', isCopyCode]);

/** Longest random delay between seeing a controller in the gossip and connecting to it, milliseconds. */
const longestDelayMs = 2000;

/** What the link needs from the agent. */
export interface LinkOptions {
  readonly controller: Pick<
    ControllerAddresses,
    'address' | 'claim' | 'choose' | 'search' | 'check' | 'confirm'
  >;
  readonly logger: Logger;
  readonly backoff?: Backoff;
  /** Applies, checks and repairs what the controller asks for. */
  readonly converger: Pick<
    Converger,
    | 'offer'
    | 'supply'
    | 'held'
    | 'check'
    | 'fetchAhead'
    | 'repair'
    | 'drain'
    | 'findPrograms'
    | 'serviceReport'
    | 'runAction'
    | 'serviceFiles'
    | 'leftovers'
  >;
  /** Default: checkpoints are ignored. */
  readonly checkpoint?: Pick<CheckpointFiles, 'keep' | 'copy'>;
  identity(): NodeIdentity;
  hello(): Hello;
  report(): NodeReport;
  members(): readonly MemberView[];
  /** Why manifests are rejected, for people; undefined (default): they are accepted. */
  refuses?(): string | undefined;
  /** The longest wait between two attempts now, milliseconds; undefined (default): the usual one. */
  longestWait?(): number | undefined;
  leased(lease: SignedDocument__Output): void;
  gossipKeys(keys: readonly Buffer[]): void;
  /** Somebody is looking at this node's traffic. Default: ignored. */
  liveTraffic?(request: LiveTraffic__Output): void;
  /** The shortest interval of samples that the controller wants, milliseconds; 0: any. Default: ignored. */
  minSampleInterval?(ms: number): void;
  /** How a service has answered lately. Default: unknown. */
  answers?(request: AnswersRequest__Output): AnswersResult;
  /** Which backends its load balancers use. Default: no answer. */
  pool?(request: PoolRequest__Output): PoolResult;
  /** The maintenance that this node should do; null: none. Default: ignored. */
  task?(task: SignedDocument__Output | null): void;
  /** The controller asks to look for system updates. Default: ignored. */
  checkUpdates?(request: number): void;
  /** A step in changing a node's address. Never rejects. Default: ignored. */
  address?(request: AddressRequest__Output): Promise<AddressResult>;
  /** The nodes for /etc/hosts. Default: ignored. */
  hostNames?(names: HostNames__Output): void;
  /** The enrolled nodes; null: this controller sends none. Default: ignored. */
  nodeList?(list: NodeList__Output | null): void;
  seeds(seeds: readonly string[]): void;
  /** The controller removed the node from the cluster. */
  removed(): void;
  /** The controller rejects this host, because another one with the same identity is connected. */
  copied(): void;
  /** A connection ended or was refused. */
  ended?(error: ShoalError): void;
  /** The link was opened or closed. */
  connected(connected: boolean): void;
}

/** `stopped`; `connecting`; `connected`: welcomed by the controller; `waiting` for the next attempt. */
export type LinkState = 'stopped' | 'connecting' | 'connected' | 'waiting';

/** A connection, from dialing until it is closed. */
interface Dialed {
  readonly identity: NodeIdentity;
  readonly client: LinkClient;
  readonly stream: ControlStream;
}

/**
 * Keeps the link to the controller open: connects, reports the node's state, receives the desired state, and
 * reconnects after a failure.
 */
export class ControllerLink {
  readonly #options: LinkOptions;
  readonly #outbox = new Outbox();
  readonly #offers: Offers;
  readonly #backoff: Backoff;
  readonly #window = new ReconnectWindow();
  /** By `performance.now`. */
  #nextAttemptAt = 0;
  #dialed: Dialed | undefined;
  #state: LinkState = 'stopped';
  #stopped = false;
  #running: Promise<void> | undefined;
  #wake: () => void = () => undefined;
  #lastError = '';
  #welcome: Welcome__Output | undefined;
  /** The newest claim when the last connection was dialed, or when its controller last sent something. */
  #linkClaim: string | undefined;

  constructor(options: LinkOptions) {
    const { backoff = new Backoff(), converger, logger } = options;
    this.#options = options;
    this.#backoff = backoff;
    this.#offers = new Offers({
      logger,
      converger,
      refuses: () => options.refuses?.(),
      refused: (event) => {
        this.stepEvent(event);
        this.reportChanged();
      },
      needsWhole: (request) => {
        this.#outbox.fullOffer(request);
        this.#flush();
      },
    });
  }

  get state(): LinkState {
    return this.#state;
  }

  /** The controller's address that is in use. */
  get address(): string {
    return this.#options.controller.address;
  }

  /** Why the last attempt failed, for people; empty if it didn't. */
  get lastError(): string {
    return this.#lastError;
  }

  /** The client of the open connection, also for bulk streams; undefined without one. */
  get client(): LinkClient | undefined {
    return this.#state === 'connected' ? this.#dialed?.client : undefined;
  }

  /** What the last controller announced about itself. */
  get welcome(): Welcome__Output | undefined {
    return this.#welcome;
  }

  start(): void {
    this.#running ??= this.#run();
  }

  /** Closes the link; resolves when everything has ended. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#wake();
    this.#dialed?.stream.close(new ShoalError('agent-stopping', 'the agent is stopping'));
    await this.#running;
  }

  /** A controller appeared in the gossip: connects soon, without waiting for the next attempt. */
  controllerSeen(): void {
    const { lengthMs } = this.#window;
    // A second attempt in one window would double the rate at which agents arrive.
    if (lengthMs > 0 && this.#nextAttemptAt - performance.now() <= lengthMs) return;
    const timer = setTimeout(() => {
      this.#backoff.reset();
      this.#wake();
    }, Math.random() * Math.max(longestDelayMs, lengthMs));
    timer.unref();
  }

  /** Reconnects now with the current identity. `why`: the reason, for the log. */
  redial(why: string): void {
    this.#backoff.reset();
    this.#dialed?.stream.close(new ShoalError('link-reconnecting', `reconnecting: ${why}`));
    this.#wake();
  }

  /** Manifests are accepted again. */
  takeManifests(): void {
    this.#offers.resume();
  }

  /** The node's state changed. */
  reportChanged(): void {
    this.#outbox.report(this.#report());
    this.#flush();
  }

  stepEvent(event: StepEvent): void {
    this.#outbox.stepEvent(event);
    this.#flush();
  }

  async #run(): Promise<void> {
    while (!this.#stopped) {
      this.#state = 'connecting';
      await this.#options.controller.choose();
      if (this.#stopped) break;
      const end = await this.#connectOnce();
      const { error, welcomed } = end;
      if (this.#stopped) break;
      if (welcomed) this.#backoff.reset();
      else this.#options.controller.search(error);
      const waitMs = this.#waitAfter(end);
      this.#nextAttemptAt = performance.now() + waitMs;
      this.#state = 'waiting';
      // Start the wait first, so that no wake-up is lost while the error is examined.
      const waited = this.#pause(waitMs);
      this.#options.ended?.(error);
      if (error.code === isCopyCode) this.#options.copied();
      this.#log(await explainConnection(error, this.address), waitMs);
      await waited;
    }
    this.#state = 'stopped';
  }

  #waitAfter(end: StreamEnd): number {
    const hasMoved = end.retryAfterMs === 0 && this.#linkClaim !== this.#options.controller.claim;
    if (hasMoved) return 0;
    const longestMs = this.#options.longestWait?.();
    const usualMs = this.#backoff.next(end.retryAfterMs, longestMs);
    return longestMs === undefined ? this.#window.next(end, usualMs) : usualMs;
  }

  #log(error: ShoalError, waitMs: number): void {
    const record = retryFields(error, waitMs);
    const reason = error.hint === undefined ? error.message : `${error.message} (${error.hint})`;
    if (refusals.has(error.code))
      this.#options.logger.error(record, 'the controller rejected this node; retrying');
    else if (reason === this.#lastError) this.#options.logger.debug(record, 'no link to the controller');
    else this.#options.logger.warn(record, 'no link to the controller; services keep running, retrying');
    this.#lastError = reason;
  }

  async #connectOnce(): Promise<StreamEnd> {
    const { controller } = this.#options;
    const identity = this.#options.identity();
    this.#linkClaim = controller.claim;
    const client = linkClient(this.address, identity);
    const stream = new ControlStream({
      client,
      ...welcomeLimit(this.#options.longestWait?.()),
      outbox: this.#outbox,
      hello: {
        ...this.#options.hello(),
        manifestDeltas: true,
        compressedManifests: true,
        sharedHeads: true,
        fetchesAhead: true,
        probes: true,
        adopts: true,
        makesReports: true,
        givesEvidence: true,
        reportsPools: true,
        fetchesUploads: true,
        takesCertificates: true,
        takesSigningKeys: true,
        runsContainers: true,
        takesLongSecrets: true,
        runsApplications: true,
        streamsTasks: true,
        runsLocalProxies: true,
        waitsForLongStops: true,
        takesLogPolicies: true,
        claim: controller.claim ?? '',
      },
      report: () => this.#report(),
      checkClaim: (claim) => controller.check(claim),
      welcomed: (welcome) => this.#welcomed(welcome, identity),
      received: (message) => this.#received(message, identity),
    });
    this.#dialed = { identity, client, stream };
    const end = await stream.ended;
    this.#dialed = undefined;
    this.#offers.closed();
    this.#options.minSampleInterval?.(0);
    if (end.welcomed) this.#options.connected(false);
    client.close();
    return end;
  }

  #welcomed(welcome: Welcome__Output, { clusterId }: NodeIdentity): void {
    if (welcome.clusterId !== clusterId) {
      const message = `the controller belongs to cluster ${welcome.clusterId}, this node to cluster ${clusterId}`;
      this.#dialed?.stream.close(new ShoalError('controller-other-cluster', message));
      return;
    }
    this.#state = 'connected';
    this.#welcome = welcome;
    this.#window.open(0);
    this.#options.controller.confirm();
    this.#lastError = '';
    this.#options.logger.info(
      { controller: this.address, version: welcome.controllerVersion },
      'linked to the controller',
    );
    this.#options.seeds(welcome.gossipSeeds);
    if (!welcome.sendsNodeList) this.#options.nodeList?.(null);
    this.#options.connected(true);
  }

  /** `identity`: the one of this connection. A renewed one is used from the next connection on. */
  #received(message: ControllerMessage__Output, identity: NodeIdentity): void {
    const { converger } = this.#options;
    if (this.#state === 'connected') this.#linkClaim = this.#options.controller.claim;
    if (message.removed) {
      this.#options.removed();
      return;
    }
    if (message.gossipKeys.length > 0) this.#options.gossipKeys(message.gossipKeys);
    this.#servePace(message);
    if (message.lease !== null) this.#options.leased(message.lease);
    this.#serveCheckpoint(message);
    this.#serveNames(message);
    if (message.drain !== null) void converger.drain(message.drain.services);
    if (message.taskOrder !== null) this.#options.task?.(message.taskOrder.task);
    if (message.checkUpdates > 0) this.#options.checkUpdates?.(message.checkUpdates);
    this.#serveSupply(message, identity);
    if (message.offer !== null) this.#offers.receive(message.offer, identity);
    if (message.pool) void this.#answer('poolResult', Promise.resolve(this.#options.pool?.(message.pool)));
    this.#serveRequests(message, identity);
  }

  #serveRequests(message: ControllerMessage__Output, identity: NodeIdentity): void {
    const { converger } = this.#options;
    const { findPrograms, serviceReport, check, probe, repair, answers, action, serviceFiles } = message;
    if (answers)
      void this.#answer(
        'answersResult',
        Promise.resolve(this.#options.answers?.(answers) ?? { id: answers.id }),
      );
    if (findPrograms) void this.#answer('programsResult', answerPrograms(findPrograms, converger));
    if (serviceReport)
      void this.#answer('serviceReportResult', answerServiceReport(serviceReport, converger));
    if (action) void this.#answer('actionResult', converger.runAction(action));
    if (serviceFiles) void this.#answer('serviceFilesResult', answerServiceFiles(serviceFiles, converger));
    if (message.leftovers)
      void this.#answer('leftoversResult', answerLeftovers(message.leftovers, converger));
    if (check) void this.#answer('checkResult', answerCheck(check, identity, converger));
    if (probe) void this.#answer('probeResult', answerProbe(probe));
    if (repair) void this.#answer('repairResult', answerRepair(repair, converger));
    if (message.members !== null) {
      const membersJson = JSON.stringify(this.#options.members());
      this.#outbox.response({ membersResult: { id: message.members.id, membersJson } });
      this.#flush();
    }
  }

  #servePace({ liveTraffic, pace }: ControllerMessage__Output): void {
    if (liveTraffic !== null) this.#options.liveTraffic?.(liveTraffic);
    if (!pace) return;
    this.#window.open(pace.reconnectWindowMs);
    this.#options.minSampleInterval?.(pace.minSampleIntervalMs);
  }

  #serveSupply({ supply }: ControllerMessage__Output, identity: NodeIdentity): void {
    const { converger, logger } = this.#options;
    try {
      if (supply) converger.supply(openSupply(supply, identity));
    } catch (err) {
      logger.error({ err }, "the controller's certificates were rejected; services keep the previous ones");
    }
  }

  #serveNames({ address, hostNames, nodeList }: ControllerMessage__Output): void {
    if (nodeList) this.#options.nodeList?.(nodeList);
    if (hostNames) this.#options.hostNames?.(hostNames);
    const answer = address && this.#options.address?.(address);
    if (answer) void this.#answer('addressResult', answer);
  }

  #serveCheckpoint({ checkpoint, stateCopy }: ControllerMessage__Output): void {
    const files = this.#options.checkpoint;
    if (files === undefined) return;
    if (checkpoint !== null) files.keep(checkpoint);
    if (stateCopy !== null)
      void this.#answer(
        'stateCopy',
        files.copy().then((copy) => ({ id: stateCopy.id, copy })),
      );
  }

  /** Sends an answer when it is known, unless the connection that asked was closed meanwhile. */
  async #answer<Kind extends keyof ResponseMessage>(
    kind: Kind,
    answer: Promise<ResponseMessage[Kind]>,
  ): Promise<void> {
    const dialed = this.#dialed;
    const known = await answer;
    if (dialed === undefined || dialed !== this.#dialed) return;
    this.#outbox.response({ [kind]: known });
    this.#flush();
  }

  #flush(): void {
    this.#dialed?.stream.flush();
  }

  #report(): NodeReport {
    return this.#offers.addTo(this.#options.report());
  }

  async #pause(waitMs: number): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, waitMs);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
      if (this.#stopped) this.#wake();
    });
    this.#wake = () => undefined;
  }
}

/** If waits between attempts are short, the wait for an answer has to be short as well. */
function welcomeLimit(longestWaitMs: number | undefined): { welcomeMs?: number } {
  return longestWaitMs === undefined ? {} : { welcomeMs: longestWaitMs + 2000 };
}
