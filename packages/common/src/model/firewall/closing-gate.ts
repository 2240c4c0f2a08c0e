import type { FirewallState } from './visitors.js';

/** How long a service is watched after it has closed by itself, ms. */
export const closingWatchMs = 600_000;

/**
 * The gate for services that close by themselves. Closing can only hurt another service by refusing it, so that fails the
 * gate. A client outside of the cluster doesn't, or whoever checks that a port is closed would open it.
 */
export class ClosingGate {
  readonly #endsAt = new Map<string, number>();
  readonly #isNode: (address: string) => boolean;

  constructor(isNode: (address: string) => boolean) {
    this.#isNode = isNode;
  }

  watch(services: readonly string[], now: number): void {
    for (const service of services) this.#endsAt.set(service, now + closingWatchMs);
  }

  /** The services that must record again. Each is returned once. */
  failed(states: readonly FirewallState[], now: number): string[] {
    return [...this.#endsAt].flatMap(([service, endsAt]) => {
      const hasFailed = now <= endsAt && states.some((state) => this.#hasRefused(service, state));
      if (hasFailed || now > endsAt) this.#endsAt.delete(service);
      return hasFailed ? service : [];
    });
  }

  #hasRefused(name: string, { visitors }: FirewallState): boolean {
    return visitors.some(
      ({ service, outcome, caller, address }) =>
        service === name && outcome === 'refused' && (caller !== '' || this.#isNode(address)),
    );
  }
}
