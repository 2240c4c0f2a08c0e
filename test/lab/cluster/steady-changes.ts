import { messageOf, type SecretView } from '@shoal/common';
import type { RestClient } from './rest-client.js';

/** A request that creates one secret. Times are from `performance.now()`. */
export interface Change {
  readonly name: string;
  readonly through: RestClient;
  readonly sentAt: number;
  readonly endedAt: number;
  /** Undefined if it was confirmed. */
  readonly error: string | undefined;
}

/** Sends changes to each controller in turn, two a second. Skips one that owes two answers. */
export class SteadyChanges {
  /** In the order of their answers. */
  readonly ended: Change[] = [];
  readonly #waiting = new Map<Promise<unknown>, RestClient>();
  readonly #timer: NodeJS.Timeout;

  constructor(clients: readonly RestClient[]) {
    let number = 0;
    this.#timer = setInterval(() => {
      number += 1;
      const client = clients[number % clients.length] as RestClient;
      if ([...this.#waiting.values()].filter((one) => one === client).length >= 2) return;
      const sent: Promise<unknown> = this.#send(`change-${number}`, client).then(() =>
        this.#waiting.delete(sent),
      );
      this.#waiting.set(sent, client);
    }, 500);
  }

  get confirmed(): Change[] {
    return this.ended.filter(({ error }) => error === undefined);
  }

  /** Waits for the remaining answers. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#waiting.keys());
  }

  /** The names of confirmed changes that this controller doesn't show. */
  async lost(client: RestClient): Promise<string[]> {
    const expected = this.confirmed.map(({ name }) => name);
    const { secrets } = await client.get<{ secrets: SecretView[] }>('secrets');
    const found = new Set(secrets.map(({ name }) => name));
    return expected.filter((name) => !found.has(name));
  }

  async #send(name: string, through: RestClient): Promise<void> {
    const sentAt = performance.now();
    const error = await through
      .post(`secrets/${name}`, { value: `value of ${name}` })
      .then(() => undefined, messageOf);
    this.ended.push({ name, through, sentAt, endedAt: performance.now(), error });
  }
}
