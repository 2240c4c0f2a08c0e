import { type NamedNode, namedNodes, renamedSince, ShoalError } from '@shoal/common';
import type { Manifests } from '../../records/manifests/manifests.js';

/**
 * A new node starts with the active revision. If that has its name for a renamed node, it would get that node's
 * services and secrets.
 *
 * @throws ShoalError `already_exists`
 */
export async function checkNameFree(
  name: string,
  cluster: { readonly nodes: readonly NamedNode[]; readonly active: number },
  manifests: Pick<Manifests, 'content'>,
): Promise<void> {
  const { nodes, active } = cluster;
  const owner = active === 0 ? undefined : renamedSince(nodes, active).get(name);
  if (owner === undefined || !namedNodes((await manifests.content(active)).spec).has(name)) return;
  throw new ShoalError(
    'node-name-taken',
    `Revision ${active} still uses the name "${name}" for node "${owner}"`,
    {
      hint: 'Choose another name, or wait until a newer revision has succeeded: shoal rollout watch',
    },
  );
}
