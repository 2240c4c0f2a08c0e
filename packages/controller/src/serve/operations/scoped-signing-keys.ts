import type { KeySetView } from '@shoal/common';
import { outsideScope } from '../../changes/scopes/outside-scope.js';
import type { Reach } from '../../changes/scopes/reach.js';
import type { OperationParts } from './parts.js';

/** Everyone may see public keys, as in the spec. Of their users, a caller only sees those in its scope. */
export function scopedSigningKeys(
  { signingKeys }: OperationParts,
  reach: Reach,
): OperationParts['signingKeys'] {
  const show = (view: KeySetView): KeySetView => {
    const holders = view.holders.filter(({ node, service }) => reach.has(node, service));
    return {
      ...view,
      holders,
      waitsFor: view.waitsFor.filter((name) => holders.some(({ node }) => node === name)),
    };
  };
  const refuse = (): Promise<never> =>
    Promise.reject(outsideScope(reach.caller, "the cluster's signing keys"));
  return {
    list: () => signingKeys.list().map(show),
    get: (name) => show(signingKeys.get(name)),
    rotate: refuse,
    remove: refuse,
  };
}
