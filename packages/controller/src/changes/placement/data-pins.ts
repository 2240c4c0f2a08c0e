import {
  allowsMove,
  type Blueprint,
  isNodeBound,
  moveAdvice,
  type ServiceSpec,
  type Spec,
} from '@shoal/common';
import type { Demand } from './model.js';

/** What a service has had so far. */
export interface DataHistory {
  /** Its last good version, as it was written; undefined: it has never run. */
  readonly good: ServiceSpec | undefined;
  /** The nodes that have its data, and that it may still run on. */
  readonly holders: readonly string[];
  /** The nodes that ran it last, even if they are gone. */
  readonly last: readonly string[];
}

/**
 * What keeps a count's instances with their data, unless the spec sets a time in `moveAfter` or allows a move. `advice`
 * follows the text of a shortage.
 */
export function dataPin(
  spec: Spec,
  service: ServiceSpec,
  blueprint: Blueprint | undefined,
  { good, holders, last }: DataHistory,
): { readonly demand: Partial<Pick<Demand, 'nodes' | 'moveAfterMs'>>; readonly advice: string } | undefined {
  const { count, placement: { moveAfter = 'never' } = {}, params } = service;
  if (count === undefined || moveAfter !== 'never' || good === undefined) return undefined;
  if (!isNodeBound(service, blueprint) || !isNodeBound(good, blueprint)) return undefined;
  if (allowsMove(spec, params)) return undefined;
  const had = Math.max(good.count ?? 0, last.length);
  // A higher count asks for new nodes, but not in place of a lost one.
  if (count > had) return { demand: { moveAfterMs: Number.POSITIVE_INFINITY }, advice: '' };
  return { demand: { nodes: holders }, advice: `. It stays with its data. ${moveAdvice(last[0] ?? 'NODE')}` };
}
