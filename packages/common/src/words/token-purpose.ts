import type { TokenView } from '../api/views/cluster-views.js';

/** What can join with a token, such as "ephemeral nodes at eu with gateway". */
export function tokenPurpose({ for: kind, site, labels, forgetAfter }: TokenView): string {
  const words = [
    forgetAfter && 'ephemeral',
    kind ?? 'nodes',
    site && `at ${site}`,
    labels && `with ${labels.join(', ')}`,
  ];
  return words.filter(Boolean).join(' ');
}
