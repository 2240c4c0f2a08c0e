import { isHolding, type ReleasePhase } from '../../membership/release-tags.js';

/** A client that keeps asking for an old asset must not keep a drain from becoming quiet. Milliseconds. */
const longestDrainingMs = 10_000;

/** The phases that this node announces for the services that are changing. */
export class ReleasePhases {
  readonly #phases = new Map<string, { readonly phase: ReleasePhase }>();
  readonly #changed: () => void;

  constructor(changed: () => void) {
    this.#changed = changed;
  }

  /** The latest comes last. */
  get all(): readonly (readonly [service: string, phase: ReleasePhase])[] {
    return [...this.#phases].map(([service, { phase }]) => [service, phase]);
  }

  isHeld(service: string): boolean {
    return isHolding(this.#phases.get(service)?.phase);
  }

  enter(service: string, phase: ReleasePhase): void {
    const entry = { phase };
    this.#phases.delete(service);
    this.#phases.set(service, entry);
    this.#changed();
    if (phase !== 'draining') return;
    const expire = () => this.#phases.get(service) === entry && this.enter(service, 'changing');
    setTimeout(expire, longestDrainingMs).unref();
  }

  end(service: string): void {
    if (this.#phases.delete(service)) this.#changed();
  }
}
