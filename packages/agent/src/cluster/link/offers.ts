import {
  type FullOfferRequest,
  type Logger,
  type Manifest,
  manifestContent,
  type NodeReport,
  type Offer__Output,
  ShoalError,
  type StepEvent,
} from '@shoal/common';
import type { Converger } from '../../converge/converger.js';
import type { NodeIdentity } from '../../trust/enroll/stored-identity.js';
import { openSealed } from '../../trust/secrets/open-sealed.js';
import { type Refusal, refusalEvent, withRefusal } from './refusal.js';
import { verifyOffer } from './verify-offer.js';

/** What the handling of offers needs. */
export interface OffersOptions {
  readonly logger: Logger;
  readonly converger: Pick<Converger, 'offer' | 'held'>;
  /** Why manifests are rejected, for people; undefined: they are accepted. */
  refuses(): string | undefined;
  /** An offer was rejected; the report has changed, too. */
  refused(event: StepEvent): void;
  /** An offer contains differences or compressed content, and they can't be used. */
  needsWhole(request: FullOfferRequest): void;
}

/**
 * Largest manifest content that is kept in memory, bytes; larger ones are created from the manifest again.
 */
const keptContent = 128 * 1024;

/** Verifies the manifests that the controller offers, and passes them to the converger or rejects them. */
export class Offers {
  readonly #options: OffersOptions;
  #refusal: Refusal | undefined;
  /** Content of the last offered manifest, so that a delta can be applied quickly. */
  #newest: { readonly hash: string; readonly content: Buffer } | undefined;
  /** An offer that arrived while manifests were rejected. */
  #heldBack: { readonly offer: Offer__Output; readonly identity: NodeIdentity } | undefined;

  constructor(options: OffersOptions) {
    this.#options = options;
  }

  /** `identity`: the one of this connection, because the controller encrypts secrets for its certificate. */
  receive(offer: Offer__Output, identity: NodeIdentity): void {
    const { hash, revision } = offer;
    try {
      const { manifest, content } = verifyOffer(offer, identity, (known) => this.#contentOf(known));
      this.#newest = content.length > keptContent ? undefined : { hash, content };
      const reason = this.#options.refuses();
      if (reason === undefined) this.#accept(offer, manifest, identity);
      else {
        this.#heldBack = { offer, identity };
        this.#refuse(offer, 'lease', reason);
      }
    } catch (thrown) {
      const reason = ShoalError.from(thrown).message;
      if (offer.delta === null && !offer.compressed) this.#refuse(offer, 'signature', reason);
      else {
        // A failed delta or decompression doesn't mean that the manifest is invalid.
        this.#options.logger.warn({ revision, reason }, 'requesting the full manifest');
        this.#options.needsWhole({ hash, revision, reason });
      }
    }
  }

  /** Manifests are accepted again: applies the offer that was held back. */
  resume(): void {
    const heldBack = this.#heldBack;
    this.#heldBack = undefined;
    if (heldBack !== undefined) this.receive(heldBack.offer, heldBack.identity);
  }

  /** The connection was closed. The next one offers again what was held back. */
  closed(): void {
    this.#heldBack = undefined;
  }

  /** Adds the last rejected offer to a report. */
  addTo(report: NodeReport): NodeReport {
    return withRefusal(report, this.#refusal);
  }

  #accept(offer: Offer__Output, manifest: Manifest, identity: NodeIdentity): void {
    this.#refusal = undefined;
    const { hash, attempt, gate, parts, mixed } = offer;
    const secrets = openSealed(offer.secrets, identity);
    const judged = gate === null ? {} : { gate };
    this.#options.converger.offer(manifest, hash, {
      attempt,
      secrets,
      ...judged,
      parts,
      isMixed: mixed,
    });
  }

  #refuse({ hash, revision, attempt }: Offer__Output, step: string, message: string): void {
    this.#refusal = { hash, revision, attempt, message, step };
    this.#options.logger.error({ revision, reason: message }, 'an offered revision was rejected');
    this.#options.refused(refusalEvent(this.#refusal, Date.now()));
  }

  #contentOf(hash: string): Buffer | undefined {
    if (this.#newest?.hash === hash) return this.#newest.content;
    const held = this.#options.converger.held(hash);
    return held === undefined ? undefined : manifestContent(held);
  }
}
