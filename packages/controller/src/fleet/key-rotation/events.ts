import { utcTime } from '@shoal/common';
import type { KeyRecord, KeySet } from '../../records/signing-keys/key-set.js';
import { dueAt } from '../../records/signing-keys/machine.js';

/** A step in the life of a set, for the timeline. */
export interface KeyEvent {
  readonly text: string;
  readonly by?: string;
  readonly severity?: 'warning';
}

/** What happened between two states of a set. */
export function keyEvents(before: KeySet | undefined, after: KeySet): KeyEvent[] {
  const { name, keys, history } = after;
  const known = (kid: string): KeyRecord | undefined => before?.keys.find((key) => key.kid === kid);
  const gone = history.filter(({ kid }) => known(kid) !== undefined);
  const by = keys.at(-1)?.createdBy ?? '';
  if (before === undefined) return [{ by, text: `${by} created signing key ${name}` }];
  if (gone.some(({ state }) => state === 'revoked')) {
    const text = `${by} replaced all keys of signing key ${name} at once. Their tokens will be refused`;
    return [{ by, text, severity: 'warning' }];
  }
  const steps = [
    ...keys.flatMap((key) => stepOf(after, known(key.kid), key)),
    ...gone.map(({ kid, activatedAt }) => ({
      text: `${kid} was removed, because ${activatedAt === null ? 'the spec has another algorithm' : 'its last token has expired'}`,
    })),
  ];
  return steps.map((step) => ({ ...step, text: `Signing key ${name}: ${step.text}` }));
}

function stepOf(set: KeySet, before: KeyRecord | undefined, key: KeyRecord): KeyEvent[] {
  const { kid, state, createdBy: by } = key;
  if (before === undefined && state === 'next') return [{ by, text: `${by} published the new key ${kid}` }];
  if (state === 'current') return before?.state === 'current' ? [] : [{ text: `${kid} signs from now on` }];
  const due = dueAt(set, key);
  if (due === null || before?.confirmedAt === key.confirmedAt) return [];
  const text =
    state === 'next'
      ? `all nodes serve ${kid}. It will sign from ${utcTime(due)}`
      : `no node signs with ${kid} any more. It will be removed at ${utcTime(due)}`;
  return [{ text }];
}
