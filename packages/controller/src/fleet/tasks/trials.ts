import {
  type SealedResult__Output,
  type TaskClaim__Output,
  type TaskVerdict__Output,
  taskVerdict,
  trialOverheadMs,
} from '@shoal/common';
import type { CopyLease, DataCopies } from './data-copies.js';

export interface TrialsDeps {
  readonly dataCopies: Pick<DataCopies, 'lease'>;
  readonly isConnected: (node: string) => boolean;
  readonly now: () => number;
}

/** A claim that would run a migration on these databases. */
export interface TrialClaim extends Pick<TaskClaim__Output, 'id' | 'service' | 'version'> {
  readonly node: string;
  readonly databases: readonly string[];
  readonly timeoutMs: number;
}

interface Trial extends TrialClaim {
  readonly since: number;
  state: 'queued' | 'copying' | 'ready' | 'trying';
  lease?: CopyLease | undefined;
  /** Why there are no copies. */
  problem?: string | undefined;
  timer?: NodeJS.Timeout;
}

/** A node that waits claims its task each second. */
const absentMs = 30_000;

/** Gives one node at a time the copies on which it tries a service's migration. A new leader starts over. */
export class Trials {
  readonly #deps: TrialsDeps;
  readonly #byService = new Map<string, Trial>();

  constructor(deps: TrialsDeps) {
    this.#deps = deps;
  }

  /** The answer to a claim, or why there is no trial. */
  advance(claim: TrialClaim): TaskVerdict__Output | SealedResult__Output {
    const { isConnected, now } = this.#deps;
    let trial = this.#byService.get(claim.service);
    if (trial && trial.node !== claim.node && trial.version === claim.version && isConnected(trial.node))
      return taskVerdict('wait', `it is being tried on ${trial.node}`);
    // A node that claims it again has lost its trial, and may have changed the copies.
    if (trial?.id !== claim.id || trial.state === 'trying') {
      if (trial) this.#end(trial);
      trial = { ...claim, since: now(), state: 'queued' };
      this.#byService.set(claim.service, trial);
    }
    if (trial.state === 'queued') this.#copy(trial);
    const names = trial.databases.join(', ');
    if (trial.state !== 'ready' && now() - trial.since > trialOverheadMs / 2)
      trial.problem ??= `the copy of ${names} took too long`;
    if (trial.problem !== undefined) {
      this.#end(trial);
      return { outcome: 'not-tried', text: trial.problem, output: '' };
    }
    if (trial.lease === undefined || trial.state !== 'ready') {
      this.#endAfter(trial, absentMs);
      return taskVerdict('wait', trial.lease ? `copying ${names} for a trial` : `${names} has another copy`);
    }
    trial.state = 'trying';
    this.#endAfter(trial, trial.timeoutMs + trialOverheadMs);
    return { ...taskVerdict('try'), copies: { token: trial.lease.token, services: [...trial.databases] } };
  }

  /** A node has ended its trial. Returns how long that took, in ms, if it is known. */
  ended(node: string, id: string): number | undefined {
    const trial = [...this.#byService.values()].find((one) => one.node === node && one.id === id);
    if (trial) this.#end(trial);
    return trial && Math.max(0, this.#deps.now() - trial.since);
  }

  #copy(trial: Trial): void {
    const lease = this.#deps.dataCopies.lease(trial.databases);
    if (lease === undefined) return;
    [trial.lease, trial.state] = [lease, 'copying'];
    void Promise.all(trial.databases.map((service) => lease.start(service, 'live'))).then((results) => {
      trial.problem ??= results.find(({ outcome }) => outcome !== 'restored')?.text;
      trial.state = 'ready';
    });
  }

  #endAfter(trial: Trial, ms: number): void {
    clearTimeout(trial.timer);
    trial.timer = setTimeout(() => this.#end(trial), ms).unref();
  }

  #end(trial: Trial): void {
    clearTimeout(trial.timer);
    this.#byService.delete(trial.service);
    void trial.lease?.release();
  }
}
