import {
  type CertificateUse,
  certificateReferences,
  certificateUses,
  coversHost,
  listed,
  resolveParams,
  runsOn,
  ShoalError,
} from '@shoal/common';
import type { NodePlace, RevisionContent } from '../manifests/manifests.js';

/** The services of these revisions that use each certificate, with their nodes, by the certificate's name. */
export function certificateUsers(
  contents: readonly RevisionContent[],
  places: readonly NodePlace[],
): ReadonlyMap<string, readonly CertificateUse[]> {
  const users = new Map<string, CertificateUse[]>();
  for (const content of contents) {
    const uses = certificateUses(content.spec, content.blueprints);
    const services = [...new Set(uses.map(({ service }) => service))];
    const names = new Map(services.map((service) => [service, namesByNode(content, service, places)]));
    for (const { name, service } of uses) {
      const nodes = [...(names.get(service) ?? [])].flatMap(([node, own]) => (own.has(name) ? [node] : []));
      const known = users.get(name) ?? [];
      const earlier = known.find((use) => use.service === service)?.nodes ?? [];
      const others = known.filter((use) => use.service !== service);
      users.set(name, [...others, { service, nodes: [...new Set([...earlier, ...nodes])] }]);
    }
  }
  return users;
}

function namesByNode(
  { spec, blueprints }: RevisionContent,
  service: string,
  places: readonly NodePlace[],
): Map<string, Set<string>> {
  const definition = spec.services[service];
  const blueprint = definition && blueprints.get(definition.blueprint);
  if (definition === undefined || blueprint === undefined) return new Map();
  return new Map(
    places
      .filter((place) => runsOn(definition, place))
      .map((place) => {
        const references = certificateReferences(blueprint, resolveParams(blueprint, definition, place));
        return [place.name, new Set(references.map(({ name }) => name))];
      }),
  );
}

/**
 * Checks that a new version covers the `expected` hosts, and those that services use the certificate for.
 * @throws ShoalError `invalid_input`
 */
export function checkCovers(
  { name, hosts }: { readonly name: string; readonly hosts: readonly string[] },
  contents: readonly RevisionContent[],
  expected: readonly string[] = [],
): void {
  const check = (needed: readonly string[], why: string, hint: string): void => {
    const missing = needed.filter((host) => !coversHost(hosts, host));
    if (missing.length === 0) return;
    const message = `The certificate is for ${listed(hosts, 5)}, not for ${listed(missing, 5)}${why}`;
    throw new ShoalError('certificate-other-host', message, { hint });
  };
  check(
    expected,
    '',
    'Check that these are the right files, or have it issued again with the missing names.',
  );
  for (const use of contents.flatMap(({ spec, blueprints }) => certificateUses(spec, blueprints))) {
    if (use.name !== name) continue;
    check(
      use.hosts,
      `, for which service ${use.service} uses "${name}"`,
      'Use one that has these names too. Or add this one under another name, and change the spec.',
    );
  }
}
