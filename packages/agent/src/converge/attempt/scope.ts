import type { OfferPart } from '@shoal/common';
import { unsettledServices } from '../model/failures.js';
import { covers, differsIn, type Part } from '../model/part.js';
import { revisionOf, runningWith } from '../model/running.js';
import type { ConvergeState } from '../model/state.js';
import type { StateFile } from '../model/state-file.js';
import type { AttemptBegin } from './journal.js';

export interface ScopeDeps {
  readonly state: Pick<StateFile, 'current'>;
  /** The newest offer. */
  readonly offered: () =>
    | (Pick<Part, 'manifest' | 'hash'> & { readonly parts?: readonly OfferPart[] })
    | undefined;
  /** Whether any revision's attempt changes the service. */
  readonly isChanging: (service: string) => boolean;
}

/** The services that an attempt is about. Later offers can take away those that it doesn't change. */
export class Scope {
  /** What a revision changes; nothing for other attempts. */
  readonly changes: readonly string[];
  readonly #begin: AttemptBegin;
  readonly #deps: ScopeDeps;

  constructor(begin: AttemptBegin, changes: readonly string[], deps: ScopeDeps) {
    this.changes = changes;
    this.#begin = begin;
    this.#deps = deps;
  }

  /** The services that get the offer's entry. */
  get taken(): readonly string[] {
    return this.changes.filter((name) => this.applies(name));
  }

  /** Ask before the attempt is committed. */
  get isRollback(): boolean {
    return this.changes.some((name) => this.#begin.revision < revisionOf(name, this.#deps.state.current));
  }

  /** Whether the attempt's outcome replaces what is known of the service, such as an earlier failure. */
  has(name: string): boolean {
    const begin = this.#begin;
    const { state, offered, isChanging } = this.#deps;
    if (begin.service !== undefined) return begin.service === name;
    if (this.changes.includes(name)) return true;
    return (
      covers(begin, name) &&
      !differsIn(name, begin.manifest, state.current.manifest) &&
      !isChanging(name) &&
      !offered()?.parts?.some(
        ({ services, attempt }) => attempt !== begin.attempt && services?.includes(name),
      ) &&
      !unsettledServices(state.current).includes(name)
    );
  }

  /** Whether the attempt checks the service's steps, and applies those that don't hold. */
  applies(name: string): boolean {
    const { later, gate } = this.#begin;
    return !later?.includes(name) && (gate?.onlyChanged ? this.changes.includes(name) : this.has(name));
  }

  /** What runs once these services are in force. */
  runningWith(names: readonly string[], state: ConvergeState): Pick<ConvergeState, 'manifest' | 'running'> {
    return runningWith(this.#begin, names, state, this.#deps.offered());
  }
}
