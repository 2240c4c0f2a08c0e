import { setImmediate as nextTurn } from 'node:timers/promises';
import type { AuditEntry, AuditResult } from '@shoal/common';
import { decodeJson, numberKey } from '../../base/store/json.js';
import type { Entry, ListOptions, Store } from '../../base/store/store.js';

/** Entries are `audit/n<number>` in the chain, and `audit/<id>` outside of it. */
export const auditPrefix = 'audit/';

/** An entry with the fields that only the controller needs. */
export interface StoredEntry extends AuditEntry {
  /** It is the outcome of the `started` entry with the same id. */
  readonly completes?: boolean;
  /** A viewer has caused it. */
  readonly byViewer?: true;
  /** The latest time of all earlier entries, if that is after `at`: clocks can be set back. */
  readonly latestAt?: number;
  /** The link to the entry before it in its lane. */
  readonly previous?: string;
}

/** The key of the entry with this number. */
export const keyOf = (sequence: number): string => `${auditPrefix}n${numberKey(sequence)}`;

/** The number in a key; undefined outside the chain. */
export function sequenceOf(key: string): number | undefined {
  return /^audit\/n0\d{11}$/.test(key) ? Number(key.slice(-12)) : undefined;
}

/** The result that an outcome's text stands for. */
export function resultOf(outcome: string): AuditResult {
  if (outcome === 'ok' || outcome === 'started') return outcome;
  return /^(unauthenticated|permission_denied):/.test(outcome) ? 'refused' : 'failed';
}

/** Reads an entry. A damaged one becomes a placeholder, so that the rest stays readable. */
export function decodeEntry(stored: Entry): StoredEntry {
  try {
    const entry = decodeJson<StoredEntry>(stored);
    const { id, at, actor, door, operation, outcome, result } = entry;
    const hasTime = typeof at === 'number' && !Number.isNaN(new Date(at).getTime());
    if (hasTime && [id, actor, door, operation, outcome, result].every((text) => typeof text === 'string'))
      return entry;
  } catch {
    // The check of the chain reports it.
  }
  const unknown = { at: 0, actor: '', door: '', operation: 'unreadable', input: null };
  return { id: stored.key, ...unknown, outcome: 'This entry is damaged', result: 'failed' };
}

/** An entry as the API returns it. */
export function viewOf({ completes, byViewer, latestAt, previous, ...view }: StoredEntry): AuditEntry {
  return view;
}

/** The stored entries, page by page. Other work runs between pages. Throws when `signal` aborts. */
export async function* auditPages(
  store: Store,
  options: ListOptions = {},
  signal?: AbortSignal,
): AsyncGenerator<readonly Entry[]> {
  let next = { limit: 250, ...options };
  for (;;) {
    signal?.throwIfAborted();
    const page = await store.list(auditPrefix, next);
    const last = page.at(-1);
    if (last === undefined) return;
    yield page;
    if (page.length < next.limit) return;
    next = { ...next, after: last.key };
    await nextTurn();
  }
}
