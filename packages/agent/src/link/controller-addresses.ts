import {
  type ClaimMessage,
  type Logger,
  readClaim,
  ShoalError,
  type SignedClaim,
  supersedes,
} from '@shoal/common';
import { confirmedAddress, type KnownController, type NodeIdentity } from '../enrol/stored-identity.js';

/** What the addresses need. */
export interface ControllerAddressesOptions {
  /** cluster.controller */
  readonly configured: string;
  readonly identity: Pick<NodeIdentity, 'clusterId' | 'manifestPublicKeyPem' | 'controller'>;
  readonly logger: Logger;
  /** Must not reject. */
  save(known: KnownController): Promise<void>;
  /** Whether a controller of this cluster listens at an address. */
  listens(address: string): Promise<boolean>;
  /** Exchanges claims with a few other members. */
  askPeers(request: ClaimMessage): readonly Promise<ClaimMessage | undefined>[];
  /** Another member delivered a newer claim. */
  moved(): void;
}

/** Knows which controller manages the cluster, chooses one of its addresses, and refuses former controllers. */
export class ControllerAddresses {
  readonly #options: ControllerAddressesOptions;
  #claim: SignedClaim | undefined;
  /** Where the claim's holder last accepted this node, or what the operator has configured since. */
  #confirmed: string | undefined;
  /** When addresses were last dialed in vain, by number of attempt. A former controller may listen there. */
  readonly #failed = new Map<string, number>();
  #attempts = 0;
  #address: string;

  constructor(options: ControllerAddressesOptions) {
    const { configured, identity } = options;
    const known = identity.controller;
    this.#options = options;
    this.#claim = readClaim(known?.claim, identity.manifestPublicKeyPem);
    this.#confirmed = confirmedAddress(known, configured);
    this.#address = this.#confirmed ?? configured;
  }

  /** The address in use, host or host:port. */
  get address(): string {
    return this.#address;
  }

  /** The newest claim, as it is passed on. */
  get claim(): string | undefined {
    return this.#claim?.text;
  }

  /** Chooses the address for the next attempt to connect: the most preferred one at which a controller listens. */
  async choose(): Promise<void> {
    this.#attempts += 1;
    if (this.#attempts === 1 && this.#confirmed === this.#options.configured) return;
    let claim: SignedClaim | undefined;
    do {
      claim = this.#claim;
      this.#address = await this.#firstListening(this.#candidates());
    } while (claim !== this.#claim);
  }

  /** An attempt failed. Other members may know that the controller has moved. */
  search({ code }: Pick<ShoalError, 'code'>): void {
    // A controller that is busy, or doesn't know this node yet, is still the right one.
    if (code === 'resource_exhausted' || code === 'unauthenticated') this.#failed.delete(this.#address);
    for (const answer of this.#options.askPeers(this.#message())) {
      void answer.then((message) => this.#fromMember(message?.claim));
    }
  }

  /** Answers another member or a controller. */
  answer(request: ClaimMessage): ClaimMessage | undefined {
    if (request.clusterId !== this.#options.identity.clusterId) return undefined;
    this.#fromMember(request.claim);
    return this.#message();
  }

  /** Checks the claim that the connected controller sent. Returns an error if that is a former controller. */
  check(text: string | undefined): ShoalError | undefined {
    this.#learn(text);
    const claim = this.#claim;
    if (claim === undefined || claim.text === text) return undefined;
    // Older versions send no claim. The present controller may have been downgraded to one.
    if (text === undefined && (claim.term === 1 || this.#address === this.#confirmed)) return undefined;
    return new ShoalError(
      'controller-replaced',
      `the controller at ${this.#address} was replaced by the one on ${claim.host}`,
      { hint: 'stop it, or run `shoal controller take-over` on its host' },
    );
  }

  /** The controller at the present address accepted this node. */
  confirm(): void {
    this.#failed.clear();
    if (this.#confirmed === this.#address) return;
    this.#confirmed = this.#address;
    this.#save();
  }

  #candidates(): string[] {
    const { configured } = this.#options;
    const { term = 1, addresses = [] } = this.#claim ?? {};
    // Until the first takeover, the operator's choice of network comes first.
    const all = [term === 1 ? configured : undefined, this.#confirmed, ...addresses, configured];
    return [...new Set(all.filter((address) => address !== undefined))];
  }

  async #firstListening(candidates: readonly string[]): Promise<string> {
    const [preferred = this.#address] = candidates;
    if (candidates.length === 1) return preferred;
    const failedAt = (address: string) => this.#failed.get(address) ?? 0;
    const probes = [...candidates]
      .sort((a, b) => failedAt(a) - failedAt(b))
      .map((address) => ({ address, listens: this.#options.listens(address) }));
    for (const { address, listens } of probes) {
      if (!(await listens)) continue;
      // It counts as failed until it is confirmed.
      this.#failed.set(address, this.#attempts);
      return address;
    }
    return preferred;
  }

  #fromMember(text: string | undefined): void {
    if (this.#learn(text)) this.#options.moved();
  }

  #learn(text: string | undefined): boolean {
    const before = this.#claim;
    if (text === before?.text) return false;
    const claim = readClaim(text, this.#options.identity.manifestPublicKeyPem);
    if (claim === undefined || !supersedes(claim, before)) return false;
    const { term, host, addresses, holder } = claim;
    if (holder !== before?.holder) this.#confirmed = undefined;
    this.#claim = claim;
    this.#options.logger.info({ term, host, addresses }, "received the controller's addresses");
    this.#save();
    return true;
  }

  #save(): void {
    const { configured, save } = this.#options;
    if (this.#claim !== undefined)
      void save({ claim: this.#claim.text, address: this.#confirmed, configured });
  }

  #message(): ClaimMessage {
    return { clusterId: this.#options.identity.clusterId, claim: this.claim };
  }
}
