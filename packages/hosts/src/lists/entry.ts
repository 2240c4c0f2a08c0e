import { ShoalError } from '@shoal/common';
import type { TargetInput } from '../ssh/target.js';

/** A host in a list, before it is validated. */
export interface Entry extends TargetInput {
  /** Counts from 1. Unknown in YAML. */
  readonly line?: number | undefined;
}

/** The most hosts that a list may select. */
export const mostHosts = 1000;

/** The size of the largest list, in characters. */
export const longestList = 1_000_000;

/** `place`: the list's name, with the line if it is known. */
export function listError(place: string, message: string, hint?: string): ShoalError {
  return new ShoalError('host-list-invalid', `${place}: ${message}`, hint === undefined ? {} : { hint });
}
