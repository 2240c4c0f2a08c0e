import { inScope, resolveParams, runsOn, type Scope, secretReferences } from '@shoal/common';
import type { NodePlace, RevisionContent } from '../manifests/manifests.js';
import { byPlacement, withFuturePlaces } from './spec-effect.js';

/** Secrets by where their values go. Each has the name of one service that gets it there. */
export interface SecretUsers {
  readonly inside: ReadonlyMap<string, string>;
  readonly outside: ReadonlyMap<string, string>;
}

/** Which secrets these revisions give to services inside and outside a scope, now or when more nodes join. */
export function secretUsers(
  scope: Scope,
  contents: readonly RevisionContent[],
  nodes: readonly NodePlace[],
): SecretUsers {
  const users = { inside: new Map<string, string>(), outside: new Map<string, string>() };
  const places = withFuturePlaces(nodes, contents);
  for (const use of contents.flatMap((content) => usesOf(content, places)))
    users[inScope(scope, use) ? 'inside' : 'outside'].set(use.secret, use.service);
  return users;
}

function usesOf(
  { spec, blueprints }: RevisionContent,
  places: readonly NodePlace[],
): { secret: string; service: string; site: string }[] {
  return Object.entries(spec.services).flatMap(([name, service]) => {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint === undefined) return [];
    const secretsAt = byPlacement(service, (place) => [
      ...secretReferences(resolveParams(blueprint, service, place)),
    ]);
    return places
      .filter((place) => runsOn(service, place))
      .flatMap((place) =>
        secretsAt(place).map((secret) => ({ secret: secret.name, service: name, site: place.site })),
      );
  });
}
