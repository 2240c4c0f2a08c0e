import { Metadata, type ServerDuplexStream, status } from '@grpc/grpc-js';
import {
  type AgentMessage__Output,
  type ControllerMessage,
  type DrainAnswer__Output,
  type DrainQuestion,
  type FullOfferRequest__Output,
  type Hello__Output,
  type LinkHandlers,
  type Logger,
  type Principal,
  parserNames,
  ShoalError,
  type SignedDocument,
  type StepEvent__Output,
  stagedDirectory,
  toServiceError,
  version,
} from '@shoal/common';
import { type LeadershipGuard, unconfirmedError } from '../../base/roster/leadership.js';
import type { ImageArchives } from '../../changes/images/archives.js';
import type { DownloadCache } from '../../changes/uploads/download-cache.js';
import type { CertificateDelivery } from '../../fleet/certificate-delivery/certificate-delivery.js';
import type { Leases } from '../../fleet/license/leases.js';
import type { LinkedAgent } from '../../fleet/nodes/clone-detector.js';
import type { DrainRequests } from '../../fleet/nodes/drain-requests.js';
import type { EventBus } from '../../fleet/nodes/event-bus.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { MessageSink } from '../../fleet/nodes/outbox.js';
import { Session, type SessionListener } from '../../fleet/nodes/session.js';
import type { StepEvents } from '../../fleet/rollout/step-events.js';
import type { Takeover } from '../../fleet/takeover/takeover.js';
import type { TaskReports } from '../../fleet/tasks/task-reports.js';
import { NodeClock } from '../../observe/telemetry/node-clock.js';
import type { LogStorage, StatStorage } from '../../observe/telemetry/storage.js';
import type { Recovery } from '../../recovery/recovery.js';
import type { Packages } from '../../upkeep/packages/packages.js';
import { readPackagePart } from '../../upkeep/upgrade/package-parts.js';
import type { Admission } from './admission.js';
import { serveBulk } from './bulk.js';
import { type Callers, certificateOf } from './callers.js';
import type { ReceivedLogBatch } from './decode-log-batch.js';
import { unary } from './grpc-server.js';

/** Seconds between an agent's reports when nothing changes. */
const reportIntervalS = 30;
/** Time for an agent to send its first message, ms. */
const beginWithinMs = 10_000;

export interface LinkDeps {
  readonly clusterId: string;
  readonly callers: Callers;
  readonly takeover: Pick<Takeover, 'role' | 'claim' | 'agentArrived' | 'refuseOnStandby'>;
  readonly permit: LeadershipGuard;
  readonly nodes: Nodes;
  readonly drains: DrainRequests;
  readonly recovery: Pick<Recovery, 'compare'>;
  readonly packages: Pick<Packages, 'forStep' | 'part'>;
  readonly downloadCache: Pick<DownloadCache, 'part'>;
  readonly archives: Pick<ImageArchives, 'part'>;
  readonly certificates: Pick<CertificateDelivery, 'sign'>;
  readonly taskReports: TaskReports;
  readonly drainChecks: { check(node: string, question: DrainQuestion): Promise<DrainAnswer__Output> };
  readonly leases: Leases;
  readonly stepEvents: StepEvents;
  readonly events: EventBus;
  readonly logs: LogStorage;
  readonly stats: StatStorage;
  readonly admission: Admission;
  readonly logger: Logger;
  /** ms since the epoch. */
  readonly now: () => number;
  readonly gossipKeys: () => readonly Buffer[];
  /** Newest revision; 0: none yet. */
  readonly latestRevision: () => number;
  /**
   * Addresses at which an agent can join the gossip if it reached the controller at this authority
   * (`host:port`).
   */
  readonly gossipSeeds: (authority: string) => readonly string[];
  /** Aborts when the controller stops, which ends bulk streams. */
  readonly stopping: AbortSignal;
  /** Called with the site that an agent reports. */
  readonly siteSeen: (node: string, site: string) => void;
}

type ControlStream = ServerDuplexStream<AgentMessage__Output, ControllerMessage>;

/** Handles the agents' connections: `Link` in proto/shoal/v1/link.proto. */
export function createLinkHandlers(deps: LinkDeps): LinkHandlers {
  const { callers, logs, stats, logger, stopping, now } = deps;
  /** The calling node, if this controller may decide for it. */
  const asLeader = (call: Parameters<Callers['node']>[0]): string => {
    if (!deps.permit.isHeld()) throw unconfirmedError();
    deps.takeover.refuseOnStandby();
    return callers.node(call).name;
  };
  return {
    Control: (call) => serveControl(call, deps),
    FetchPackage: unary(async (call) => {
      callers.node(call);
      const { sha256, offset, forStep } = call.request;
      if (forStep)
        return {
          data: (await deps.archives.part(sha256, offset)) ?? (await deps.packages.part(sha256, offset)),
        };
      return { data: await readPackagePart(stagedDirectory, sha256, offset) };
    }),
    FetchUpload: unary(async (call) =>
      deps.downloadCache.part(callers.node(call).name, call.request.sha256, call.request.offset),
    ),
    FindPackages: unary(async (call) => {
      callers.node(call);
      return { packages: await deps.packages.forStep(call.request) };
    }),
    SignCertificate: unary(async (call) => deps.certificates.sign(asLeader(call), call.request)),
    ClaimTask: unary(async (call) => deps.taskReports.claim(asLeader(call), call.request)),
    ReportTaskRun: unary(async (call) => {
      await deps.taskReports.report(asLeader(call), call.request);
      return {};
    }),
    CheckDrain: unary(async (call) => deps.drainChecks.check(asLeader(call), call.request)),
    ShipLogs: (call) => {
      refusing(call, () => {
        const caller = callers.node(call);
        const { name } = caller;
        void serveBulk(
          call,
          (batch): ReceivedLogBatch => batch,
          ({ spoolId, records, blocks }) =>
            stillNode(caller, callers, () => logs.append(name, spoolId, records, blocks)),
          logger.child({ node: name, bulk: 'logs' }),
          stopping,
        );
      });
    },
    ShipStats: (call) => {
      refusing(call, () => {
        const caller = callers.node(call);
        const { name } = caller;
        const clock = new NodeClock();
        void serveBulk(
          call,
          (batch) => ({
            spoolId: batch.spoolId,
            records: clock.correct(batch, now()),
            first: batch.firstNew,
          }),
          ({ spoolId, records, first }) =>
            stillNode(caller, callers, () => stats.append(name, spoolId, records, first)),
          logger.child({ node: name, bulk: 'stats' }),
          stopping,
        );
      });
    },
  };
}

/** Ends the bulk streams of a removed or renamed node at the next batch. */
async function stillNode(
  caller: Principal,
  callers: Callers,
  append: () => Promise<number>,
): Promise<number> {
  callers.confirmNode(caller);
  return append();
}

/** Runs `body`; errors end the call. */
function refusing(call: { emit(event: 'error', error: Error): boolean }, body: () => void): void {
  try {
    body();
  } catch (error) {
    call.emit('error', toServiceError(error));
  }
}

function retryLater(ms: number): Error {
  const metadata = new Metadata();
  metadata.set('retry-after-ms', String(ms));
  const details = 'Too many agents are connecting at the same time; try again later';
  return Object.assign(new Error(details), { code: status.RESOURCE_EXHAUSTED, details, metadata });
}

/** On standby: sends the agent the active controller's addresses, and throws. */
function redirectOnStandby(call: ControlStream, { takeover }: LinkDeps): void {
  if (takeover.role === 'standby') call.write({ sequence: 1, claim: takeover.claim ?? '' });
  takeover.refuseOnStandby();
}

function serveControl(call: ControlStream, deps: LinkDeps): void {
  refusing(call, () => {
    if (!deps.permit.isHeld()) throw unconfirmedError();
    const wasRemoved = deps.callers.wasRemoved(call);
    redirectOnStandby(call, deps);
    // The agent was offline when its node was removed. Once notified, it leaves the gossip and stops
    // connecting.
    if (wasRemoved) {
      const { claim } = deps.takeover;
      call.write({ sequence: 1, removed: true, ...(claim === undefined ? {} : { claim }) });
    }
    const caller = deps.callers.node(call);
    const waitMs = deps.admission.admit();
    if (waitMs > 0) {
      call.emit('error', retryLater(waitMs));
      return;
    }
    new ControlLink(call, caller, deps).run();
  });
}

/** Connects a control stream to its session. */
class ControlLink implements SessionListener {
  readonly #call: ControlStream;
  readonly #caller: Principal;
  readonly #node: string;
  readonly #deps: LinkDeps;
  readonly #session: Session;
  readonly #timer: NodeJS.Timeout;

  constructor(call: ControlStream, caller: Principal, deps: LinkDeps) {
    this.#call = call;
    this.#caller = caller;
    this.#node = caller.name;
    this.#deps = deps;
    const sink: MessageSink = {
      write: (message) => call.write(message),
      once: (event, listener) => call.once(event, listener),
      permit: deps.permit,
    };
    this.#session = new Session(
      caller.name,
      sink,
      this,
      (reason) => this.#finish(reason),
      certificateOf(call),
    );
    this.#timer = setTimeout(() => {
      if (!this.#session.begun)
        this.#fail(new ShoalError('agent-hello-timeout', 'The agent sent no hello in time'));
    }, beginWithinMs);
  }

  run(): void {
    this.#call.on('data', (message: AgentMessage__Output) => this.#receive(message));
    this.#call.on('end', () => this.#session.close());
    this.#call.on('cancelled', () => this.#session.close());
    this.#call.on('error', () => this.#session.close());
  }

  #receive(message: AgentMessage__Output): void {
    if (this.#session.begun || message.hello === null) this.#take(message);
    else void this.#admit(message, this.#agent(message.hello));
  }

  /** Accepts the first message after checking that no other host has this node's identity. */
  async #admit(message: AgentMessage__Output, agent: LinkedAgent): Promise<void> {
    this.#call.pause();
    await this.#deps.takeover.agentArrived(message.hello?.claim);
    const refusal = await this.#deps.nodes.refusal(this.#node, agent);
    if (refusal === undefined && this.#deps.takeover.role === 'active')
      await this.#deps.recovery.compare(this.#node, message);
    if (this.#call.cancelled) return;
    if (refusal === undefined) this.#take(message);
    else this.#fail(refusal);
    this.#call.resume();
  }

  #agent({ instanceId, facts }: Hello__Output): LinkedAgent {
    return { instanceId, hostname: facts['hostname'] ?? this.#node, peer: this.#call.getPeer() };
  }

  #take(message: AgentMessage__Output): void {
    try {
      if (!this.#session.begun) this.#begin(message);
      this.#session.receive(message);
    } catch (error) {
      this.#fail(ShoalError.from(error));
    }
  }

  #begin({ hello }: AgentMessage__Output): void {
    redirectOnStandby(this.#call, this.#deps);
    // The node may have been removed or renamed since the stream opened. The next call notifies its agent.
    this.#deps.callers.confirmNode(this.#caller);
    if (hello === null) return;
    const { nodes, drains, leases, clusterId, gossipKeys, gossipSeeds, siteSeen, logger } = this.#deps;
    siteSeen(this.#node, hello.site);
    leases.lastSerial(this.#node, hello.leaseSerial);
    const { isHeld } = nodes.holds;
    // During a hold, `renewLeases` decides.
    const lease = isHeld ? undefined : this.#lease(leases);
    nodes.copies.linked(this.#session, this.#agent(hello));
    nodes.certificates.connected(this.#caller);
    nodes.connected(this.#session, lease !== undefined);
    const welcome = {
      clusterId,
      controllerVersion: version,
      gossipSeeds: [...gossipSeeds(this.#call.getHost())],
      reportIntervalS,
      logParsers: [...parserNames],
      logBlocks: true,
      sendsNodeList: true,
    };
    const { outbox } = this.#session;
    const { claim } = this.#deps.takeover;
    if (claim !== undefined) outbox.put({ claim });
    outbox.put({ welcome, gossipKeys: isHeld ? [] : [...gossipKeys()], ...(lease && { lease }) });
    if (!isHeld) outbox.put({ drain: { services: [...drains.get(this.#node)] } });
    logger.info(
      { node: this.#node, agentVersion: hello.agentVersion, peer: this.#call.getPeer() },
      'agent connected',
    );
  }

  /**
   * Without a new lease the agent continues with its previous one, and gets a new one as soon as possible.
   */
  #lease(leases: Leases): SignedDocument | undefined {
    try {
      return leases.grant(this.#node);
    } catch (error) {
      this.#deps.logger.error({ err: error, node: this.#node }, 'lease not granted');
      return undefined;
    }
  }

  reported(...[report, hello]: Parameters<SessionListener['reported']>): void {
    this.#deps.nodes.reported(this.#node, report, hello);
  }

  stepEvents(events: readonly StepEvent__Output[]): void {
    const latest = this.#deps.latestRevision();
    for (const { revision, service, step, kind, text, atMs, parts, code } of events) {
      // Events for unknown revisions would be stored forever.
      if (!Number.isInteger(revision) || revision < 1 || revision > latest) continue;
      const event = { node: this.#node, revision, service, step, kind, text, at: atMs };
      const kept = this.#deps.stepEvents.append(
        { ...event, ...(code && { code: code.slice(0, 64) }) },
        parts,
      );
      if (kept !== undefined) this.#deps.events.publish({ type: 'step', event: kept });
    }
  }

  fullOfferAsked({ revision, hash, reason }: FullOfferRequest__Output): void {
    this.#deps.logger.warn({ node: this.#node, revision, hash, reason }, 'node asked for a full manifest');
    this.#deps.nodes.reconcile(this.#node);
  }

  seen(): void {
    this.#deps.nodes.seen(this.#node);
  }

  #fail(error: ShoalError): void {
    this.#deps.logger.warn({ err: error, node: this.#node }, 'agent refused');
    this.#session.close(error);
  }

  #finish(reason: ShoalError | undefined): void {
    clearTimeout(this.#timer);
    this.#deps.nodes.disconnected(this.#session);
    if (this.#call.cancelled) return;
    if (reason === undefined) this.#call.end();
    else this.#call.emit('error', toServiceError(reason));
  }
}
