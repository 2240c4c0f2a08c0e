import type { RevisionRecord, Revisions } from '../manifests/revisions.js';

/** Consecutive revisions that use the same version of a secret. */
export interface Span {
  readonly version: string;
  readonly first: number;
  last: number;
}

/**
 * Which revisions use each secret. It reads each revision once, and its size grows with the changes of secrets, not
 * with the revisions.
 */
export class SecretHistory {
  readonly #revisions: Pick<Revisions, 'pages'>;
  readonly #spans = new Map<string, Span[]>();
  /** The last revision that was read. */
  #after = 0;

  constructor(revisions: Pick<Revisions, 'pages'>) {
    this.#revisions = revisions;
  }

  /** By name, oldest first. */
  async read(): Promise<ReadonlyMap<string, readonly Span[]>> {
    for await (const page of this.#revisions.pages({ after: this.#after })) {
      // Another request may have read them in the meantime.
      for (const record of page.filter(({ number }) => number > this.#after)) {
        add(this.#spans, record);
        this.#after = record.number;
      }
    }
    return this.#spans;
  }

  /** Leaves out a revision that was removed from the store. */
  forget({ number, secrets = {} }: RevisionRecord): void {
    const without = (span: Span): Span[] =>
      [
        { ...span, last: Math.min(span.last, number - 1) },
        { ...span, first: Math.max(span.first, number + 1) },
      ].filter(({ first, last }) => first <= last);
    for (const name of Object.keys(secrets))
      this.#spans.set(name, this.#spans.get(name)?.flatMap(without) ?? []);
  }
}

function add(spans: Map<string, Span[]>, { number, secrets = {} }: RevisionRecord): void {
  for (const [name, version] of Object.entries(secrets)) {
    const own = spans.get(name) ?? [];
    const newest = own.at(-1);
    if (newest?.version === version && newest.last === number - 1) newest.last = number;
    else {
      own.push({ version, first: number, last: number });
      spans.set(name, own);
    }
  }
}
