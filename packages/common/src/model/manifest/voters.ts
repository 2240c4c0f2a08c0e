import type { Blueprint } from '../blueprint/blueprint.js';
import type { ServiceSpec } from '../spec/spec.js';

/** The nodes that count for a service's quorum, but hold no data. Empty if the service or its blueprint is unknown. */
export function votersOf(
  service: Pick<ServiceSpec, 'params'> | undefined,
  blueprint: Pick<Blueprint, 'peers'> | undefined,
): string[] {
  const key = blueprint?.peers?.voters;
  const value = key === undefined ? undefined : service?.params?.[key];
  return Array.isArray(value) ? value.map(String) : [];
}
