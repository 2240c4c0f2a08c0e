import { setTimeout as pause } from 'node:timers/promises';
import { ShoalError } from '@shoal/common';
import { runCommand } from '../host/command.js';
import { OpenProblem } from '../host/open-problem.js';
import { AddressWatch } from '../membership/address-watch.js';
import { addressHints } from '../membership/own-address.js';
import { isShuttingDown } from '../supervise/systemctl.js';
import { readableToken } from '../trust/enroll/configured-token.js';
import { receiveLease } from '../trust/lease/lease-contact.js';
import { AddressChoice } from '../upkeep/names/address-choice.js';
import { Connection } from './connection.js';
import { enrollNode } from './enrollment.js';
import type { ClusterOptions } from './options.js';
import { isStillRemoved, leaveCluster } from './removal.js';
import { warnOfUnusedSettings } from './unused-settings.js';

/** Wait before the next attempt to join the gossip, milliseconds. */
const gossipRetryMs = 5000;

/** This node as part of a cluster: it enrolls, stays connected, and leaves if the controller removes it. */
export class ClusterNode {
  readonly #options: ClusterOptions;
  readonly #addressWatch: AddressWatch;
  readonly #addressChoice: AddressChoice;
  /** Why this node hasn't joined the cluster yet. */
  readonly #problem = new OpenProblem();
  readonly #abort = new AbortController();
  #connection: Connection | undefined;
  #isRemoved = false;
  /** Joining or leaving the cluster in the background. */
  #work: Promise<void> = Promise.resolve();

  constructor(options: ClusterOptions) {
    const { config, logger, membership } = options;
    this.#options = options;
    const changed = (address: string) => {
      membership.announceAt(address);
      options.network.update();
      this.#connection?.addressChanged();
    };
    const choice = new AddressChoice({
      membership,
      logger,
      changed: (address) => {
        membership.leaveWith({ next: options.identity.enrolled.node });
        changed(address);
      },
      stored: () => addressHints(config, options.identity.current),
      store: async (address) => {
        await options.identity.saveAddress(address);
        this.#connection?.link.reportChanged();
      },
    });
    this.#addressChoice = choice;
    this.#addressWatch = new AddressWatch({
      get hints() {
        return choice.hints;
      },
      logger,
      announced: () => membership.address,
      changed,
      translated: () => {
        if (this.#connection === undefined) return;
        options.converger.factsChanged();
        options.network.update();
      },
    });
  }

  /** Behind NAT: the address that programs on this host can bind. */
  get privateAddress(): string | undefined {
    return this.#addressWatch.privateAddress;
  }

  /** Call this before any template is rendered. */
  prepare(): Promise<void> {
    return this.#addressWatch.prepare();
  }

  /** Undefined until the node is enrolled. */
  get connection(): Connection | undefined {
    return this.#connection;
  }

  get mode(): 'enrolling' | 'clustered' | 'removed' {
    if (this.#isRemoved) return 'removed';
    return this.#options.identity.current === undefined ? 'enrolling' : 'clustered';
  }

  /** What somebody has to fix. */
  get problems(): readonly OpenProblem[] {
    return [this.#problem, this.#addressWatch.problem];
  }

  /**
   * Connects an enrolled node; throws if the gossip's address is in use. Other nodes first enroll in the
   * background.
   */
  async start(): Promise<void> {
    const { identity, cluster, config, logger } = this.#options;
    if (identity.current === undefined) this.#work = this.#join();
    else {
      const token = await readableToken(cluster);
      warnOfUnusedSettings(identity.current, { name: config.node.name, token }, logger);
      await this.#connect();
    }
    this.#addressWatch.start();
  }

  /** Closes the connection. The node still belongs to the cluster. */
  async stop(): Promise<void> {
    this.#addressWatch.stop();
    this.#addressChoice.stop();
    this.#abort.abort();
    await this.#work;
    const { config, identity, membership } = this.#options;
    const isMember = this.#connection !== undefined && !this.#isRemoved;
    // Units outlive the agent, so load balancers should keep them while their ports accept connections.
    if (isMember && config.supervisor === 'systemd' && !(await isShuttingDown(runCommand)))
      membership.leaveWith({ next: identity.enrolled.node });
    await this.#connection?.close();
  }

  async #join(): Promise<void> {
    const { identity, lease, logger } = this.#options;
    const { signal } = this.#abort;
    try {
      this.#isRemoved = await isStillRemoved(this.#options);
      if (this.#isRemoved) return;
      const firstLease = await enrollNode(this.#options, this.#problem, signal);
      if (firstLease !== null) await receiveLease(lease, firstLease, identity.enrolled, logger);
      await this.#connectUntilDone();
    } catch (thrown) {
      if (signal.aborted) return;
      const error = ShoalError.from(thrown);
      const { code, message, hint } = error;
      this.#problem.set('joining the cluster', error);
      logger.error({ code, reason: message, hint }, 'joining the cluster failed');
    }
  }

  /** The gossip's address may only be in use temporarily, so a node that has just enrolled retries. */
  async #connectUntilDone(): Promise<void> {
    for (;;) {
      try {
        await this.#connect();
        return this.#problem.clear();
      } catch (thrown) {
        const error = ShoalError.from(thrown);
        const { message, hint } = error;
        this.#problem.set('joining the gossip', error);
        this.#options.logger.error({ reason: message, hint }, 'joining the gossip failed; retrying');
        await pause(gossipRetryMs, undefined, { signal: this.#abort.signal });
      }
    }
  }

  async #connect(): Promise<void> {
    this.#connection = await Connection.open(this.#options, {
      removed: () => this.#removed(),
      address: (request) => this.#addressChoice.answer(request),
    });
  }

  #removed(): void {
    if (this.#isRemoved || this.#connection === undefined) return;
    this.#isRemoved = true;
    this.#work = leaveCluster(this.#options, this.#connection);
  }
}
