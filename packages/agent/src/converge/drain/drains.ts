/** Means all services of the node. */
export const everyService = '*';

/**
 * The services of this node that load balancers shouldn't use, because an attempt will interrupt them or an
 * operator drained them. Both are announced with the gossip tag `drain`.
 */
export class Drains {
  readonly #changing = new Set<string>();
  readonly #changed: () => void;
  #asked: readonly string[] = [];
  #stopped: readonly string[] = [];

  /** `changed` is called when the tag changes. */
  constructor(changed: () => void) {
    this.#changed = changed;
  }

  /** Names for the tag, sorted; `*` alone means all. */
  get names(): readonly string[] {
    const all = new Set([...this.#changing, ...this.#asked, ...this.#stopped]);
    return all.has(everyService) ? [everyService] : [...all].sort();
  }

  has(service: string): boolean {
    return this.#changing.has(service) || this.isAsked(service);
  }

  /** Whether an operator drained or stopped the service. */
  isAsked(service: string): boolean {
    return (
      this.#stopped.includes(service) || this.#asked.includes(service) || this.#asked.includes(everyService)
    );
  }

  /** Replaces the list of services that operators drained. */
  ask(services: readonly string[]): void {
    this.#asked = [...services];
    this.#changed();
  }

  /** Replaces the list of services that operators stopped. */
  stop(services: readonly string[]): void {
    if (services.join() === this.#stopped.join()) return;
    this.#stopped = services;
    this.#changed();
  }

  /** An attempt starts to drain the service. */
  begin(service: string): void {
    this.#changing.add(service);
    this.#changed();
  }

  /** The attempt has finished with the service. An operator's drain stays. */
  end(service: string): void {
    if (this.#changing.delete(service)) this.#changed();
  }

  /** No attempt is running. */
  endAll(): void {
    if (this.#changing.size === 0) return;
    this.#changing.clear();
    this.#changed();
  }
}
