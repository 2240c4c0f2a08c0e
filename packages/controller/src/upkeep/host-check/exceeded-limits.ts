import { type PlannedHostView, ShoalError } from '@shoal/common';
import { checkNewNode, type Fleet, type GrowthLimits } from '../../fleet/license/growth.js';
import type { NodePlace } from '../../records/manifests/manifests.js';

/** The limit that each host would exceed if they joined in this order. Enrolled names count once. */
export function exceededLimits(
  hosts: readonly NodePlace[],
  { places: enrolled, contents }: Fleet,
  limits: GrowthLimits,
): PlannedHostView['exceeds'][] {
  const places = [...enrolled];
  const names = new Set(enrolled.map(({ name }) => name));
  return hosts.map((host) => {
    if (names.has(host.name)) return null;
    try {
      checkNewNode(host, { places, contents }, limits);
    } catch (thrown) {
      return ShoalError.from(thrown).reason === 'license-site-limit' ? 'sites' : 'nodes';
    }
    places.push(host);
    return null;
  });
}
