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
  #known = { after: 0, spans: new Map<string, Span[]>() };

  constructor(revisions: Pick<Revisions, 'pages'>) {
    this.#revisions = revisions;
  }

  /** By name, oldest first. */
  async read(): Promise<ReadonlyMap<string, readonly Span[]>> {
    const known = this.#known;
    for await (const page of this.#revisions.pages({ after: known.after })) {
      // Another request may have read them in the meantime.
      for (const record of page.filter(({ number }) => number > known.after)) {
        add(known.spans, record);
        known.after = record.number;
      }
    }
    return known.spans;
  }

  /** Call it when revisions were removed. */
  forget(): void {
    this.#known = { after: 0, spans: new Map() };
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
