import { randomUUID } from 'node:crypto';
import { type Hello, type NodeReport, ShutdownStack, sha256, version } from '@shoal/common';
import { networkMounts } from '../host/network-mounts.js';
import { memberAnswer } from '../membership/ask-member.js';
import { KeyChanges } from '../membership/key-changes.js';
import { Presence } from '../membership/presence.js';
import { CheckpointFiles } from '../trust/enroll/checkpoint-files.js';
import { CertificateRenewal } from '../trust/enroll/renew.js';
import { gossipKeysOf, type NodeIdentity } from '../trust/enroll/stored-identity.js';
import { leaseReport, longestWait, receiveLease, whyNoManifests } from '../trust/lease/lease-contact.js';
import type { LeaseAction } from '../trust/lease/lease-keeper.js';
import { EnrollAgain } from './enroll-again.js';
import { findController } from './find-controller.js';
import { HostMaintenance } from './host-maintenance.js';
import { hostState } from './host-state.js';
import type { ControllerAddresses } from './link/controller-addresses.js';
import { createShippers } from './link/create-shippers.js';
import { ControllerLink, type LinkOptions } from './link/link.js';
import { type RequestHandlers, requestHandlers } from './link/request-handlers.js';
import type { ClusterOptions } from './options.js';
import { withWarnings } from './service-warnings.js';

/** Handles the messages whose effects outlast a connection. */
type Owner = Pick<LinkOptions, 'removed'> & Pick<RequestHandlers, 'address'>;

/**
 * The connection of an enrolled node to its cluster: the gossip with other nodes, and the link to the
 * controller with everything that uses it.
 */
export class Connection {
  readonly link: ControllerLink;
  readonly checkpoint: CheckpointFiles;
  readonly #enrollAgain: EnrollAgain;
  readonly #options: ClusterOptions;
  readonly #presence: Presence;
  readonly #renewal: CertificateRenewal;
  readonly #keyChanges: KeyChanges;
  readonly #maintenance: HostMaintenance;
  readonly #shippers: ReturnType<typeof createShippers>;
  /** Distinguishes this host from a copy with the same identity. */
  readonly #instanceId = randomUUID();
  readonly #parts: ShutdownStack;
  #hasConnected = false;

  /**
   * Joins the gossip if the lease allows it, and starts to connect to the controller. Throws
   * `failed_precondition` if the gossip's address is in use.
   */
  static async open(options: ClusterOptions, owner: Owner): Promise<Connection> {
    const { identity, lease, membership } = options;
    const isInGossip = lease.demands.gossip;
    const { seeds, keys } = gossipEntry(identity.enrolled);
    if (isInGossip) await membership.start(seeds, keys);
    const checkpoint = new CheckpointFiles(options.config.dataDir, options.logger);
    await checkpoint.load();
    return new Connection(options, checkpoint, isInGossip, owner);
  }

  private constructor(
    options: ClusterOptions,
    checkpoint: CheckpointFiles,
    isInGossip: boolean,
    owner: Owner,
  ) {
    const { logger, identity, lease, membership, telemetry } = options;
    const entry = () => gossipEntry(identity.enrolled);
    this.#options = options;
    this.checkpoint = checkpoint;
    this.#enrollAgain = new EnrollAgain(options, () => this.link.redial('the node enrolled again'));
    this.#presence = new Presence({ membership, logger, entry }, isInGossip);
    this.#presence.want(lease.demands.gossip);
    const controller = findController(options, () => this.link.redial('the controller has new addresses'));
    this.link = this.#createLink(controller, owner);
    this.#keyChanges = new KeyChanges({
      logger,
      stored: entry().keys,
      store: (keys) => identity.saveGossipKeys(keys),
      use: (keys) => membership.useKeys(keys),
      changed: () => this.link.reportChanged(),
    });
    options.telemetry.backlog.onWarningsChanged = () => this.link.reportChanged();
    networkMounts.onChanged = () => this.link.reportChanged();
    options.telemetry.sandbox.onChanged = () => this.link.reportChanged();
    this.#maintenance = new HostMaintenance(options, this.link);
    this.#shippers = createShippers(this.link, telemetry.spools, logger);
    this.#renewal = new CertificateRenewal({
      controller: () => controller.address,
      logger,
      identity: () => identity.enrolled,
      renewed: async (renewed) => {
        const { node } = identity.enrolled;
        await identity.renew(renewed);
        if (renewed.node !== node) {
          logger.info({ before: node, now: renewed.node }, 'this node was renamed');
          membership.rename(renewed.node);
          this.#presence.rejoin();
        }
        this.link.redial('the certificate was renewed');
      },
    });
    this.#parts = new ShutdownStack(logger);
    this.#parts.add('gossip', () => membership.leave());
    this.#parts.add('presence', () => this.#presence.stop());
    this.#parts.add('gossip keys', () => this.#keyChanges.stop());
    this.#parts.add('checkpoint', () => checkpoint.saved());
    this.#parts.add('enrollment', () => this.#enrollAgain.stop());
    this.#parts.add('link', () => this.link.stop());
    for (const shipper of this.#shippers) this.#parts.add('shipper', () => shipper.stop());
    this.#parts.add('certificate renewal', () => this.#renewal.stop());
    this.#parts.add('claims', () => membership.claims.answerWith(undefined));
    membership.claims.answerWith(async (request) =>
      request.member === undefined
        ? controller.answer(request)
        : memberAnswer(request, membership.pool.self, entry().keys),
    );
    this.#parts.add('maintenance', () => this.#maintenance.stop());
    this.link.start();
    this.#renewal.start();
  }

  /** Whether the controller ever accepted this connection. */
  get hasConnected(): boolean {
    return this.#hasConnected;
  }

  /** Closes the link and leaves the gossip. */
  async close(): Promise<void> {
    await this.#parts.stop();
  }

  /** Applies what the lease requires. */
  follow({ kind }: LeaseAction): void {
    if (kind === 'joinGossip') this.#presence.want(true);
    if (kind === 'takeManifests') this.link.takeManifests();
    if (kind === 'leaveGossip') this.#presence.want(false);
    // The controller sends a lease on every new link.
    if (kind === 'renew') this.link.redial('requesting a lease');
  }

  /** This host has another address. */
  addressChanged(): void {
    this.#presence.rejoin();
    // Otherwise a connection from the old address would only be noticed after 15 seconds.
    this.link.redial("this host's address has changed");
  }

  #createLink(controller: ControllerAddresses, owner: Owner): ControllerLink {
    const { logger, identity, lease, membership, converger, telemetry, backoff } = this.#options;
    return new ControllerLink({
      controller,
      logger,
      backoff: backoff(),
      converger,
      identity: () => identity.enrolled,
      hello: () => this.#hello(),
      report: () => this.#report(),
      refuses: () => whyNoManifests(lease),
      longestWait: () => longestWait(lease.state),
      handlers: requestHandlers({ ...this.#options, checkpoint: this.checkpoint, address: owner.address }),
      leased: (document) => void receiveLease(lease, document, identity.enrolled, logger),
      gossipKeys: (keys) => this.#keyChanges.take(keys),
      liveTraffic: ({ everyMs, forMs }) => telemetry.live(everyMs, forMs),
      minSampleInterval: (ms) => telemetry.setMinSampleInterval(ms),
      tasks: (tasks) => this.#maintenance.tasks.receive(tasks, identity.enrolled),
      checkUpdates: (request) => void this.#maintenance.updates?.check(request),
      seeds: (seeds) => {
        membership.addSeeds(seeds);
        void identity.saveSeeds(seeds);
      },
      removed: () => owner.removed(),
      checkpoint: this.checkpoint,
      firewallPolicy: (json) => void this.#options.firewall?.receive(JSON.parse(json), sha256(json)),
      hostNames: (names) => void this.#options.hostNames.receive(names),
      nodeList: (list) => {
        const isFirst = membership.pool.nodeList.digest === '';
        membership.pool.nodeList.receive(list, identity.enrolled);
        if (isFirst && list !== null) this.link.reportChanged();
      },
      ended: (error) => {
        if (error.reason === 'node-renamed' || error.reason === 'certificate-expired')
          this.#renewal.renewNow();
        this.#enrollAgain.linkEnded(error, controller.address);
      },
      copied: () => this.#presence.copy(true),
      connected: (isOpen) => this.#connected(isOpen),
    });
  }

  #hello(): Hello {
    const { facts, config, identity, lease, membership } = this.#options;
    return {
      agentVersion: version,
      instanceId: this.#instanceId,
      facts: { ...facts },
      site: config.node.site,
      gossipAddress: membership.address,
      checkpoint: this.checkpoint.kept,
      leaseSerial: lease.lastSerial(identity.enrolled.clusterId),
    };
  }

  #report(): NodeReport {
    const { converger, lease, membership, restarts } = this.#options;
    const report = converger.report();
    const keys = membership.keyState();
    return {
      ...withWarnings(restarts?.addTo(report) ?? report, this.#options.telemetry),
      host: hostState(this.#options),
      gossipKeys: keys === null ? null : { primary: keys.primary, held: [...keys.held] },
      lease: leaseReport(lease),
      ...this.#maintenance.report(),
    };
  }

  #connected(isOpen: boolean): void {
    this.#options.hostNames.linked(isOpen);
    for (const shipper of this.#shippers) {
      if (isOpen) shipper.resume();
      else shipper.pause();
    }
    if (!isOpen) return;
    this.#hasConnected = true;
    this.#renewal.retryNow();
    this.#options.converger.retryCertificates();
    this.#presence.copy(false);
  }
}

/** Where this node joins the gossip, and with which keys. */
function gossipEntry(identity: NodeIdentity): {
  readonly seeds: readonly string[];
  readonly keys: readonly Buffer[];
} {
  return { seeds: identity.gossipSeeds, keys: gossipKeysOf(identity) };
}
