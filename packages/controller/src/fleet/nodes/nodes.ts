import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Hello__Output, type NodeReport__Output, ShoalError } from '@shoal/common';
import type { NodeRecord } from '../../records/cluster/node-record.js';
import { allSubjects, changedSubjects, type NodeSubject, type ReportedState } from './changed-subjects.js';
import { CloneDetector, type LinkedAgent } from './clone-detector.js';
import { NodeCertificates } from './node-certificates.js';
import { NodeDirectory, type NodesDeps } from './node-directory.js';
import { type Entry, newEntry } from './node-entry.js';
import type { NextEntries } from './offers.js';
import { PauseReasons } from './pause-reasons.js';
import { PlaceIndex } from './place-index.js';
import { Primaries } from './primaries.js';
import { mergeReport } from './report.js';
import type { Session } from './session.js';
import { readNodes, storeReports } from './stored-nodes.js';

/** How often reports are stored, ms. */
const persistIntervalMs = 2000;
/** How often all nodes are checked for missing offers, ms, so that failed offers are repeated. */
const repeatOffersMs = 10_000;
/** Marks a lease that is due. */
const never = Number.NEGATIVE_INFINITY;
/** How many nodes get offers before other work gets its turn: about 10 ms of work. */
const offersAtOnce = 40;
/** How many nodes can share a signature. Each of them gets all their names. */
const nodesPerHead = 10;
/** An offer with hundreds of secrets takes this long. */
const longestTurnMs = 25;

/** Keeps the directory current: handles records, connections and reports, and sends nodes their targets. */
export class Nodes extends NodeDirectory {
  readonly #deps: NodesDeps;
  readonly #listeners: { readonly listener: (node: string) => void; readonly subjects: Set<NodeSubject> }[] =
    [];
  readonly certificates: NodeCertificates;
  readonly copies: CloneDetector = new CloneDetector(() => this.monotonic());
  readonly holds: PauseReasons = new PauseReasons();
  readonly primaries: Primaries = new Primaries();
  #timers: readonly NodeJS.Timeout[] = [];

  constructor(deps: NodesDeps) {
    super(deps);
    this.#deps = deps;
    this.certificates = new NodeCertificates(deps.store);
    this.holds.onReleased(() => {
      for (const { node } of this.sessions()) this.drainChanged(node);
      void this.repeatOffers();
    });
  }

  /** Reads the stored nodes and starts to follow the gossip. */
  async start(): Promise<void> {
    const { store, membership } = this.#deps;
    this.entries = await readNodes(store, this.monotonic());
    this.placed = new PlaceIndex([...this.entries.values()].map(({ record }) => record));
    await this.certificates.load();
    for (const { record } of this.entries.values()) this.certificates.track(record);
    for (const [name, { measured }] of this.entries) this.primaries.reported(name, measured, measured, 0);
    membership.onChange((member) => {
      this.#deps.events.publish({ type: 'member', member });
      if (this.entries.has(member.name)) this.#changed(member.name, ['presence']);
    });
    this.#timers = [
      setInterval(() => void this.persist(), persistIntervalMs).unref(),
      setInterval(() => void this.repeatOffers(), repeatOffersMs).unref(),
    ];
  }

  /** Reads records and revocations again. Agents of removed or replaced nodes must authenticate again. */
  async reload(): Promise<void> {
    const { store, events } = this.#deps;
    const before = [...this.entries];
    const stored = await readNodes(store, this.monotonic());
    await this.certificates.load();
    for (const [name, { record, session }] of before) {
      if (stored.get(name)?.record.enrolledAt === record.enrolledAt) continue;
      session?.close();
      if (stored.has(name)) continue;
      this.entries.delete(name);
      this.placed.delete(name);
      events.publish({ type: 'node-removed', name });
      this.#changed(name);
    }
    for (const { record } of stored.values()) this.stored(record);
  }

  async stop(): Promise<void> {
    for (const timer of this.#timers) clearInterval(timer);
    await this.persist();
  }

  /** Called when one of these subjects of a node changes. Default: any. Listeners must not throw. */
  onChange(listener: (node: string) => void, subjects: readonly NodeSubject[] = allSubjects): void {
    this.#listeners.push({ listener, subjects: new Set(subjects) });
  }

  /** Shows these services as failing in the views of their nodes, and no others. No decision depends on it. */
  showFailing(failing: ReadonlyMap<string, readonly string[]>): void {
    const before = this.failing;
    this.failing = failing;
    for (const name of new Set([...before.keys(), ...failing.keys()]))
      if (before.get(name)?.join() !== failing.get(name)?.join()) this.#changed(name, []);
  }

  #changed(name: string, changed: readonly NodeSubject[] = allSubjects): void {
    const entry = this.entries.get(name);
    if (entry !== undefined) {
      this.#deps.events.publish(() => ({ type: 'node', node: this.viewOf(entry) }));
    }
    for (const { listener, subjects } of this.#listeners) {
      if (changed.some((subject) => subjects.has(subject))) listener(name);
    }
  }

  /**
   * Why this agent can't connect as the node: another host has the same identity. Takes seconds if another
   * agent is connected.
   */
  async refusal(name: string, newcomer: LinkedAgent): Promise<ShoalError | undefined> {
    const entry = this.entries.get(name);
    if (entry === undefined) return undefined;
    return entry.session === null
      ? this.copies.reserved(name, newcomer, entry.awaySince)
      : await this.copies.refusal(entry.session, newcomer);
  }

  /** Call this after storing the record of a new node, or of one with a new certificate or site. */
  stored(record: NodeRecord): void {
    const entry = this.entries.get(record.name);
    if (entry === undefined) this.entries.set(record.name, newEntry(record, this.monotonic()));
    else entry.record = record;
    this.placed.set(record);
    this.certificates.track(record);
    this.#changed(record.name);
  }

  /**
   * Removes a node from the cluster. Its certificates are revoked and its agent is notified.
   * @throws ShoalError `not_found`
   */
  async remove(name: string): Promise<void> {
    const entry = this.entry(name);
    await this.certificates.revoke(name);
    this.#forget(name);
    entry.session?.removed();
  }

  /** Like `remove`, but its host can enroll again by itself. */
  async forget(name: string): Promise<void> {
    const entry = this.entry(name);
    await this.certificates.revoke(name, true);
    this.#forget(name);
    entry.session?.close();
    await this.certificates.prune(this.#deps.now());
  }

  /** Call this after storing a node under another name. Returns its connection, which the caller must close. */
  renamed(from: string, record: NodeRecord): Session | null {
    const entry = this.entry(from);
    this.entries.set(record.name, {
      ...entry,
      record,
      session: null,
      awaySince: this.monotonic(),
      dirty: true,
    });
    this.placed.set(record);
    this.#forget(from);
    this.stored(record);
    return entry.session;
  }

  #forget(name: string): void {
    const { targets, drains, events } = this.#deps;
    this.entries.delete(name);
    this.placed.delete(name);
    for (const part of [targets, drains, this.hosts]) part.forget(name);
    events.publish({ type: 'node-removed', name });
    this.#changed(name);
  }

  /** Registers a new connection, and closes the previous one. `leased`: it got a new lease. */
  connected(session: Session, leased: boolean): void {
    const entry = this.entry(session.node);
    const old = entry.session;
    entry.session = session;
    entry.leaseAt = leased ? this.monotonic() : never;
    old?.close(new ShoalError('agent-reconnected', 'The agent opened a newer connection'));
  }

  disconnected(session: Session): void {
    const entry = this.entries.get(session.node);
    if (entry?.session !== session) return;
    entry.session = null;
    this.hosts.forget(session.node);
    entry.awaySince = this.monotonic();
    // It was connected until now, even if it sent nothing for a while.
    if (entry.lastSeenAt !== null) this.seen(session.node);
    this.#changed(session.node, ['presence']);
  }

  seen(name: string): void {
    const entry = this.entries.get(name);
    if (entry === undefined) return;
    entry.lastSeenAt = this.#deps.now();
    entry.dirty = true;
  }

  /** Handles an agent's report; `hello` is set for the first one on a connection. */
  reported(name: string, report: NodeReport__Output, hello: Hello__Output | undefined): void {
    const entry = this.entries.get(name);
    if (entry === undefined) return;
    const before = this.#reportedBy(entry);
    if (hello !== undefined) {
      entry.facts = { agentVersion: hello.agentVersion, address: hello.gossipAddress, facts: hello.facts };
    }
    const address = report.host?.gossipAddress;
    if (address && entry.facts !== null) entry.facts = { ...entry.facts, address };
    const network = report.host?.network;
    if (network && entry.facts !== null) entry.facts = { ...entry.facts, network };
    if (report.host) this.hosts.reported(name, report.host);
    entry.measured = mergeReport(entry.measured, report);
    this.primaries.reported(name, before.measured, entry.measured, this.#deps.now());
    entry.dirty = true;
    if (hello !== undefined) this.offers.prepareBase(entry.measured.runningRevision);
    this.reconcile(name);
    this.#changed(name, hello === undefined ? changedSubjects(before, this.#reportedBy(entry)) : allSubjects);
  }

  #reportedBy({ record: { name }, measured, facts }: Entry): ReportedState {
    const [nodeList, hostNames] = [this.hosts.nodeList(name), this.hosts.naming(name)?.hostsDigest];
    return { measured, address: facts?.address, nodeList, hostNames, network: facts?.network };
  }

  /** Offers the node its manifest if it needs it. Errors are logged, so that other nodes still get theirs. */
  reconcile(name: string, next?: NextEntries): void {
    const entry = this.entries.get(name);
    if (entry === undefined || this.holds.isHeld) return;
    try {
      this.offers.reconcile(entry, next);
    } catch (error) {
      this.#deps.logger.error({ err: error, node: name }, 'manifest not offered; trying again');
    }
  }

  /** Updates offers and views after a change of targets. */
  async targetsChanged(names: readonly string[]): Promise<void> {
    await this.#eachYielding(names, (name, index) => {
      this.reconcile(name, this.#following(names, index));
      this.#changed(name, ['target']);
    });
  }

  /** Offers manifests to those of the nodes that need theirs and weren't offered it on their connection. Default: all. */
  async repeatOffers(names: readonly string[] = [...this.entries.keys()]): Promise<void> {
    await this.#eachYielding(names, (name, index) => this.reconcile(name, this.#following(names, index)));
  }

  #following(names: readonly string[], index: number): NextEntries {
    return () => names.slice(index + 1, index + nodesPerHead).flatMap((one) => this.entries.get(one) ?? []);
  }

  /** Handles the nodes in groups, so that offers can be sent and answers received in between. */
  async #eachYielding(names: readonly string[], act: (name: string, index: number) => void): Promise<void> {
    let since = performance.now();
    for (const [index, name] of names.entries()) {
      if (index > 0 && (index % offersAtOnce === 0 || performance.now() - since > longestTurnMs)) {
        await nextTurn();
        since = performance.now();
      }
      act(name, index);
    }
  }

  /** Call this after changing a node's drain request. */
  drainChanged(name: string): void {
    const services = [...this.#deps.drains.get(name)];
    if (!this.holds.isHeld) this.entries.get(name)?.session?.outbox.put({ drain: { services } });
    this.#changed(name, ['drain']);
  }

  /** Holds back a node's manifests while its agent is being upgraded, so that a change isn't taken for a fault of the agent. */
  setUpgrading(name: string, isUpgrading: boolean): void {
    const entry = this.entries.get(name);
    if (entry === undefined || Boolean(entry.isUpgrading) === isUpgrading) return;
    entry.isUpgrading = isUpgrading;
    this.reconcile(name);
    this.#changed(name, ['presence']);
  }

  /** Calls `renew` for leases older than `renewAfterMs`. If it returns false, the lease stays due. */
  renewLeases(renewAfterMs: number, renew: (session: Session) => boolean): void {
    const now = this.monotonic();
    for (const entry of this.entries.values()) {
      if (entry.session === null || now - entry.leaseAt < renewAfterMs) continue;
      entry.leaseAt = renew(entry.session) ? now : never;
    }
  }

  /** Stores new reports. */
  persist(): Promise<void> {
    return storeReports(this.entries, this.#deps);
  }
}
