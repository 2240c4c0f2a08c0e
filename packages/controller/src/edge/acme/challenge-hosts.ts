import type { Challenges } from '@shoal/common';
import type { ChallengeAnswers } from '../../fleet/certificate-delivery/certificate-delivery.js';
import type { Accounts } from './accounts.js';
import type { OrderSettings } from './order-settings.js';

/** Makes all balancers answer HTTP-01 challenges for exactly these hosts. */
export type AnswerChallenges = (challenges: Challenges, signal: AbortSignal) => Promise<ChallengeAnswers>;

/** What `ChallengeHosts` needs. */
export interface ChallengeHostsDeps {
  readonly accounts: Pick<Accounts, 'thumbprint'>;
  /** Of all certificates, and of the orders in progress. */
  readonly orders: () => readonly OrderSettings[];
  readonly answerChallenges: AnswerChallenges;
  readonly signal: AbortSignal;
}

/** Keeps the balancers' list of hosts for HTTP-01 up to date. */
export class ChallengeHosts {
  readonly #deps: ChallengeHostsDeps;
  #sent: string | undefined;

  constructor(deps: ChallengeHostsDeps) {
    this.#deps = deps;
  }

  /** Sends the list, and waits for the balancers. */
  async announce(): Promise<ChallengeAnswers> {
    const { accounts, answerChallenges, signal } = this.#deps;
    const thumbprint = await accounts.thumbprint();
    const hosts = this.#hosts();
    this.#sent = hosts.join();
    // Without an account key, nothing was ever ordered.
    if (thumbprint === undefined) return { answering: [], missing: [] };
    return answerChallenges({ thumbprint, hosts }, signal).catch((error: unknown) => {
      this.#sent = undefined;
      throw error;
    });
  }

  /** Sends the list if it has changed, or if this controller hasn't sent it yet. */
  async update(): Promise<void> {
    if (this.#hosts().join() !== this.#sent) await this.announce();
  }

  #hosts(): string[] {
    const orders = this.#deps.orders().filter(({ dnsProvider }) => dnsProvider === undefined);
    return [...new Set(orders.flatMap(({ hosts }) => hosts))].sort();
  }
}
