import type { HashView, Logger, ManifestService, NodeView, NodeWithAddress } from '@shoal/common';
import { nearest, parseAddress, ShoalError } from '@shoal/common';
import type { Store } from '../../base/store/store.js';
import type { Membership } from '../../records/cluster/membership.js';
import type { NodeRecord } from '../../records/cluster/node-record.js';
import type { Manifests, NodePlace } from '../../records/manifests/manifests.js';
import type { Vault } from '../../records/vault/vault.js';
import type { AgentClient } from './agent-client.js';
import type { DrainRequests } from './drain-requests.js';
import type { EventBus } from './event-bus.js';
import { HostReports } from './host-reports.js';
import type { KeyHolder } from './key-holder.js';
import type { Entry } from './node-entry.js';
import { type NodeFacts, nodeView } from './node-view.js';
import type { RolloutQuery } from './observe.js';
import { observeEntries } from './observe-entries.js';
import type { ObservedNode, Presence } from './observed-node.js';
import { Offers } from './offers.js';
import { PlaceIndex } from './place-index.js';
import { presenceOf } from './presence.js';
import type { MeasuredState } from './report.js';
import type { Session } from './session.js';
import type { Targets } from './targets.js';

export interface NodesDeps {
  readonly store: Store;
  readonly targets: Targets;
  readonly drains: DrainRequests;
  readonly manifests: Manifests;
  readonly vault: Pick<Vault, 'sealFor' | 'sealedBytes'>;
  readonly membership: Membership;
  readonly events: EventBus;
  readonly logger: Logger;
  readonly now: () => number;
  /** A clock in ms that is never set. Default: the process's own. */
  readonly monotonic?: () => number;
}

/** Answers questions about the nodes of the cluster. Only `Nodes` changes them. */
export abstract class NodeDirectory {
  readonly #deps: NodesDeps;
  protected entries: Map<string, Entry> = new Map();
  /** Has the same nodes as `entries`. */
  protected placed: PlaceIndex = new PlaceIndex();
  /** The services that cause faults, by node. */
  protected failing: ReadonlyMap<string, readonly string[]> = new Map();
  readonly offers: Offers;
  readonly hosts: HostReports = new HostReports(() => this.monotonic());

  constructor(deps: NodesDeps) {
    this.#deps = deps;
    this.offers = new Offers(deps);
  }

  protected entry(name: string): Entry {
    const entry = this.entries.get(name);
    if (entry !== undefined) return entry;
    const near = nearest(name, [...this.entries.keys()]);
    const hint = near === undefined ? 'List them: shoal node ls' : `Did you mean "${near}"?`;
    throw new ShoalError('node-unknown', `There is no node "${name}"`, { hint });
  }

  has(name: string): boolean {
    return this.entries.has(name);
  }

  record(name: string): NodeRecord | undefined {
    return this.entries.get(name)?.record;
  }

  /** Name and site of all nodes, sorted by name. */
  places(): readonly NodePlace[] {
    return this.placed.all;
  }

  /** Like `places`, with the host part of each known gossip address. */
  addressedPlaces(): NodeWithAddress[] {
    return this.places().map((place) => {
      const address = this.entries.get(place.name)?.facts?.address ?? '';
      return address === '' ? place : { address: parseAddress(address, 0).host, ...place };
    });
  }

  /** The last known gossip address of each node; empty if it never connected. */
  gossipAddresses(): { readonly address: string; readonly connected: boolean }[] {
    return [...this.entries.values()].map(({ facts, session }) => ({
      address: facts?.address ?? '',
      connected: session !== null,
    }));
  }

  /** The gossip address (host:port) that the node last reported; undefined if it never connected. */
  reportedAddress(name: string): string | undefined {
    return this.entries.get(name)?.facts?.address;
  }

  /** The last known version of the node's agent; undefined if there is no node with this name. */
  agentVersion(name: string): string | undefined {
    const entry = this.entries.get(name);
    return entry?.facts?.agentVersion ?? entry?.record.agentVersion;
  }

  /** What the node last reported about its host; empty if it never connected. */
  facts(name: string): Readonly<Record<string, string>> {
    return this.entries.get(name)?.facts?.facts ?? {};
  }

  /** What the node last reported about its network; undefined if it never connected, or has reported none. */
  network(name: string): NodeFacts['network'] {
    return this.entries.get(name)?.facts?.network;
  }

  /** Name and site of a node; undefined if there is none with this name. */
  place(name: string): NodePlace | undefined {
    return this.placed.get(name);
  }

  /**
   * The node's connection.
   * @throws ShoalError `not_found`, or `unavailable` if it isn't connected
   */
  session(name: string): Session {
    const { session } = this.entry(name);
    if (session !== null) return session;
    throw new ShoalError('node-not-connected', `Node "${name}" is not connected`, {
      hint: `Check when it was last seen: shoal node show ${name}`,
    });
  }

  /** Throws like `session`. */
  ask(name: string): AgentClient {
    return this.session(name).ask;
  }

  /** The node's connection; null if it has none. */
  connection(name: string): Session | null {
    return this.entries.get(name)?.session ?? null;
  }

  sessions(): Session[] {
    return [...this.entries.values()].map(({ session }) => session).filter((session) => session !== null);
  }

  measured(name: string): MeasuredState | null {
    return this.entries.get(name)?.measured ?? null;
  }

  view(name: string): NodeView {
    return this.viewOf(this.entry(name));
  }

  /** Sorted by name. */
  views(): NodeView[] {
    return this.places().map(({ name }) => this.view(name));
  }

  /** Services that the node should run. */
  desiredServices(name: string): readonly string[] {
    return this.definitions(name).map((service) => service.name);
  }

  /** Those services, as its manifest has them. */
  definitions(name: string): readonly ManifestService[] {
    const compiled = this.offers.desired(this.entry(name));
    return compiled === undefined || ShoalError.is(compiled) ? [] : compiled.manifest.services;
  }

  /** Observes all nodes for a rollout, whose revisions must be prepared. */
  observe(query: RolloutQuery): Map<string, ObservedNode> {
    return observeEntries(this.entries, query, {
      ...this.#deps,
      presence: (entry) => this.#presence(entry),
    });
  }

  /** The reported gossip keys of all nodes. */
  keyHolders(): Map<string, KeyHolder> {
    const holders = new Map<string, KeyHolder>();
    for (const [name, entry] of this.entries) holders.set(name, this.#keyHolder(entry));
    return holders;
  }

  /** The reported gossip keys of a node; undefined if there is none with this name. */
  keyHolder(name: string): KeyHolder | undefined {
    const entry = this.entries.get(name);
    return entry === undefined ? undefined : this.#keyHolder(entry);
  }

  #keyHolder(entry: Entry): KeyHolder {
    const { record, measured } = entry;
    return {
      presence: this.#presence(entry),
      enrolledAt: record.enrolledAt,
      keys: measured?.gossipKeys ?? null,
    };
  }

  /** Whether the node can be reached; undefined if there is none with this name. */
  presence(name: string): Presence | undefined {
    const entry = this.entries.get(name);
    return entry === undefined ? undefined : this.#presence(entry);
  }

  #presence(entry: Entry): Presence {
    const { membership } = this.#deps;
    // Connected nodes don't need the gossip's state, which is expensive to look up.
    const isLinked = entry.session !== null && entry.measured !== null;
    const state = isLinked ? undefined : membership.member(entry.record.name)?.state;
    return presenceOf(entry, state, this.monotonic());
  }

  protected viewOf(entry: Entry): NodeView {
    const compiled = this.offers.desired(entry);
    const desired: HashView | null =
      compiled === undefined || ShoalError.is(compiled)
        ? null
        : { hash: compiled.hash, revision: compiled.manifest.revision };
    return nodeView({
      record: entry.record,
      facts: entry.facts,
      chosenAddress: this.hosts.naming(entry.record.name)?.chosenAddress,
      measured: entry.measured,
      drainAsked: this.#deps.drains.get(entry.record.name),
      failing: this.failing.get(entry.record.name),
      connected: entry.session !== null,
      lastSeenAt: entry.lastSeenAt,
      member: this.#deps.membership.member(entry.record.name)?.state ?? null,
      desired,
      now: this.#deps.now(),
    });
  }

  protected monotonic(): number {
    return (this.#deps.monotonic ?? (() => performance.now()))();
  }
}
