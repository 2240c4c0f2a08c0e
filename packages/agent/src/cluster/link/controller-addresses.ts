import {
  type ClaimMessage,
  formatAddress,
  type Logger,
  parseAddress,
  readClaim,
  ShoalError,
  type SignedClaim,
  supersedes,
} from '@shoal/common';
import { defaultControllerPort } from '../../trust/enroll/channel.js';
import {
  confirmedAddress,
  type KnownController,
  type NodeIdentity,
} from '../../trust/enroll/stored-identity.js';

/** What the addresses need. */
export interface ControllerAddressesOptions {
  /** cluster.controller */
  readonly configured: string;
  /** The further addresses, if that is a list. */
  readonly alternatives?: readonly string[];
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
  /** Ends the wait for probes, which a newer claim makes pointless. */
  #interrupt: () => void = () => undefined;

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
    const { configured, alternatives = [] } = this.#options;
    const isSingle = alternatives.length === 0 && this.#claim?.storeId === undefined;
    if (this.#attempts === 1 && this.#confirmed === configured && isSingle) return;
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
    const former = readClaim(text, this.#options.identity.manifestPublicKeyPem);
    const wasVotedOut = claim.storeId !== undefined && claim.storeId === former?.storeId;
    return new ShoalError(
      'controller-replaced',
      `the controller at ${this.#address} was replaced by the one on ${claim.host}`,
      wasVotedOut ? {} : { hint: 'stop it, or run `shoal controller take-over` on its host' },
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
    const configured = [this.#options.configured, ...(this.#options.alternatives ?? [])];
    const { term = 1, addresses = [], followers } = this.#claim ?? {};
    const leads = (address: string) =>
      addresses.includes(formatAddress(parseAddress(address, defaultControllerPort)));
    // The operator's choice of network comes first, if it is known to lead to the claim's holder.
    const chosen = configured.filter((address) => (followers === undefined ? term === 1 : leads(address)));
    const all = [...chosen, this.#confirmed, ...addresses, ...configured, ...(followers ?? [])];
    return [...new Set(all.filter((address) => address !== undefined))];
  }

  async #firstListening(candidates: readonly string[]): Promise<string> {
    const [preferred = this.#address] = candidates;
    if (candidates.length === 1) return preferred;
    const failedAt = (address: string) => this.#failed.get(address) ?? 0;
    const probes = [...candidates]
      .sort((a, b) => failedAt(a) - failedAt(b))
      .map((address) => ({ address, listens: this.#options.listens(address) }));
    const interrupted = new Promise<false>((resolve) => {
      this.#interrupt = () => resolve(false);
    });
    for (const { address, listens } of probes) {
      if (!(await Promise.race([interrupted, listens]))) continue;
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
    // The new leader may have refused this node a moment ago, as a follower.
    if (term !== before?.term) this.#failed.clear();
    this.#claim = claim;
    this.#interrupt();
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
