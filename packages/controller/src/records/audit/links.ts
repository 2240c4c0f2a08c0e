import { createHmac, createSecretKey, hkdfSync, type KeyObject } from 'node:crypto';
import type { AuditProblem } from '@shoal/common';
import type { Write } from '../../base/store/store.js';
import { keyOf, type StoredEntry } from './entries.js';

/** Each lane is linked and pruned by itself, so that callers without rights can't push out the entries of others. */
export const lanes = ['main', 'attempts', 'viewers'] as const;
export type Lane = (typeof lanes)[number];

/** For each lane, a link to an entry: `NUMBER:HASH`. */
export type Links = Readonly<Record<Lane, string>>;

/** A problem without its text. */
export type Finding = Omit<AuditProblem, 'text'>;

/** Where the chain begins and ends. It is signed, and written together with each entry. */
export interface ChainState {
  readonly sequence: number;
  readonly latestAt: number;
  /** The newest entries that retention has deleted. */
  readonly pruned: Links;
  readonly newest: Links;
  readonly accepted: readonly Finding[];
  /** The state was missing or forged when the chain had this length. */
  readonly lostAt?: number | undefined;
  /** Entries from before the chain began may still have to be imported. */
  readonly importing?: boolean;
}

const hashDigits = 32;
const origin = `0:${'0'.repeat(hashDigits)}`;

/** The state before the first entry. */
export const emptyChain: ChainState = {
  sequence: 0,
  latestAt: 0,
  pruned: { main: origin, attempts: origin, viewers: origin },
  newest: { main: origin, attempts: origin, viewers: origin },
  accepted: [],
};

/** A start counts as an attempt, because the request can still be refused. */
export function laneOf({ result, byViewer }: StoredEntry): Lane {
  if (byViewer) return 'viewers';
  return result === 'refused' || result === 'started' ? 'attempts' : 'main';
}

/** Adds the lanes that a state from before 0.5.0 lacks. A migration can't, because the state is signed. */
export function withAllLanes(state: ChainState): ChainState {
  const { pruned, newest } = emptyChain;
  return { ...state, pruned: { ...pruned, ...state.pruned }, newest: { ...newest, ...state.newest } };
}

/** The link to an entry of the chain. */
export const linkTo = ({ sequence, hash }: StoredEntry): string => `${sequence}:${hash}`;

/** The number of the entry that a link points to. */
export const numberIn = (link: string): number => Number.parseInt(link, 10);

const endingOf = (hash: string): string => `,"hash":"${hash}"}`;
const endingBytes = endingOf('').length + hashDigits;

/** Signs JSON objects of one kind. The last field, `hash`, is an HMAC of all bytes before it. */
export class Signer<T extends object> {
  readonly #key: KeyObject;

  constructor(secret: Buffer, kind: string) {
    this.#key = createSecretKey(Buffer.from(hkdfSync('sha256', secret, '', `shoal audit ${kind}`, 32)));
  }

  #hash(body: string | Uint8Array): string {
    return createHmac('sha256', this.#key).update(body).digest('hex').slice(0, hashDigits);
  }

  sign(object: T): { readonly value: Buffer; readonly hash: string } {
    const body = JSON.stringify({ ...object, hash: undefined }).slice(0, -1);
    const hash = this.#hash(body);
    return { value: Buffer.from(body + endingOf(hash)), hash };
  }

  /** Undefined unless this signer wrote exactly these bytes. */
  open(value: Uint8Array): T | undefined {
    const text = Buffer.from(value.buffer, value.byteOffset, value.length).toString();
    const isSigned = text.endsWith(endingOf(this.#hash(value.subarray(0, -endingBytes))));
    return isSigned ? (JSON.parse(text) as T) : undefined;
  }
}

/** The writes that add entries to the chain, and its state afterwards. */
export function extend(
  before: ChainState,
  entries: readonly StoredEntry[],
  signer: Signer<StoredEntry>,
): { readonly state: ChainState; readonly writes: readonly Write[] } {
  let { sequence, latestAt } = before;
  const newest = { ...before.newest };
  const writes = entries.map((entry): Write => {
    const lane = laneOf(entry);
    sequence += 1;
    latestAt = Math.max(latestAt, entry.at);
    const linked = {
      ...entry,
      ...(latestAt > entry.at ? { latestAt } : {}),
      sequence,
      previous: newest[lane],
    };
    const { value, hash } = signer.sign(linked);
    newest[lane] = linkTo({ ...linked, hash });
    return { type: 'put', key: keyOf(sequence), value };
  });
  return { state: { ...before, sequence, latestAt, newest }, writes };
}
