import type { AdditionLine, AdditionSummary, AdditionView } from '@shoal/common';
import { listed } from '@shoal/common/words';
import type { EventDraft } from '../../observe/timeline/event-draft.js';
import { type Addition, type AdditionHost, isAdded } from './addition.js';
import { allowCommand, denyCommand } from './key-pair.js';

/** The key outlives its addition by this time, because deleting it from a host needs a login. */
const cleanUpMs = 3_600_000;

const namesOf = (hosts: readonly AdditionHost[]): string[] => hosts.map(({ target }) => target.name);

/** The addition in lists. */
export function summaryOf({ id, state, createdAt, createdBy, expiresAt, hosts }: Addition): AdditionSummary {
  return {
    id,
    state,
    createdAt,
    createdBy,
    expiresAt,
    names: namesOf(hosts),
    added: hosts.filter(isAdded).length,
  };
}

/** The addition without its private key. */
export function viewOf(addition: Addition, progressOf: (name: string) => AdditionLine | null): AdditionView {
  const keyExpiresAt = addition.expiresAt + cleanUpMs;
  return {
    ...summaryOf(addition),
    keyExpiresAt,
    allowCommand: addition.ending === undefined ? allowCommand(addition.publicKey, keyExpiresAt) : null,
    denyCommand: denyCommand(addition.publicKey),
    hosts: addition.hosts.map(({ hostKey, joined: _, ...host }) => ({
      ...host,
      hostKey: hostKey && {
        type: hostKey.type,
        fingerprint: hostKey.fingerprint,
        confirmed: hostKey.confirmed,
      },
      progress: host.status === 'installing' ? progressOf(host.target.name) : null,
    })),
  };
}

/** The names of the hosts that may still have the key. */
export function keyLeftOn({ hosts }: Addition): string[] {
  return namesOf(hosts.filter(({ access }) => access === 'left'));
}

/** The event for a change of state; undefined if it isn't worth one. */
export function eventOf(before: Addition, after: Addition): EventDraft | undefined {
  const { id, state, hosts, actor } = after;
  if (state === before.state) return undefined;
  const event = { kind: 'addition', link: `/additions/${id}` } as const;
  const installing = namesOf(hosts.filter(({ status }) => status === 'installing'));
  if (state === 'installing')
    return { ...event, by: actor.name, text: `${actor.name} started adding ${listed(installing, 5)}` };
  const missing = namesOf(hosts.filter((host) => !isAdded(host)));
  if (state === 'waiting' && before.state === 'installing')
    return { ...event, severity: 'warning', text: `Addition ${id} couldn't add ${listed(missing, 5)}` };
  if (state !== after.ending) return undefined;
  const text = `Addition ${id} ${state === 'canceled' ? 'was canceled' : state}: ${hosts.length - missing.length} of ${hosts.length} added`;
  const left = keyLeftOn(after);
  if (left.length === 0) return { ...event, text };
  return { ...event, severity: 'warning', text: `${text}; its key may be left on ${listed(left, 5)}` };
}
