import { randomUUID } from 'node:crypto';
import { messageOf, ShoalError } from '@shoal/common';
import { decodeJson, numberKey, putJson } from '../store/json.js';
import type { Write } from '../store/store.js';
import type { EtcdClient, EtcdWrite } from './client.js';
import type { CallOptions } from './connection.js';
import { hasReason } from './errors.js';
import type { KeyValue } from './key-space.js';
import { type Head, headKey, journalPrefix, packWrites, splitWrites } from './layout.js';
import type { View } from './reader.js';

/** etcd accepts writes only while this key exists and was created at this revision of etcd. */
export interface Fence {
  readonly key: string;
  readonly createRevision: number;
}

const clearJournal: EtcdWrite = { type: 'delete-prefix', key: journalPrefix };
const parallelRequests = 8;

const raceError = () =>
  new ShoalError('store-write-race', 'Another process is writing to the same store in etcd');

function unknownError(cause: unknown): ShoalError {
  return new ShoalError(
    'etcd-write-unknown',
    `A change may or may not have been saved: ${messageOf(cause)}`,
    {
      hint: 'Check whether it is in effect before you repeat it.',
      cause,
    },
  );
}

/** Writes one commit on top of a view, atomically and at most once. */
export class Writer {
  readonly #client: EtcdClient;
  readonly #view: View;
  readonly #fences: readonly Fence[];
  readonly #options: CallOptions;
  #headAt: number;

  constructor(client: EtcdClient, view: View, fence: Fence | undefined, options: CallOptions) {
    this.#client = client;
    this.#view = view;
    this.#fences = fence === undefined ? [] : [{ key: fence.key, createRevision: fence.createRevision }];
    this.#options = options;
    this.#headAt = view.headAt;
  }

  /**
   * @throws ShoalError `etcd-write-unknown`. After any other error nothing was committed: `store-write-race` if
   * the view is outdated, `etcd-fenced`, or an error of etcd.
   */
  async commit(writes: readonly Write[], revision: number): Promise<void> {
    const { head, journal } = this.#view;
    if (head.journal !== undefined) await this.#applyJournal([...journal.values()], head.revision);
    if (splitWrites(writes).length === 1) return this.#advance(writes, { revision });
    const parts = splitWrites(writes, Number.POSITIVE_INFINITY);
    for (const [index, part] of parts.entries()) {
      await this.#advance(
        [{ type: 'put', key: journalPrefix + numberKey(index), value: packWrites(part) }],
        index === parts.length - 1
          ? { revision, journal: 'committed' }
          : { revision: head.revision, journal: 'partial' },
      );
    }
    // The commit is durable and visible. If this fails, the next commit repeats it and reports the error.
    await this.#applyJournal(writes, revision).catch(() => undefined);
  }

  /** Copies the journal to the entries, and removes it. Repeating a part is harmless until the head changes. */
  async #applyJournal(writes: readonly Write[], revision: number): Promise<void> {
    const parts = splitWrites(writes);
    const when = [{ key: headKey, modRevision: this.#headAt }, ...this.#fences];
    while (parts.length > 0) {
      const next = parts.splice(0, parallelRequests);
      // If a condition fails here, it also fails below.
      await Promise.all(next.map((part) => this.#client.txn({ when, writes: part }, this.#options)));
    }
    await this.#advance([clearJournal], { revision });
  }

  /** Sends one request that also replaces the head. */
  async #advance(writes: readonly EtcdWrite[], next: Omit<Head, 'request'>): Promise<void> {
    const request = randomUUID();
    const txn = {
      when: [{ key: headKey, modRevision: this.#headAt }, ...this.#fences],
      writes: [...writes, putJson(headKey, { ...next, request })],
      otherwise: [headKey],
    };
    let inDoubt = false;
    const onDoubt = (): void => {
      inDoubt = true;
    };
    let head: KeyValue | undefined;
    let failure: unknown;
    try {
      const { succeeded, revision, found } = await this.#client.txn(txn, { ...this.#options, onDoubt });
      if (succeeded) {
        this.#headAt = revision;
        return;
      }
      [head] = found;
      const isUnchanged = (head?.modRevision ?? 0) === this.#headAt;
      // Only the fence can have failed then, and it also stops attempts that are still on their way.
      if (isUnchanged) inDoubt = false;
      failure = isUnchanged ? fencedError() : raceError();
    } catch (thrown) {
      failure = thrown;
      // etcd may apply the request that crosses its quota, and still answer with an error.
      if (hasReason(thrown, 'etcd-full'))
        head = await this.#client.get(headKey, this.#options).catch(() => void onDoubt());
    }
    if (head === undefined || decodeJson<Head>(head).request !== request)
      throw inDoubt ? unknownError(failure) : failure;
    this.#headAt = head.modRevision;
  }
}

function fencedError(): ShoalError {
  return new ShoalError(
    'etcd-fenced',
    'This controller is no longer the leader, so etcd refused its change',
    {
      hint: 'Nothing was changed. Try again.',
    },
  );
}
