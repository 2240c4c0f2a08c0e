import { plainSecrets, resolveParams, runsOn } from '@shoal/common';
import { asWritten, type NodePlace, type RevisionContent } from '../../records/manifests/manifests.js';
import { namesIn } from '../../records/manifests/references.js';

const kinds = ['secret', 'certificate', 'signing key'] as const;

/**
 * What any of these revisions would give a node at `site`, but not at its own, sorted: `secret NAME`, `certificate
 * NAME`, `signing key NAME`, or `parameter SERVICE.NAME` for a secret in plain text. A service with a count is judged
 * where it runs, and where it may run later.
 */
export function moveGains(node: NodePlace, site: string, contents: readonly RevisionContent[]): string[] {
  // Earlier revisions know a renamed node by a former name.
  const names = [node, ...(node.formerNames ?? [])].map(({ name }) => name);
  const gains = [...contents, ...contents.map(asWritten)].flatMap((content) =>
    names.flatMap((name) => {
      const present = new Set(givenAt(content, { ...node, name }).map(({ id }) => id));
      return givenAt(content, { ...node, name, site }).flatMap(({ id, label }) =>
        present.has(id) ? [] : label,
      );
    }),
  );
  return [...new Set(gains)].sort();
}

/** `id` may contain a secret's value. */
function givenAt({ spec, blueprints }: RevisionContent, place: NodePlace): { id: string; label: string }[] {
  return Object.entries(spec.services).flatMap(([name, service]) => {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint === undefined || !runsOn(service, place)) return [];
    const params = resolveParams(blueprint, service, place);
    const referred = kinds.flatMap((kind) =>
      namesIn(kind, blueprint, params, service.logs).map((one) => `${kind} ${one}`),
    );
    return [
      ...referred.map((label) => ({ id: label, label })),
      ...plainSecrets(blueprint, params).map(({ path, value }) => ({
        id: JSON.stringify(value),
        label: `parameter ${[name, ...path].join('.')}`,
      })),
    ];
  });
}
