import { Backoff } from '@shoal/common';

/** Something new from the controller that a service should use instead of what it has in force. */
export interface Candidate {
  readonly service: string;
  /** The name of a certificate, or of another thing that is replaced. */
  readonly name: string;
  /** Identifies the new version. */
  readonly id: string;
}

/** A candidate that was part of a failed attempt. */
interface Suspect {
  readonly id: string;
  /** Empty: it failed together with others, so it may not be the cause. */
  readonly problem: string;
  readonly retryAt: number;
  readonly backoff: Backoff;
}

/**
 * Decides which candidates a rendering uses, so that one that a service refuses blocks neither the others nor
 * changes of members. New ones are tried together; after a failure, one at a time. A refused one is retried
 * after a minute, then less and less often. Times are in ms, by `Clock.elapsed`.
 */
export class CandidateSelector {
  readonly #suspects = new Map<string, Suspect>();

  /** The candidates of one service to use now, and the time until another one is due (infinity: none). */
  choose(
    candidates: readonly Candidate[],
    now: number,
  ): { readonly chosen: readonly Candidate[]; readonly againInMs: number } {
    const waits = candidates.map((candidate) => (this.#suspect(candidate)?.retryAt ?? now) - now);
    const againInMs = Math.min(...waits.filter((wait) => wait > 0));
    const untried = candidates.filter((candidate) => this.#suspect(candidate) === undefined);
    const due = candidates.filter((_, index) => (waits[index] ?? 0) <= 0);
    return { chosen: untried.length > 0 ? untried : due.slice(0, 1), againInMs };
  }

  /** A service failed with these candidates. `withinMs`: retry by then, because the version in force expires. */
  failed(
    tried: readonly Candidate[],
    problem: string,
    now: number,
    withinMs: number = Number.POSITIVE_INFINITY,
  ): void {
    for (const candidate of tried) {
      const backoff = this.#suspect(candidate)?.backoff ?? new Backoff({ first: 60_000, longest: 3_600_000 });
      const verdict =
        tried.length === 1
          ? { problem, retryAt: now + Math.min(backoff.next(), withinMs) }
          : { problem: '', retryAt: now };
      this.#suspects.set(keyOf(candidate), { id: candidate.id, backoff, ...verdict });
    }
  }

  /** Makes all refused candidates due: another configuration may accept them. */
  retryNow(): void {
    for (const [key, suspect] of this.#suspects) this.#suspects.set(key, { ...suspect, retryAt: 0 });
  }

  /** Why the service refused the candidate; empty if it didn't. */
  problem(candidate: Candidate): string {
    return this.#suspect(candidate)?.problem ?? '';
  }

  #suspect(candidate: Candidate): Suspect | undefined {
    const suspect = this.#suspects.get(keyOf(candidate));
    return suspect?.id === candidate.id ? suspect : undefined;
  }
}

function keyOf({ service, name }: Candidate): string {
  return `${service}/${name}`;
}
