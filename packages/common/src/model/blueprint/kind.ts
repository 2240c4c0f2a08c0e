import type { BlueprintKind } from '../kinds/blueprint-kinds.js';
import { type ReleasedBlueprint, releasedBlueprints, releasedByName } from '../kinds/released-blueprints.js';
import type { Blueprint } from './blueprint.js';
import { schemaAt } from './schema-places.js';

type Described = Pick<Blueprint, 'name' | 'kind' | 'parameters'>;

/** A service of a manifest. */
interface KindedService {
  readonly blueprint: string;
  readonly kind?: BlueprintKind;
}

/** The built-in blueprint that this one is, or was copied from; undefined: none. */
export function originOf({ name, parameters }: Described): ReleasedBlueprint | undefined {
  return (
    releasedByName(name) ??
    releasedBlueprints.find(({ signature }) => signature?.every((key) => key in parameters))
  );
}

/** What a blueprint is. An unknown one is `other`. */
export function kindOf(blueprint: Described | undefined): BlueprintKind {
  if (blueprint === undefined) return 'other';
  const kind =
    blueprint.kind ??
    releasedByName(blueprint.name)?.kind ??
    (hasRoutes(blueprint) ? 'load-balancer' : 'other');
  return kind === 'other' ? (originOf(blueprint)?.laterKind ?? kind) : kind;
}

/** The same for a service of a manifest, except that this doesn't know a `laterKind`. */
export function kindOfService({ blueprint, kind }: KindedService): BlueprintKind {
  return kind ?? releasedByName(blueprint)?.kind ?? 'other';
}

/** Whether Shoal can read a blueprint's parameters as `BalancerParams`. */
export function isBalancer(blueprint: Described | undefined): boolean {
  return kindOf(blueprint) === 'load-balancer';
}

/** Whether this kind runs a user's own program, and so has the parameter `restore`. */
export function isApplication(kind: BlueprintKind): boolean {
  return kind === 'application' || kind === 'container-application';
}

/** Whether a blueprint has a kind, by its own key or as a released one. Copies in revisions before 0.4 have none. */
export function declaresKind({ name, kind }: Described): boolean {
  return kind !== undefined || releasedByName(name) !== undefined;
}

/**
 * Gives a renamed copy of a released blueprint the kind of its original. It is for blueprints that new revisions can use.
 * A stored revision must be compiled without it, so that its manifests stay the same.
 */
export function withKind<T extends Described>(blueprint: T): T {
  if (declaresKind(blueprint)) return blueprint;
  const kind = originOf(blueprint)?.kind ?? kindOf(blueprint);
  return kind === 'other' ? blueprint : { ...blueprint, kind };
}

/** How 0.3 recognized a copied load balancer. The names `sites` and `backends` alone can mean anything. */
function hasRoutes({ parameters: { sites, backends } }: Described): boolean {
  return (
    schemaAt(sites, [0, 'routes', 0, 'backend']) !== undefined &&
    schemaAt(backends, ['any', 'service'])?.['refersTo'] === 'service'
  );
}
