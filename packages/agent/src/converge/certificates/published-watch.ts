import { isDeepStrictEqual } from 'node:util';
import { doubledWait } from '@shoal/common';
import { fetchKids, type ServedKeyIds } from './fetch-kids.js';

/** A URL at which a service should serve a version of a set. */
export interface Publication {
  readonly url: string;
  /** `HeldKeySet.id` */
  readonly id: string;
}

/** Time between fetches in ms. It doubles from the first to the longest, and starts again with each new version. */
const firstMs = 250;
const longestMs = 10_000;

/** Measures which signing keys the services really serve. */
export class PublishedWatch {
  readonly #changed: () => void;
  #publications: readonly Publication[] = [];
  #served: ReadonlyMap<string, ServedKeyIds> = new Map();
  #watching = new AbortController();
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  /** `changed`: an answer differs from the one before. */
  constructor(changed: () => void) {
    this.#changed = changed;
  }

  /** Replaces what is watched. */
  watch(publications: readonly Publication[]): void {
    if (this.#isStopped || isDeepStrictEqual(publications, this.#publications)) return;
    this.#cancel();
    this.#publications = publications;
    this.#watching = new AbortController();
    if (publications.length > 0) void this.#look(this.#watching.signal, 0);
  }

  /** The last answer since this version came into force. */
  served(publication: Publication): ServedKeyIds {
    return this.#served.get(keyOf(publication)) ?? { unknown: `GET ${publication.url}: no answer yet` };
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  #cancel(): void {
    this.#watching.abort();
    clearTimeout(this.#timer);
  }

  async #look(signal: AbortSignal, looks: number): Promise<void> {
    const fetching = this.#publications.map(
      async (one) => [keyOf(one), await fetchKids(one.url, signal)] as const,
    );
    const served = new Map(await Promise.all(fetching));
    if (signal.aborted) return;
    const isNew = !isDeepStrictEqual(served, this.#served);
    this.#served = served;
    if (isNew) this.#changed();
    const look = (): void => void this.#look(signal, looks + 1);
    this.#timer = setTimeout(look, doubledWait(firstMs, looks, longestMs)).unref();
  }
}

function keyOf({ url, id }: Publication): string {
  return `${id} ${url}`;
}
