import { isMapping, jsonObject, readIfExists, writeFileAtomic } from '@shoal/common';
import type { ReadPosition } from '../telemetry/read-in-order.js';

/** How far a node's lines were sent. */
export interface Position extends ReadPosition {
  /** Whether its segment had no further lines at the last look. Then nothing is lost when that is deleted. */
  readonly isLast: boolean;
}

/** How far the logs were sent to a destination. */
export interface Progress {
  /** Everything that arrived until then was sent, ms since the epoch. */
  completeAt: number;
  readonly positions: Map<string, Position>;
}

/** Whether there can be lines between a position and an end. */
export function isBefore(a: ReadPosition, b: ReadPosition): boolean {
  return a.segment < b.segment || (a.segment === b.segment && a.offset < b.offset);
}

function positionOf(stored: unknown): Position | undefined {
  if (!Array.isArray(stored)) return undefined;
  const [segment, offset, isLast] = stored;
  const isValid = [segment, offset].every((number) => Number.isSafeInteger(number) && number >= 0);
  return isValid ? { segment, offset, isLast: isLast === true } : undefined;
}

/** Reads the progress. Undefined: there is no such file. */
export async function readProgress(file: string): Promise<Progress | 'damaged' | undefined> {
  const text = await readIfExists(file);
  if (text === undefined) return undefined;
  const { completeAt, nodes } = jsonObject(text) ?? {};
  if (typeof completeAt !== 'number' || !isMapping(nodes)) return 'damaged';
  const positions = new Map<string, Position>();
  for (const [node, stored] of Object.entries(nodes)) {
    const position = positionOf(stored);
    if (position === undefined) return 'damaged';
    positions.set(node, position);
  }
  return { completeAt, positions };
}

/** Replaces the file. */
export function writeProgress(file: string, { completeAt, positions }: Progress): Promise<void> {
  const entries = [...positions].map(([node, { segment, offset, isLast }]) => [
    node,
    [segment, offset, isLast],
  ]);
  return writeFileAtomic(file, JSON.stringify({ completeAt, nodes: Object.fromEntries(entries) }));
}
