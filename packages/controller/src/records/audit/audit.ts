import { randomBytes } from 'node:crypto';
import { type AuditEntry, memoizeByIdentity, type OperationInput, type OperationOutput } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { putJson } from '../../base/store/json.js';
import type { Store, Write } from '../../base/store/store.js';
import { auditPrefix, resultOf, type StoredEntry } from './entries.js';
import { redact } from './redact.js';
import { RefusalThrottle } from './refusal-throttle.js';
import { searchAudit } from './search.js';

export { outcomeOf } from './redact.js';

/** An audit record. Its id is derived from the time. */
export interface AuditRecord {
  readonly at: number;
  /** The name is empty for unknown callers. The door is `controller` for automatic actions. */
  readonly actor: Pick<Actor, 'name' | 'address' | 'credential'> &
    Partial<Pick<Actor, 'role'>> & {
      readonly door: Actor['door'] | 'controller';
    };
  readonly operation: string;
  /** Without secrets. */
  readonly input: unknown;
  /** `ok`, `started`, or `<error code>: <message>`. */
  readonly outcome: string;
  /** Default: true for `unauthenticated`, `permission_denied`, and all failures of unknown callers. */
  readonly refused?: boolean;
  /** Default: true for the requests of an actor with the role viewer. */
  readonly byViewer?: boolean;
}

/** Characters of an input's JSON. Anyone can cause refusals, so they are kept small. */
const longestInput = { refused: 1000, other: 100_000 };
const flushMs = 60_000;

let made = 0;

/**
 * Creates an id that sorts by time: milliseconds in 13 digits, a counter that keeps the order within a
 * millisecond, and random digits so that two controllers never create the same one.
 */
function newAuditId(at: number): string {
  made = (made + 1) % 0x10000;
  return `${String(at).padStart(13, '0')}-${made.toString(16).padStart(4, '0')}${randomBytes(3).toString('hex')}`;
}

function entryOf(record: AuditRecord, id: string = newAuditId(record.at)): StoredEntry {
  const { at, actor, operation, outcome } = record;
  const { name, door, address, credential, role } = actor;
  const { byViewer = role === 'viewer' && door !== 'controller' } = record;
  const isRefused = record.refused === true || (name === '' && resultOf(outcome) === 'failed');
  const result = isRefused ? 'refused' : resultOf(outcome);
  const input = redact(JSON.stringify(record.input ?? null));
  const longest = result === 'refused' ? longestInput.refused : longestInput.other;
  return {
    id,
    at,
    actor: name.slice(0, 300),
    door,
    ...(address === undefined ? {} : { address: address.slice(0, 64) }),
    ...(credential === undefined ? {} : { credential: { kind: credential.kind, id: credential.id } }),
    operation: operation.slice(0, 100),
    input: input.length > longest ? { truncated: input.slice(0, longest) } : JSON.parse(input),
    outcome: redact(outcome).slice(0, 1000),
    result,
    ...(byViewer && { byViewer }),
  };
}

const writeOf = (entry: StoredEntry): Write => putJson(`${auditPrefix}${entry.id}`, entry);

/** The write that creates a record, to be part of the transaction of the change itself. */
export function auditWrite(record: AuditRecord): Write {
  return writeOf(entryOf(record));
}

/** The audit log in the store. */
export interface AuditLog {
  /**
   * Writes a record, or the outcome of the `started` one with this `id`. Durable when it resolves. Returns the
   * id. A new refusal never rejects: in a flood or on a full disk it is counted, and the count is written later.
   */
  record(record: AuditRecord, id?: string): Promise<string>;
  /** Writes the counted refusals now, instead of within a minute. Never rejects. */
  flush(): Promise<void>;
  /** Newest records first. */
  list(limit: number): Promise<readonly AuditEntry[]>;
  search(query: OperationInput<'audit.list'>, signal?: AbortSignal): Promise<OperationOutput<'audit.list'>>;
}

/** The audit log of a store. All callers get the same one, so that they share the limits for floods. */
export const createAuditLog: (store: Store) => AuditLog = memoizeByIdentity(newAuditLog);

function newAuditLog(store: Store): AuditLog {
  const throttle = new RefusalThrottle();
  let timer: NodeJS.Timeout | undefined;
  const write = (entry: StoredEntry) => store.transact({ writes: [writeOf(entry)] });
  const count = (entry: StoredEntry): void => {
    throttle.count(entry);
    timer ??= setTimeout(flush, flushMs).unref();
  };
  const flush = async (): Promise<void> => {
    clearTimeout(timer);
    timer = undefined;
    for (const entry of throttle.take()) await write(entry).catch(() => count(entry));
  };
  return {
    async record(record, id) {
      const entry = entryOf(record, id);
      if (id !== undefined) await write({ ...entry, completes: true });
      else if (entry.result !== 'refused') await write(entry);
      else if (throttle.admit(entry)) await write(entry).catch(() => count(entry));
      else count(entry);
      return entry.id;
    },
    flush,
    list: async (limit) => (await searchAudit(store, { limit })).entries,
    search: (query, signal) => searchAudit(store, query, signal),
  };
}
