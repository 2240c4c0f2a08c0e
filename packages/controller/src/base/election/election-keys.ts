import type { EtcdClient, EtcdWrite } from '../etcd/client.js';
import { EtcdStore, type EtcdStoreOptions } from '../etcd/etcd-store.js';
import { observe } from '../etcd/observe.js';
import type { Leader, Member } from '../roster/roster.js';
import { decodeJson } from '../store/json.js';
import type { Compare, Entry, Store } from '../store/store.js';

const prefix = 'election/';
/** Long enough to try three members of etcd. */
const call = { timeoutMs: 3500 };

/** `leader`, `next` and `alive` are bound to a controller's lease. */
export const electionKeyNames = {
  leader: 'election/leader',
  /** The successor that the last leader chose. */
  next: 'election/next',
  storeId: 'election/id',
  member: (name: string): string => `election/members/${name}`,
  alive: (name: string): string => `election/alive/${name}`,
  removed: ({ name, id }: Pick<Member, 'name' | 'id'>): string => `election/removed/${name}/${id}`,
} as const;

/** What a controller publishes about itself. */
export type MemberRecord = Omit<Member, 'alive'>;

/** A registered controller. */
export interface Candidate extends Member {
  /** The lease of its newest process. */
  readonly lease: number;
  /** Lower for controllers that joined earlier. */
  readonly joined: number;
}

/** The election keys at one revision. */
export interface ElectionState {
  readonly revision: number;
  readonly members: readonly Candidate[];
  readonly leader: (Candidate & Leader) | undefined;
  readonly entries: ReadonlyMap<string, Entry>;
}

function standingOf(revision: number, all: readonly Entry[]): ElectionState {
  const entries = new Map(all.map((entry) => [entry.key, entry]));
  const members = all
    .filter(({ key }) => key.startsWith(electionKeyNames.member('')))
    .map((entry): Candidate => {
      const record = decodeJson<MemberRecord & { lease: number }>(entry);
      return {
        ...record,
        alive: entries.has(electionKeyNames.alive(record.name)),
        joined: entry.createRevision,
      };
    });
  const key = entries.get(electionKeyNames.leader);
  const holder = key && members.find(({ lease }) => lease === decodeJson<number>(key));
  return { revision, members, entries, leader: key && holder && { ...holder, term: key.createRevision } };
}

/** The condition that a key is still as it was read. */
export function unchanged({ entries }: ElectionState, key: string): Compare {
  return { key, modRevision: entries.get(key)?.modRevision ?? 0 };
}

/** The keys in etcd through which controllers find each other. Calls fail within seconds if it doesn't answer. */
export class ElectionKeys {
  readonly #client: EtcdClient;

  constructor(client: EtcdClient) {
    this.#client = client;
  }

  /** Returns the id of a new lease. */
  grant(ttlS: number): Promise<number> {
    return this.#client.grant(ttlS, call);
  }

  /** False: the lease has ended. */
  async renew(lease: number): Promise<boolean> {
    return (await this.#client.keepAlive(lease, call)) > 0;
  }

  revoke(lease: number): Promise<void> {
    return this.#client.revoke(lease, call);
  }

  /** Who takes part and who leads, confirmed by a quorum. */
  async read(): Promise<ElectionState> {
    const { keys } = this.#client;
    const { header, pairs } = await this.#client.read(keys.under(prefix), 0, call);
    return standingOf(
      header.revision,
      pairs.flatMap((pair) => keys.tryOpen(pair) ?? []),
    );
  }

  /** Writes if the conditions hold. The next `read` shows whether they did. */
  async commit(when: readonly Compare[], writes: readonly EtcdWrite[]): Promise<void> {
    await this.#client.txn({ when, writes }, call);
  }

  /** Writes only if this term still lasts. Returns whether it did. */
  async commitIn(term: number, writes: readonly EtcdWrite[]): Promise<boolean> {
    const when = [{ key: electionKeyNames.leader, createRevision: term }];
    return (await this.#client.txn({ when, writes }, call)).succeeded;
  }

  /** Reports changes until the signal aborts. */
  watch(signal: AbortSignal, onChange: () => void): void {
    void observe(this.#client, prefix, { signal, onChange });
  }

  /** The cluster's store. etcd accepts its writes only during this term. */
  storeOf(term: number, options: EtcdStoreOptions): Promise<Store> {
    return EtcdStore.open(this.#client, {
      ...options,
      fence: { key: electionKeyNames.leader, createRevision: term },
    });
  }
}

/** A write of a key that is deleted when the lease ends. */
export function putLeased(key: string, value: unknown, lease: number): EtcdWrite {
  return { type: 'put', key, value: Buffer.from(JSON.stringify(value)), lease };
}

/** The value of a key; undefined if it is absent. */
export function valueIn<T>({ entries }: ElectionState, key: string): T | undefined {
  const entry = entries.get(key);
  return entry && decodeJson<T>(entry);
}
