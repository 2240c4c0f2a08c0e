import { setTimeout as delay } from 'node:timers/promises';
import { type AuditEntry, claimedName, type OperationInput, type OperationOutput } from '@shoal/common';
import type { Store } from '../../base/store/store.js';
import { auditPages, auditPrefix, decodeEntry, keyOf, sequenceOf, viewOf } from './entries.js';

type Query = OperationInput<'audit.list'>;

/** How many newer entries a page reads to find the outcomes of its `started` entries. */
const lookAhead = 1000;
const pollMs = 250;

const folded = (name: string): string => name.normalize('NFKC').toLowerCase();

function matcher({
  user,
  operation,
  result,
  since = 0,
  until = Infinity,
}: Query): (entry: AuditEntry) => boolean {
  const name = user === undefined ? undefined : folded(user);
  return (entry) =>
    entry.at >= since &&
    entry.at <= until &&
    (result === undefined || entry.result === result) &&
    (operation === undefined || `${entry.operation}.`.startsWith(`${operation}.`)) &&
    (name === undefined || folded(claimedName(entry) ?? entry.actor) === name);
}

/** A page of matching entries, the last written first. A `started` entry is left out once it has an outcome. */
export async function searchAudit(
  store: Store,
  query: Query,
  signal?: AbortSignal,
): Promise<OperationOutput<'audit.list'>> {
  const { limit = 100, before, since = 0 } = query;
  const matches = matcher(query);
  const completed = new Set<string>();
  const start = before === undefined ? {} : { after: `${auditPrefix}${before}` };
  const sequence = sequenceOf(start.after ?? '');
  if (sequence !== undefined) {
    for (const newer of await store.list(auditPrefix, { after: keyOf(sequence - 1), limit: lookAhead }))
      completed.add(decodeEntry(newer).id);
  }
  const entries: AuditEntry[] = [];
  let next = '';
  for await (const page of auditPages(store, { ...start, reverse: true })) {
    if (signal?.aborted === true) break;
    for (const stored of page) {
      const entry = decodeEntry(stored);
      if (entry.sequence !== undefined && (entry.latestAt ?? entry.at) < since) return { entries };
      if (entry.completes === true) completed.add(entry.id);
      if ((entry.result === 'started' && completed.delete(entry.id)) || !matches(entry)) continue;
      if (entries.length === limit) return { entries, next };
      entries.push(viewOf(entry));
      next = stored.key.slice(auditPrefix.length);
    }
  }
  return { entries };
}

/** Matching entries after the number `after`, until `signal` aborts. `started` ones only on request. */
export async function* followAudit(
  store: Store,
  { after, ...filter }: OperationInput<'audit.follow'> & { after: number },
  signal: AbortSignal,
): AsyncGenerator<AuditEntry> {
  const matches = matcher(filter);
  let last = keyOf(after);
  while (!signal.aborted) {
    for await (const page of auditPages(store, { after: last })) {
      for (const stored of page.filter(({ key }) => sequenceOf(key) !== undefined)) {
        last = stored.key;
        const entry = decodeEntry(stored);
        if (matches(entry) && (entry.result !== 'started' || filter.result === 'started'))
          yield viewOf(entry);
      }
      if (signal.aborted) return;
    }
    await delay(pollMs, undefined, { signal }).catch(() => undefined);
  }
}
