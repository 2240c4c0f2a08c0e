import { sha256 } from '../base/files/sha256.js';
import { readNetwork } from '../base/network.js';
import { jsonObject } from '../base/text/json-object.js';
import type { BanRecord } from './ban-list.js';
import { banLimits, isBannable } from './ban-rules.js';

/** Records, or a member's summary of its list. */
export type BanMessage =
  { readonly records: readonly BanRecord[] } | { readonly from: string; readonly digest: string };

type Row = readonly [string, number, number, number, boolean, string, string];

/** Starts each message. Serf's messages start with a byte below 16. */
const prefix = 'bans/1 ';
/** How far another node's clock can be ahead. */
const clockToleranceMs = 86_400_000;

const rowOf = ({ network, decidedAt, until, keepUntil, isAutomatic, by, reason }: BanRecord): Row => [
  network,
  decidedAt,
  until,
  keepUntil,
  isAutomatic,
  by,
  reason,
];

function isNormal(network: string): boolean {
  const read = readNetwork(network);
  return read?.text === network && isBannable(read);
}

/** Records in the form for the gossip and the disk. */
export function rowsOf(records: readonly BanRecord[]): readonly Row[] {
  return records.map(rowOf);
}

/** Leaves out what no correct node would have decided. `isKnown` saves the time to check a network again. */
export function recordsOf(rows: unknown, now: number, isKnown?: (network: string) => boolean): BanRecord[] {
  const isText = (value: unknown): boolean =>
    typeof value === 'string' && value.length <= banLimits.textLength;
  const latest = now + clockToleranceMs + banLimits.longestMs;
  return (Array.isArray(rows) ? rows : []).flatMap((row: unknown) => {
    if (!Array.isArray(row)) return [];
    const [network, decidedAt, until, keepUntil, isAutomatic, by, reason] = row as unknown as Row;
    const isValid =
      isText(network) &&
      (isKnown?.(network) || isNormal(network)) &&
      [decidedAt, until, keepUntil].every((time) => Number.isSafeInteger(time) && time <= latest) &&
      until <= keepUntil &&
      typeof isAutomatic === 'boolean' &&
      [by, reason].every(isText);
    return isValid ? [{ network, decidedAt, until, keepUntil, isAutomatic, by, reason }] : [];
  });
}

/** The same for equal lists, in any order. */
export function digestOfBans(records: readonly BanRecord[]): string {
  const lines = records.map((record) => JSON.stringify(rowOf(record))).sort();
  return sha256(lines.join()).slice(0, 16);
}

export function encodeBanMessage(message: BanMessage): Uint8Array {
  return Buffer.from(
    prefix + JSON.stringify('records' in message ? { records: rowsOf(message.records) } : message),
  );
}

/** Undefined for messages of other programs, and for damaged ones. */
export function decodeBanMessage(
  bytes: Uint8Array,
  now: number,
  isKnown?: (network: string) => boolean,
): BanMessage | undefined {
  const text = new TextDecoder().decode(bytes);
  if (!text.startsWith(prefix)) return undefined;
  const message = jsonObject(text.slice(prefix.length));
  if (message === undefined) return undefined;
  const { records, from, digest } = message;
  return typeof from === 'string' && typeof digest === 'string'
    ? { from, digest }
    : { records: recordsOf(records, now, isKnown) };
}
