import { decodeJson } from '../store/json.js';
import type { Entry, Write } from '../store/store.js';
import type { EtcdClient, Read } from './client.js';
import type { CallOptions } from './connection.js';
import { keyAfter, type Span } from './key-space.js';
import { lastPairs } from './last-pairs.js';
import { dataPrefix, entryOf, type Head, headKey, journalPrefix, unpackWrites } from './layout.js';
import type { Pair, RangeResponse } from './wire.js';

/** The store at one revision of etcd. */
export interface View {
  readonly at: number;
  readonly head: Head;
  /** The revision of etcd at which the head was written. 0: the store is empty. */
  readonly headAt: number;
  /** Committed writes that may not have reached their keys yet, by key. */
  readonly journal: ReadonlyMap<string, Write>;
  readonly found: readonly RangeResponse[];
}

/** Reads entries. It sees a commit completely or not at all, even if its writer crashed halfway. */
export class Reader {
  readonly #client: EtcdClient;
  readonly #options: CallOptions;
  #cached: { readonly revision: number; readonly journal: View['journal'] } | undefined;

  /** The newest revision of the store that this process has read or written. */
  #newest: number | undefined;

  /** With `options.local`, any member that has the newest known revision may answer. Only the leader knows it. */
  constructor(client: EtcdClient, options: CallOptions) {
    this.#client = client;
    this.#options = options;
  }

  /** Later reads will return nothing older than this revision. */
  saw(revision: number): void {
    this.#newest = Math.max(this.#newest ?? 0, revision);
  }

  /** The current state, with the results of some reads in it. */
  async view(reads: readonly Read[] = []): Promise<View> {
    const newest = this.#newest;
    const local = this.#options.local === true && newest !== undefined;
    let view = await this.#view(reads, local);
    if (local && view.head.revision < newest) view = await this.#view(reads, false);
    this.saw(view.head.revision);
    return view;
  }

  async #view(reads: readonly Read[], local: boolean): Promise<View> {
    const { keys } = this.#client;
    const all = [{ from: keys.full(headKey) }, ...reads];
    const { revision: at, found } = await this.#client.readAll(all, 0, { ...this.#options, local });
    const pair = found.shift()?.pairs[0];
    const head = pair ? decodeJson<Head>(keys.open(pair)) : { revision: 0, request: '' };
    return { at, head, headAt: pair?.modRevision ?? 0, journal: await this.#journal(head, at), found };
  }

  /** The current entries of some keys. */
  async entries(
    names: readonly string[],
  ): Promise<{ readonly view: View; readonly entries: Map<string, Entry | undefined> }> {
    const { keys } = this.#client;
    const view = await this.view(names.map((name) => ({ from: keys.full(dataPrefix + name) })));
    const entry = (name: string, pair: Pair | undefined): Entry | undefined => {
      const write = view.journal.get(dataPrefix + name);
      if (write !== undefined) return write.type === 'put' ? entryOf(write) : undefined;
      return pair && entryOf(keys.open(pair));
    };
    return {
      view,
      entries: new Map(names.map((name, index) => [name, entry(name, view.found[index]?.pairs[0])])),
    };
  }

  /** See `Store.list`. Default of `within`: the current state. */
  async list(prefix: string, page: Page, within?: View): Promise<Entry[]> {
    const { keys } = this.#client;
    const span = this.#spanOf(prefix, page);
    if (span.from.compare(span.to) >= 0) return [];
    const view = within ?? (await this.view([{ ...span, limit: page.limit }]));
    const overrides = [...view.journal.values()].filter((write) => {
      const key = keys.full(write.key);
      return key.compare(span.from) >= 0 && key.compare(span.to) < 0;
    });
    const limit = page.limit + overrides.filter((write) => write.type === 'delete').length;
    const entries = (await this.#pairs(view, span, { ...page, limit }))
      .map((pair) => keys.open(pair))
      .filter(({ key }) => !view.journal.has(key))
      .map(entryOf)
      .concat(overrides.filter((write) => write.type === 'put').map(entryOf));
    if (overrides.length > 0) entries.sort((a, b) => Buffer.from(a.key).compare(Buffer.from(b.key)));
    return (page.reverse ? entries.reverse() : entries).slice(0, page.limit);
  }

  async #pairs({ found: [first], at }: View, span: Span, { limit, reverse }: Page): Promise<readonly Pair[]> {
    if (first !== undefined && first.pairs.length === first.count) return first.pairs;
    if (reverse) return lastPairs(this.#client, span, limit, at, this.#options);
    if (first?.pairs.length === limit) return first.pairs;
    return (await this.#client.read({ ...span, limit }, at, this.#options)).pairs;
  }

  #spanOf(prefix: string, { after, reverse }: Page): Span {
    const { from, to } = this.#client.keys.under(dataPrefix + prefix);
    if (after === undefined) return { from, to };
    const edge = this.#client.keys.full(dataPrefix + after);
    if (reverse) return { from, to: edge.compare(to) < 0 ? edge : to };
    return { from: edge.compare(from) < 0 ? from : keyAfter(edge), to };
  }

  async #journal({ journal: state, revision }: Head, at: number): Promise<View['journal']> {
    if (state !== 'committed') {
      this.#cached = undefined;
      return new Map();
    }
    if (this.#cached?.revision !== revision) {
      const { keys } = this.#client;
      const { pairs } = await this.#client.read(keys.under(journalPrefix), at, this.#options);
      const writes = pairs.flatMap((pair) => unpackWrites(keys.open(pair).value));
      this.#cached = { revision, journal: new Map(writes.map((write) => [write.key, write])) };
    }
    return this.#cached.journal;
  }
}

interface Page {
  readonly limit: number;
  readonly after?: string | undefined;
  readonly reverse?: boolean;
}
