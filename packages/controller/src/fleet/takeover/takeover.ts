import {
  type ClaimMessage,
  type ControllerClaim,
  type ControllerRole,
  type ControllerView,
  type Logger,
  readClaim,
  SerialQueue,
  type SignedClaim,
  signStatement,
  supersedes,
} from '@shoal/common';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { ClusterIdentity } from '../../records/cluster/cluster-identity.js';
import type { Nodes } from '../nodes/nodes.js';
import { ClaimExchanges } from './claim-exchanges.js';
import { decide, hasChangedStore, isClaimOf, sharesStore, termAfter } from './decide.js';
import { standbyError } from './notices.js';
import type { Place } from './own-place.js';

/** Pause between two rounds of calls to disconnected nodes and other controllers, ms. */
const roundMs = 10_000;

/** What the store holds under `keys.controllers`. */
export interface StoredClaim {
  readonly claim: string | undefined;
  /** The holder, or the shared store, that is on standby. A copy of its data isn't. */
  readonly standby?: string;
}

/** A change of the role or of the claim. `by`: the operator who asked for it. */
export interface RoleChange {
  readonly before: ControllerView;
  readonly after: ControllerView;
  readonly by: string | null;
}

export interface TakeoverDeps {
  readonly store: Store;
  readonly cluster: Pick<ClusterIdentity, 'id' | 'signingKey'>;
  readonly nodes: Pick<Nodes, 'gossipAddresses'>;
  /** gossip.listen */
  readonly listen: string;
  /** Where this controller is now, if its gRPC server is bound to this address. */
  readonly place: (grpc: string) => Place;
  readonly changed: (change: RoleChange) => void;
  readonly logger: Logger;
  readonly now: () => number;
}

/** Keeps the claim of who manages the cluster, and this controller's role. See docs/internals/decisions/0027. */
export class Takeover {
  readonly #deps: TakeoverDeps;
  readonly #exchanges: ClaimExchanges;
  readonly #queue = new SerialQueue();
  readonly #stopping = new AbortController();
  readonly #startedAt: number;
  #grpc = '';
  #place: Place = { holder: '', host: '', addresses: [], gossipAddresses: [] };
  #claim: SignedClaim | undefined;
  #role: ControllerRole = 'waiting';
  /** Gossip addresses of the controller that this process replaced. */
  #former: readonly string[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: TakeoverDeps) {
    this.#deps = deps;
    this.#startedAt = deps.now();
    this.#exchanges = new ClaimExchanges({
      ...deps,
      own: () => ({ ...this.#place, role: this.#role, claim: this.claim }),
      goneAfterMs: 3 * roundMs,
      stopping: this.#stopping.signal,
    });
  }

  get role(): ControllerRole {
    return this.#role;
  }

  /** The newest claim, as it is passed on. */
  get claim(): string | undefined {
    return this.#claim?.text;
  }

  view(): ControllerView {
    const claim = this.#claim;
    return {
      role: this.#role,
      host: this.#place.host,
      addresses: this.#place.addresses,
      term: claim?.term ?? 0,
      active: claim === undefined ? null : { host: claim.host, addresses: claim.addresses },
      standby: this.#role === 'active' ? this.#exchanges.standby() : [],
    };
  }

  /**
   * Finds this controller's role. Call it as soon as the gRPC server is bound to `grpc`: agents wait for it.
   * @throws ShoalError if an elected leader can't store its claim
   */
  async start(grpc: string): Promise<void> {
    const { store, cluster, nodes, place } = this.#deps;
    this.#grpc = grpc;
    this.#place = place(grpc);
    await this.#queue.run(async () => {
      const stored = (await getJson<StoredClaim>(store, keys.controllers))?.value;
      this.#claim = readClaim(stored?.claim, cluster.signingKey.publicKeyPem);
      const { holder, storeId = holder } = this.#place;
      if (stored?.standby === holder || stored?.standby === storeId) this.#use('standby', this.#claim);
      else await this.#review([], nodes.gossipAddresses().length === 0);
    });
    this.#callIn(0);
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    clearTimeout(this.#timer);
    await this.#queue.idle();
  }

  /** Issues the claim again if controllers were added or removed. */
  followersChanged(): void {
    if (this.#grpc === '') return;
    const { followers = [] } = this.#deps.place(this.#grpc);
    if (followers.join() === (this.#place.followers ?? []).join()) return;
    this.#place = { ...this.#place, followers };
    void this.#queueReview([]);
  }

  /** An agent connects with the newest claim that it knows. Check `role` afterwards. Never rejects. */
  async agentArrived(claim: string | undefined): Promise<void> {
    if (this.#role !== 'active' || this.#newest([claim]) !== this.#claim)
      await this.#queueReview([claim], true);
  }

  /** @throws ShoalError `failed_precondition` on standby */
  refuseOnStandby(): void {
    if (this.#role === 'standby') throw standbyError(this.view());
  }

  /** Answers a node or another controller. */
  async answer(request: ClaimMessage): Promise<ClaimMessage | undefined> {
    if (request.clusterId !== this.#deps.cluster.id || this.#grpc === '') return undefined;
    // Not awaited, because the review may call the sender.
    if (this.#newest([request.claim]) !== this.#claim) void this.#queueReview([request.claim]);
    return this.#exchanges.answer(request);
  }

  /**
   * Makes this controller the active one, in a term above all that the members know.
   * @throws ShoalError if the claim can't be stored
   */
  async takeOver(by: string): Promise<ControllerView> {
    const { claims } = await this.#exchanges.call([
      ...(this.#claim?.gossipAddresses ?? []),
      ...this.#missing(),
    ]);
    await this.#queue.run(async () => {
      const newest = this.#newest(claims);
      if (this.#role === 'active' && newest === this.#claim) return;
      // Data from before the first claim may have a copy that has begun term 1.
      const claim = this.#issue(newest === undefined ? 2 : termAfter(this.#place, newest), newest);
      await this.#store('active', claim);
      this.#use('active', claim, by);
    });
    this.#callIn(0);
    return this.view();
  }

  async #queueReview(received: readonly (string | undefined)[], isExpected = false): Promise<void> {
    await this.#queue
      .run(() => this.#review(received, isExpected))
      .catch((err: unknown) => this.#notStored(err));
  }

  /** Decides on the role again, with claims from other members. Must run in the queue. */
  async #review(received: readonly (string | undefined)[], isExpected = false): Promise<void> {
    if (this.#stopping.signal.aborted) return;
    const place = this.#place;
    const known = this.#newest(received);
    const facts = { place, role: this.#role, isExpected, startedAt: this.#startedAt };
    const decideOn = (claim: SignedClaim | undefined, hasRival: boolean) =>
      decide({ ...facts, claim, hasRival, isNews: claim !== this.#claim });
    const isClear =
      isClaimOf(place, known) || sharesStore(place, known) || decideOn(known, false).role === 'standby';
    const { claims, rivals } = await this.#exchanges.call(isClear ? [] : this.#witnesses(known));
    const newest = this.#newest([...received, ...claims]);
    const { role, term } = decideOn(newest, rivals.includes(newest?.text));
    const claim = term === undefined ? newest : this.#issue(term, newest);
    if (role === this.#role && claim === this.#claim) return;
    // Only the store knows for certain that this controller still leads.
    const isFenced = sharesStore(place, claim);
    if (isFenced) await this.#store(role, claim);
    const isStored = isFenced || (role === 'active' && claim === this.#claim);
    // A full disk must not keep a former controller active. Nodes deliver the claim again after a restart.
    this.#use(role, claim);
    this.#callIn(0);
    if (isStored) return;
    await this.#store(role, claim).catch((err: unknown) => this.#notStored(err));
  }

  #notStored(err: unknown): void {
    this.#deps.logger.error({ err }, "the controller's claim was not stored");
  }

  /** Who can show that a claim is outdated or still in use. Only the nodes know of later elections elsewhere. */
  #witnesses(claim: SignedClaim | undefined): string[] {
    const mayHaveElected = claim?.storeId !== undefined && hasChangedStore(this.#place, claim);
    return [...(claim?.gossipAddresses ?? []), ...(mayHaveElected ? this.#missing() : [])];
  }

  #newest(texts: readonly (string | undefined)[]): SignedClaim | undefined {
    let newest = this.#claim;
    for (const text of texts) {
      if (text === newest?.text) continue;
      const claim = readClaim(text, this.#deps.cluster.signingKey.publicKeyPem);
      if (claim !== undefined && supersedes(claim, newest)) newest = claim;
    }
    return newest;
  }

  #issue(term: number, replaced: SignedClaim | undefined): SignedClaim {
    const { cluster, now } = this.#deps;
    if (replaced !== undefined && replaced.term < term) this.#former = replaced.gossipAddresses;
    const issuedAt = Math.max(now(), (replaced?.issuedAt ?? 0) + 1);
    const claim: ControllerClaim = { kind: 'controller-claim', ...this.#place, term, issuedAt };
    return { ...claim, text: signStatement(claim, cluster.signingKey.privateKeyPem) };
  }

  async #store(role: ControllerRole, claim: SignedClaim | undefined): Promise<void> {
    const standby = role === 'standby' ? { standby: this.#place.storeId ?? this.#place.holder } : {};
    const stored: StoredClaim = { claim: claim?.text, ...standby };
    await this.#deps.store.transact({ writes: [putJson(keys.controllers, stored)] });
  }

  #use(role: ControllerRole, claim: SignedClaim | undefined, by: string | null = null): void {
    const before = this.view();
    this.#role = role;
    this.#claim = claim;
    this.#deps.changed({ before, after: this.view(), by });
  }

  #missing(): string[] {
    return this.#deps.nodes.gossipAddresses().flatMap(({ address, connected }) => (connected ? [] : address));
  }

  #callIn(waitMs: number): void {
    clearTimeout(this.#timer);
    if (this.#stopping.signal.aborted) return;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#round()
        .catch((err: unknown) => this.#deps.logger.error({ err }, 'disconnected nodes were not called'))
        .finally(() => this.#timer ?? this.#callIn(roundMs));
    }, waitMs).unref();
  }

  /** The active controller calls those who may not know it. One on standby reports to the active one. */
  async #round(): Promise<void> {
    const missing = this.#missing();
    const addresses = {
      active: [...this.#former, ...missing],
      standby: this.#claim?.gossipAddresses ?? [],
      waiting: [],
    }[this.#role];
    if (missing.length === 0) this.#former = [];
    const { claims } = await this.#exchanges.call(addresses);
    const place = this.#deps.place(this.#grpc);
    // Only a new address counts. One that is missing may belong to a card whose cable is out for a while.
    if (place.addresses.some((address) => !this.#place.addresses.includes(address))) this.#place = place;
    await this.#queueReview(claims);
  }
}
