import { mainPortOf } from '../model/listening-ports.js';
import { entryIn, namesIn, type Part } from '../model/part.js';
import type { ConvergeState } from '../model/state.js';
import { changesOf, type PendingOffer } from './pending-offer.js';

/**
 * The order of an offer's parts. Rollouts need none: the controller keeps related ones apart, unless one is urgent and must not
 * wait. But a node that joins or returns also has to catch up with the *rest*: the services that are in no rollout.
 */
export class PartOrder {
  readonly #offer: PendingOffer;
  readonly #state: ConvergeState;
  /** The services of the rollouts. */
  readonly #released: ReadonlySet<string>;
  readonly #names: readonly string[];

  constructor(offer: PendingOffer, state: ConvergeState) {
    const { parts = [], manifest } = offer;
    // The rest has a part for each good revision. The one without names has their attempt, and the newest revision.
    const rest = parts.find(({ services = [] }) => services.length === 0);
    const rollouts = parts.filter(
      ({ attempt, revision }) =>
        !rest || attempt !== rest.attempt || Number(revision) > Number(rest.revision),
    );
    this.#offer = offer;
    this.#state = state;
    this.#released = new Set(rollouts.flatMap(({ services = [] }) => services));
    this.#names = namesIn(manifest);
  }

  /**
   * Puts the rest's changes in the manifest's order, after its removals. A rollout comes before the first one that needs it,
   * or else last. That can split a part of the rest, but then no part has to wait for a later one.
   */
  sort(parts: readonly Part[]): Part[] {
    const changes = new Map(parts.map((part) => [part, changesOf(part, this.#state)]));
    const left = new Set(parts);
    const isRollout = ({ services }: Part): boolean => services.some((name) => this.#released.has(name));
    const due = [...changes]
      .flatMap(([part, names]) => (isRollout(part) ? [] : names.map((name) => ({ part, name }))))
      .sort((a, b) => this.#names.indexOf(a.name) - this.#names.indexOf(b.name));
    const pieces: { readonly part: Part; readonly services: string[] }[] = [];
    for (const { part, name } of due) {
      for (const other of [...left].filter(isRollout)) {
        if (!changes.get(other)?.some((one) => this.#mayNeed(name, one))) continue;
        left.delete(other);
        pieces.push({ part: other, services: [...other.services] });
      }
      // The first piece of a part also gets its unchanged services.
      const unchanged = left.delete(part)
        ? part.services.filter((one) => !changes.get(part)?.includes(one))
        : [];
      if (pieces.at(-1)?.part !== part) pieces.push({ part, services: unchanged });
      pieces.at(-1)?.services.push(name);
    }
    return [...pieces.map(({ part, services }) => ({ ...part, services })), ...left];
  }

  /** Whether the change of a service has to wait for that of `other`. `isPostponed`: that one waits for a retry. */
  follows(name: string, other: string, isPostponed = false): boolean {
    const released = [name, other].filter((one) => this.#released.has(one)).length;
    // The pieces of the rest keep their order.
    if (released !== 1) return released === 0;
    if (this.#takesPort(name) && this.#leavesPort(other)) return true;
    // Retries may never end, so they only hold back a service that certainly can't run yet.
    return isPostponed ? this.#isNew(other) && this.#uses(name, other) : this.#mayNeed(name, other);
  }

  /** A manifest is in the order of `needs`, but doesn't list them. So a new service may need any earlier new one. */
  #mayNeed(name: string, other: string): boolean {
    const isEarlier = this.#names.indexOf(other) < this.#names.indexOf(name);
    return this.#uses(name, other) || (isEarlier && this.#isNew(name) && this.#isNew(other));
  }

  #uses(name: string, other: string): boolean {
    const { addresses = [], tunnels = [] } = entryIn(this.#offer.manifest, name) ?? {};
    return tunnels.includes(other) || addresses.some(({ service }) => service === other);
  }

  #isNew(name: string): boolean {
    return this.#names.includes(name) && entryIn(this.#state.manifest, name) === undefined;
  }

  #takesPort(name: string): boolean {
    return this.#isNew(name) || (this.#names.includes(name) && this.#changesPort(name));
  }

  #leavesPort(name: string): boolean {
    return !this.#names.includes(name) || (!this.#isNew(name) && this.#changesPort(name));
  }

  #changesPort(name: string): boolean {
    return mainPortOf(this.#state.manifest, name) !== mainPortOf(this.#offer.manifest, name);
  }
}
