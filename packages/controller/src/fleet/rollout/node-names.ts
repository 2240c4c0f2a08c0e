import { listed } from '@shoal/common';

/** The names of some nodes for a sentence: `a, b, c and 2 more`. */
export function nodeNames(nodes: readonly { readonly node: string }[]): string {
  const names = nodes.map(({ node }) => node);
  return listed(names, 3);
}
