import { listed } from '@shoal/common';
import type { RolloutNode } from './state.js';

/** The names of some nodes for a sentence: `a, b, c and 2 more`. */
export function nodeNames(nodes: readonly { readonly node: string }[]): string {
  const names = nodes.map(({ node }) => node);
  return listed(names, 3);
}

/** Why these nodes are skipped, to follow "is" or "are". */
export function skippedWord(nodes: readonly Pick<RolloutNode, 'needsUpgrade'>[]): string {
  const reasons = nodes.map(({ needsUpgrade }) => (needsUpgrade ? 'waiting for an upgrade' : 'offline'));
  return [...new Set(reasons)].sort().join(' or ');
}
