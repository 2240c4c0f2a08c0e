import { createNotice, type Notice, plainText, type ShoalError } from '@shoal/common';

/** Agents try again each minute. */
const rememberedMs = 3 * 60_000;
/** A refusal that ends by itself is only reported if it lasts this long. */
const patienceMs = 90_000;
const mostHosts = 100;

interface Refusal {
  readonly error: ShoalError;
  readonly since: number;
  readonly lastAt: number;
}

/** The hosts that have a join token of this cluster, and are refused anyway. Only their own journals would show that. */
export class RefusedHosts {
  readonly #refusals = new Map<string, Refusal>();
  readonly #now: () => number;

  constructor(now: () => number) {
    this.#now = now;
  }

  refused(name: string, error: ShoalError): void {
    // Anyone could fill the status with these.
    if (error.reason === 'join-token-invalid') return;
    this.#expire();
    const [lastAt, known] = [this.#now(), this.#refusals.get(name)];
    if (known || this.#refusals.size < mostHosts)
      this.#refusals.set(name, { error, since: known?.since ?? lastAt, lastAt });
  }

  joined(name: string): void {
    this.#refusals.delete(name);
  }

  /** One for each kind of refusal, because all hosts of a group have the same. */
  notices(): Notice[] {
    this.#expire();
    const lasting = [...this.#refusals].filter(
      ([, { error, since, lastAt }]) => error.code !== 'unavailable' || lastAt - since >= patienceMs,
    );
    return [...Map.groupBy(lasting, ([, { error }]) => error.reason).values()].flatMap(
      ([first, ...others]) => {
        if (first === undefined) return [];
        const [name, { error, since }] = first;
        const hosts = others.length === 0 ? `Host ${name}` : `Host ${name} and ${others.length} more`;
        const text = plainText(
          [`${hosts} can't join: ${error.message}`, error.hint].filter(Boolean).join('. '),
          500,
        );
        return createNotice({ code: 'host-refused', subject: { kind: 'node', name }, text, at: since });
      },
    );
  }

  #expire(): void {
    for (const [name, { lastAt }] of this.#refusals)
      if (this.#now() - lastAt > rememberedMs) this.#refusals.delete(name);
  }
}
