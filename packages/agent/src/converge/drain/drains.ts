import type { RenderedSurge } from '../model/rendered.js';
import { ReleasePhases } from './release-phases.js';

type Surge = Omit<RenderedSurge, 'unit'>;

/** Means all services of the node. */
export const everyService = '*';

/** More second copies wouldn't fit into the node's tags. */
const mostSurges = 10;

/**
 * The services of this node that load balancers shouldn't use, because an attempt will interrupt them, an
 * operator drained them, their version was refused, or they reach no primary. All are announced with the gossip tag `drain`.
 */
export class Drains {
  readonly phases: ReleasePhases;
  readonly #changing = new Set<string>();
  readonly #surges = new Map<string, Surge>();
  readonly #surging = new Set<string>();
  readonly #changed: () => void;
  readonly #findStandby: () => readonly string[];
  readonly #trusted = new Set<string>();
  #standby: readonly string[] = [];
  #asked: readonly string[] = [];
  #stopped: readonly string[] = [];
  readonly #extraTimeMs = new Map<string, number>();

  /** `changed` is called when the tag changes. `findStandby`: the refused and cut-off services to drain now. */
  constructor(changed: () => void, findStandby: () => readonly string[] = () => []) {
    this.#findStandby = findStandby;
    this.#changed = changed;
    this.phases = new ReleasePhases(changed);
  }

  /** Names for the tag, sorted; `*` alone means all. */
  get names(): readonly string[] {
    const all = new Set([...this.#changing, ...this.#asked, ...this.#stopped, ...this.#standby]);
    return all.has(everyService) ? [everyService] : [...all].sort();
  }

  has(service: string): boolean {
    return this.#changing.has(service) || this.#standby.includes(service) || this.isAsked(service);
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

  /** Call it when the result of `findStandby` may have changed. */
  updateStandby(): void {
    const standby = this.#findStandby().filter((service) => !this.#trusted.has(service));
    if (standby.join() === this.#standby.join()) return;
    this.#standby = standby;
    this.#changed();
  }

  /** A refused service gets requests until `distrust`, so that an attempt can judge it again. */
  trust(service: string): void {
    this.#trusted.add(service);
    this.updateStandby();
  }

  distrust(services: readonly string[]): void {
    for (const service of services) this.#trusted.delete(service);
    this.updateStandby();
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

  /** The second copies that load balancers should know, by service. */
  get surges(): ReadonlyMap<string, Surge> {
    return this.#surges;
  }

  /** Reserves room for a second copy until it stops. False: there is none. */
  reserveSurge(service: string): boolean {
    if (this.#surging.size < mostSurges) this.#surging.add(service);
    return this.#surging.has(service);
  }

  /** Announces a service's second copy. Undefined: it is about to stop. */
  surge(service: string, ports: Surge | undefined): void {
    if (ports === undefined) this.#surges.delete(service);
    else this.#surges.set(service, ports);
    this.#surging[ports ? 'add' : 'delete'](service);
    this.#changed();
  }

  /** By how much the controller should extend the running attempt's deadline. */
  get extraTimeMs(): number {
    return [...this.#extraTimeMs.values()].reduce((sum, ms) => sum + ms, 0);
  }

  extraTimeOf(service: string): number {
    return this.#extraTimeMs.get(service) ?? 0;
  }

  needTime(service: string, ms: number): void {
    this.#extraTimeMs.set(service, (this.#extraTimeMs.get(service) ?? 0) + ms);
    this.#changed();
  }

  /** The service's attempt has ended. */
  forget(service: string): void {
    this.#extraTimeMs.delete(service);
    this.#surging.delete(service);
    this.phases.end(service);
    if (this.#surges.has(service)) this.surge(service, undefined);
    this.end(service);
  }
}
