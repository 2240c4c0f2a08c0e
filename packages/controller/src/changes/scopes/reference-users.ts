import {
  canonicalJson,
  inScope,
  paramLayers,
  resolveLayers,
  resolveParams,
  runsOn,
  type Scope,
} from '@shoal/common';
import type { NodePlace, RevisionContent } from '../../records/manifests/manifests.js';
import { namesIn, type ReferenceKind } from '../../records/manifests/references.js';
import { byPlacement, withFuturePlaces } from './spec-effect.js';

/** The things of one kind by where they go. Each has the name of one service that gets it there. */
export interface ReferenceUsers {
  readonly inside: ReadonlyMap<string, string>;
  readonly outside: ReadonlyMap<string, string>;
}

/** What these revisions give to services inside and outside a scope, now or when more nodes join. */
export function referenceUsers(
  kind: ReferenceKind,
  scope: Scope,
  contents: readonly RevisionContent[],
  nodes: readonly NodePlace[],
): ReferenceUsers {
  const users = { inside: new Map<string, string>(), outside: new Map<string, string>() };
  const places = withFuturePlaces(nodes, contents);
  for (const use of contents.flatMap((content) => usesOf(kind, content, places)))
    users[inScope(scope, use) ? 'inside' : 'outside'].set(use.name, use.service);
  for (const { spec } of kind === 'secret' ? contents : [])
    if (spec.offSite) users.outside.set(spec.offSite.secretKey.secret, 'offSite');
  return users;
}

/**
 * The names that `after` refers to where no revision in `before` does, also if no node gets them: a registry can,
 * or a node that joins later. A service without nodes isn't judged by its effect, so any edit of it counts.
 */
export function addedReferences(
  kind: ReferenceKind,
  before: readonly RevisionContent[],
  after: RevisionContent,
  nodes: readonly NodePlace[],
): string[] {
  const places = withFuturePlaces(nodes, [after]);
  return Object.entries(after.spec.services).flatMap(([service, definition]) => {
    const text = canonicalJson(definition);
    if (
      before.some(
        ({ spec }) => Object.hasOwn(spec.services, service) && canonicalJson(spec.services[service]) === text,
      )
    )
      return [];
    const isRunning = places.some((place) => runsOn(definition, place));
    const known = new Set(
      isRunning ? before.flatMap((content) => writtenIn(kind, content, service)).map(({ key }) => key) : [],
    );
    return writtenIn(kind, after, service).flatMap(({ key, name }) => (known.has(key) ? [] : name));
  });
}

/** The references in each of a service's `params`, `perSite`, `perNode` and `logs`. */
function writtenIn(
  kind: ReferenceKind,
  { spec, blueprints }: RevisionContent,
  service: string,
): { key: string; name: string }[] {
  const definition = Object.hasOwn(spec.services, service) ? spec.services[service] : undefined;
  const blueprint = definition && blueprints.get(definition.blueprint);
  if (definition === undefined || blueprint === undefined) return [];
  const inLogs = namesIn(kind, blueprint, {}, definition.logs).map((name) => ({ key: `logs ${name}`, name }));
  const inParams = paramLayers(definition).flatMap((layer) =>
    namesIn(kind, blueprint, resolveLayers(blueprint, [layer]).params, undefined).map((name) => ({
      key: JSON.stringify([layer.path, name]),
      name,
    })),
  );
  return [...inParams, ...inLogs];
}

function usesOf(
  kind: ReferenceKind,
  { spec, blueprints }: RevisionContent,
  places: readonly NodePlace[],
): { name: string; service: string; site: string }[] {
  return Object.entries(spec.services).flatMap(([service, definition]) => {
    const blueprint = blueprints.get(definition.blueprint);
    if (blueprint === undefined) return [];
    const referencesAt = byPlacement(definition, (place) =>
      namesIn(kind, blueprint, resolveParams(blueprint, definition, place), definition.logs),
    );
    return places
      .filter((place) => runsOn(definition, place))
      .flatMap((place) => referencesAt(place).map((name) => ({ name, service, site: place.site })));
  });
}
