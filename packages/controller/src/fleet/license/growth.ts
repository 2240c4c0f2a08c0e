import { counted, listed, ShoalError } from '@shoal/common';
import type { NodePlace } from '../../records/manifests/manifests.js';

/** The limits of the license in force. */
export interface GrowthLimits {
  /** How to name the license in a sentence: `the license lic-1 (premium)`, `the free tier`. */
  readonly name: string;
  /** null: no limit. */
  readonly sites: number | null;
  readonly nodes: number | null;
}

/** The sites that have nodes, sorted. */
export function sitesOf(places: readonly NodePlace[]): string[] {
  return [...new Set(places.map(({ site }) => site))].sort();
}

/**
 * Checks whether a node can join the ones in `places`.
 * @throws ShoalError `resource_exhausted` if it, or its site, would exceed the limits
 */
export function checkNewNode(node: NodePlace, places: readonly NodePlace[], limits: GrowthLimits): void {
  const { name, nodes } = limits;
  if (nodes !== null && places.length >= nodes) {
    throw new ShoalError(
      'license-node-limit',
      `Node "${node.name}" can't join: ${name} allows ${counted(nodes, 'node')}, and ${places.length} ${places.length === 1 ? 'is' : 'are'} enrolled`,
      {
        hint: 'On the controller, install a license for more nodes (shoal license install FILE) or remove a node that is gone (shoal node rm NAME). The host then joins automatically.',
      },
    );
  }
  checkSite(node, places, limits, "can't join");
}

/**
 * Checks whether a node can move to the site in `node`; `places` still has its old site.
 * @throws ShoalError `resource_exhausted` if the new site would exceed the limit
 */
export function checkMove(node: NodePlace, places: readonly NodePlace[], limits: GrowthLimits): void {
  const others = places.filter(({ name }) => name !== node.name);
  const before = sitesOf(places).length;
  // Moving the last node of a site frees that site.
  if (sitesOf([...others, node]).length <= before) return;
  checkSite(node, places, limits, "can't move");
}

function checkSite(node: NodePlace, places: readonly NodePlace[], limits: GrowthLimits, what: string): void {
  const { name, sites } = limits;
  if (sites === null || places.some(({ site }) => site === node.site)) return;
  const used = sitesOf(places);
  if (used.length < sites) return;
  throw new ShoalError(
    'license-site-limit',
    `Node "${node.name}" at location "${node.site}" ${what}: ${name} allows ${counted(sites, 'location')}, in use: ${listed(used, named)}`,
    {
      hint: 'On the controller, install a license for more locations (shoal license install FILE), or set node.site in agent.yaml to a location that is in use. The host then joins automatically.',
    },
  );
}

/** How many sites a message names. */
const named = 10;
