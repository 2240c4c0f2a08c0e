import { consumerNamePattern, type TokenRule, tokenTerms } from '@shoal/common';
import { errors, jwtVerify } from 'jose';
import { ProviderKeys } from './provider-keys.js';

/** Whom a valid token names, and how long a load balancer may rely on that, in seconds. */
export interface Bearer {
  readonly consumer: string;
  readonly seconds: number;
}

/** So a key that the provider has withdrawn ends soon. */
const mostSeconds = 300;
const isName = new RegExp(consumerNamePattern);

/** Verifies the bearer tokens of one rule. */
export class TokenVerifier {
  readonly #rule: TokenRule;
  readonly #keys: ProviderKeys;

  constructor(rule: TokenRule, clusterCa: () => string) {
    this.#rule = rule;
    this.#keys = new ProviderKeys(rule, clusterCa);
  }

  /** Undefined: it isn't valid. Rejects if the provider's keys are needed, and can't be read. */
  async verify(token: string): Promise<Bearer | undefined> {
    const { issuer, audience, claim } = tokenTerms(this.#rule);
    try {
      // The provider's clock may be a little ahead.
      const options = { issuer, audience, requiredClaims: ['exp'], clockTolerance: 30 };
      const { payload } = await jwtVerify(token, this.#keys.find, options);
      const [consumer, seconds] = [payload[claim], Math.floor((payload.exp ?? 0) - Date.now() / 1000)];
      if (typeof consumer !== 'string' || !isName.test(consumer) || seconds < 0) return undefined;
      return { consumer, seconds: Math.min(seconds, mostSeconds) };
    } catch (error) {
      if (error instanceof errors.JOSEError) return undefined;
      throw error;
    }
  }
}
