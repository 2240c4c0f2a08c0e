import { jsonObject } from '@shoal/common';
import type { SpoolId } from './spool-ids.js';

/** How far a source has been read; JSON that the spool doesn't interpret. */
export type Position = { readonly [key: string]: string | number };

/** A record that waits to be sent. */
export interface SpoolRecord<T> {
  /** Increases within a spool, from 1; never reused. A block has one for each of its items, and this is the last. */
  readonly sequence: number;
  readonly payload: T;
}

/**
 * `q`: of a single record. `b` and `n`: the last of a block, and how many it has. Versions without blocks skip those,
 * because `q` is absent.
 */
export type SequenceNumbers = { readonly q: number } | { readonly b: number; readonly n: number };

/** A line of a segment file. JSON with short keys, because every log line has them. */
export type SpoolEntry<T> =
  /** The first line of each segment, with everything needed to continue from this segment alone. */
  | {
      readonly spool: string;
      /** Absent: all records are sent under the id `spool`. */
      readonly ids?: readonly SpoolId[];
      readonly created: number;
      readonly next: number;
      readonly acked: number;
      readonly positions: Record<string, Position>;
    }
  /** A record, with the position that its source has been read to, or with several positions. */
  | (SequenceNumbers & {
      readonly d: T;
      /** A new id for this record and the following ones. */
      readonly i?: string | undefined;
      readonly k?: string;
      readonly p?: Position;
      readonly m?: Record<string, Position | null>;
    })
  /** Positions that changed without a record; null: the source's file is finished. */
  | { readonly m: Record<string, Position | null> }
  /** The controller has everything up to this sequence number. */
  | { readonly a: number };

/** The first line of a segment. */
export type SpoolHeader = Extract<SpoolEntry<never>, { spool: string }>;

/** Parses a line of a segment. Undefined if a crash damaged it; no later line can be trusted then. */
export function parseEntry<T>(line: string): SpoolEntry<T> | undefined {
  const value = jsonObject(line);
  if (value === undefined) return undefined;
  const known = 'd' in value || 'm' in value || 'a' in value || 'spool' in value;
  return known ? (value as unknown as SpoolEntry<T>) : undefined;
}
