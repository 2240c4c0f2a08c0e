import type { Request } from '../model/part.js';
import { revisionOf, runningWith } from '../model/running.js';
import type { ConvergeState } from '../model/state.js';
import type { StateFile } from '../model/state-file.js';
import type { AttemptBegin } from './journal.js';

export interface ScopeDeps {
  readonly state: Pick<StateFile, 'current'>;
  /** The newest offer. */
  readonly offered: () => Pick<Request, 'manifest' | 'hash'> | undefined;
}

/** The services that an attempt is about. It touches no others. */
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
    return this.#begin.service === name || this.changes.includes(name);
  }

  /** Whether the attempt checks the service's steps, and applies those that don't hold. */
  applies(name: string): boolean {
    return this.has(name) && !this.#begin.later?.includes(name);
  }

  /** What runs once these services are in force. */
  runningWith(names: readonly string[], state: ConvergeState): Pick<ConvergeState, 'manifest' | 'running'> {
    return runningWith(this.#begin, names, state, this.#deps.offered());
  }
}
