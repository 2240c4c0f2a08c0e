import {
  Backoff,
  type ControllerMessage__Output,
  type ErrorCode,
  type Hello,
  type LinkClient,
  type NodeReport,
  ShoalError,
  type StepEvent,
  type Welcome__Output,
} from '@shoal/common';
import type { Converger } from '../../converge/converger.js';
import { retryFields } from '../../host/retry-fields.js';
import { explainConnection, linkClient } from '../../trust/enroll/channel.js';
import type { NodeIdentity } from '../../trust/enroll/stored-identity.js';
import { ControlStream, type StreamEnd } from './control-stream.js';
import type { ControllerAddresses } from './controller-addresses.js';
import { type DispatchDeps, dispatch } from './dispatch.js';
import { Offers } from './offers.js';
import { Outbox } from './outbox.js';
import { ReconnectWindow } from './reconnect-window.js';

/** The controller's error code for a second host with the same identity. */
const isCopyCode: ErrorCode = 'conflict';
const refusals: ReadonlySet<ErrorCode> = new Set(['unauthenticated', 'permission_denied', isCopyCode]);

/** Longest random delay between seeing a controller in the gossip and connecting to it, milliseconds. */
const longestDelayMs = 2000;

/** What the link needs from the agent. */
export interface LinkOptions extends DispatchDeps {
  readonly controller: Pick<
    ControllerAddresses,
    'address' | 'claim' | 'choose' | 'search' | 'check' | 'confirm'
  >;
  readonly backoff?: Backoff;
  readonly converger: Pick<Converger, 'offer' | 'supply' | 'held' | 'drain'>;
  identity(): NodeIdentity;
  hello(): Hello;
  report(): NodeReport;
  /** Why manifests are rejected, for people; undefined (default): they are accepted. */
  refuses?(): string | undefined;
  /** The longest wait between two attempts now, milliseconds; undefined (default): the usual one. */
  longestWait?(): number | undefined;
  seeds(seeds: readonly string[]): void;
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
      hello: { ...this.#options.hello(), claim: controller.claim ?? '' },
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
    this.#options.connected(true);
  }

  /** `identity`: the one of this connection. A renewed one is used from the next connection on. */
  #received(message: ControllerMessage__Output, identity: NodeIdentity): void {
    if (this.#state === 'connected') this.#linkClaim = this.#options.controller.claim;
    const dialed = this.#dialed;
    dispatch(message, this.#options, {
      identity,
      offers: this.#offers,
      window: this.#window,
      respond: (response) => {
        if (dialed === undefined || dialed !== this.#dialed) return;
        this.#outbox.response(response);
        this.#flush();
      },
    });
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
