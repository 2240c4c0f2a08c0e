/** What a recipe does for nodes at several sites, or with public addresses. This module works in browsers. */

import { runsOn } from '../../model/manifest/resolve-params.js';
import type { NodeSelector } from '../../model/spec/spec.js';
import type { RecipeContext } from './recipe.js';

type Nodes = NonNullable<RecipeContext['nodes']>;

/** The known nodes that one of these selects. */
export function nodesOn({ nodes: all = [] }: RecipeContext, ...selectors: readonly NodeSelector[]): Nodes {
  return all.filter((node) => selectors.some((nodes) => runsOn({ nodes }, node)));
}

export const hasSeveralSites = (nodes: Nodes): boolean => new Set(nodes.map(({ site }) => site)).size > 1;

/** Whether there are nodes, and all their agents can change the firewall. */
export const canFilter = (nodes: Nodes): boolean =>
  nodes.length > 0 && nodes.every(({ facts }) => facts['firewall'] !== undefined);
