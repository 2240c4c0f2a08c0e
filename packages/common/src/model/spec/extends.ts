import { meantOrKnown } from '../../base/config/nearest.js';
import { pointer } from '../../base/config/validate.js';
import type { YamlDocument } from '../../base/config/yaml-document.js';
import { hasEnoughProblems, problemsError } from '../../base/errors/problems.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import type { BlueprintKind } from '../kinds/blueprint-kinds.js';
import { releasedByName } from '../kinds/released-blueprints.js';
import { applicationUser } from './application-user.js';
import type { SizeBudget } from './size-budget.js';
import type { Params, ParamValue, ServiceSpec, Spec } from './spec.js';

type Services = Spec['services'];

/** The parameters that `extends` passes on. */
export interface Inheritance {
  /** They name a release. A service that sets one of them inherits none. */
  readonly source: readonly string[];
  /** Mappings, which are merged by key. */
  readonly merged: readonly string[];
  readonly others: readonly string[];
}

/** By kind. Stored revisions are parsed with it, so only a new parameter can be added. */
const inheritances = new Map<BlueprintKind, Inheritance>([
  [
    'application',
    {
      source: ['url', 'urlHeaders', 'sha256', 'upload'],
      merged: ['environment', 'files'],
      others: [
        'format',
        'stripDirectory',
        'package',
        'packageVersion',
        'packages',
        'packageServices',
        'prepare',
        'prepareTimeout',
        'user',
        'writablePaths',
        'scratchPaths',
        'dataPaths',
        'sharedBy',
        'localData',
        'localBackups',
      ],
    },
  ],
  [
    'container-application',
    {
      source: ['image'],
      merged: ['environment', 'secretEnvironment', 'secrets', 'files', 'permissions'],
      others: ['registry', 'entrypoint', 'user', 'workingDirectory'],
    },
  ],
]);

/** Undefined if services of this kind can't be extended. */
export function inheritanceOf(kind: BlueprintKind): Inheritance | undefined {
  return inheritances.get(kind);
}

/** Specs are parsed without their blueprints. `extendsMistake` confirms this once they are known. */
function assumedKind({ blueprint, params = {}, perSite, perNode }: ServiceSpec): BlueprintKind {
  const hasImage = 'image' in params || sets(perSite, 'image') || sets(perNode, 'image');
  return releasedByName(blueprint)?.kind ?? (hasImage ? 'container-application' : 'application');
}

/** Why the service `name`, whose blueprint has this kind, can't be extended; undefined: it can. */
export function extendsMistake(name: string, base: ServiceSpec, kind: BlueprintKind): string | undefined {
  if (!inheritances.has(kind)) return notExtendable(name, base);
  if (kind === assumedKind(base)) return undefined;
  return `"${name}" can only be extended if it ${kind === 'application' ? "doesn't set" : 'sets'} "image"`;
}

function notExtendable(name: string, { blueprint }: ServiceSpec): string {
  return `"${name}" has the blueprint "${blueprint}", but only "app" and "container" can be extended`;
}

/**
 * Gives each service with `extends` what it inherits, so that checks, scopes and manifests see all that it uses. Throws
 * `invalid_input` with positions, and like `budget`, which counts the copies.
 */
export function withInherited(
  services: Services,
  document: Pick<YamlDocument, 'positionOf'>,
  budget?: SizeBudget,
): Services {
  const problems: Problem[] = [];
  const complete = { ...services };
  for (const [name, service] of Object.entries(services)) {
    if (service.extends === undefined || hasEnoughProblems(problems)) continue;
    const result = inherit(service, service.extends, services, budget);
    const path = ['services', name, 'extends'];
    if (typeof result !== 'string') complete[name] = result;
    else
      problems.push({
        message: `services.${name}.extends: ${result}`,
        path: pointer(path),
        position: document.positionOf(path),
      });
  }
  if (problems.length > 0) throw problemsError(problems, 'spec-invalid');
  return complete;
}

/** For editors: only the blueprint and the nodes are filled in. The spec needn't be valid. */
export function withInheritedDefaults(spec: Spec): Spec {
  const filled = Object.entries(spec.services ?? {}).flatMap(([name, service]) => {
    const base = typeof service?.extends === 'string' && spec.services[service.extends];
    return base ? [[name, withDefaults(service, base)]] : [];
  });
  return filled.length === 0
    ? spec
    : { ...spec, services: { ...spec.services, ...Object.fromEntries(filled) } };
}

function withDefaults(
  own: Partial<ServiceSpec>,
  { blueprint, nodes = 'all', count }: ServiceSpec,
): ServiceSpec {
  return { blueprint, nodes, ...(own.nodes === undefined && count !== undefined && { count }), ...own };
}

/** A text describes a mistake. */
function inherit(
  written: ServiceSpec,
  name: string,
  services: Services,
  budget?: SizeBudget,
): ServiceSpec | string {
  const base = Object.hasOwn(services, name) ? services[name] : undefined;
  if (base === undefined) return `unknown service "${name}"${meantOrKnown(name, Object.keys(services))}`;
  if (base === written) return "a service can't extend itself";
  if (base.extends !== undefined) return `"${name}" extends another service. Name one that doesn't`;
  const inheritance = inheritanceOf(assumedKind(base));
  if (inheritance === undefined) return notExtendable(name, base);
  const own = withDefaults(written, base);
  if (written.nodes === undefined) budget?.spend(own.nodes);
  if (own.blueprint.split('@')[0] !== base.blueprint.split('@')[0])
    return `"${name}" has the blueprint "${base.blueprint}", not "${own.blueprint}". Leave "blueprint" out`;

  const { source, merged, others } = inheritance;
  const keys = [
    ...(source.some((key) => own.params?.[key] !== undefined) ? [] : source),
    ...merged,
    ...others,
  ];
  // The result would depend on the location of a node, which the spec doesn't know.
  const mixed = keys.find(
    (key) =>
      (sets(base.perNode, key) && sets(own.perSite, key)) ||
      (merged.includes(key) && sets(base.perSite, key) && sets(own.perNode, key)),
  );
  if (mixed !== undefined)
    return `one of the two services sets "${mixed}" in perSite, the other in perNode. Use the same in both`;

  const layer = (theirs: Params = {}, mine: Params = {}): Params => {
    const values = keys
      .filter((key) => key in theirs || key in mine)
      .map((key) => {
        const [below, above] = [
          (key in theirs ? theirs : base.params)?.[key],
          (key in mine ? mine : own.params)?.[key],
        ];
        budget?.spend([below, key in mine ? undefined : above]);
        if (above === undefined) return [key, below];
        return [
          key,
          merged.includes(key) && isMapping(below) && isMapping(above) ? { ...below, ...above } : above,
        ];
      });
    return { ...mine, ...Object.fromEntries(values) };
  };
  const overrides = (kind: 'perSite' | 'perNode') => {
    const layers = Object.keys({ ...base[kind], ...own[kind] })
      .map(
        (place) => [budget?.spend(place) ?? place, layer(base[kind]?.[place], own[kind]?.[place])] as const,
      )
      .filter(([, params]) => Object.keys(params).length > 0);
    return layers.length > 0 && { [kind]: Object.fromEntries(layers) };
  };
  return {
    ...own,
    needs: [...new Set([...(own.needs ?? []), name])],
    params: { ...dataOwner(name, base), ...layer(base.params, own.params) },
    ...overrides('perSite'),
    ...overrides('perNode'),
  };
}

/** A worker needs the same files as its application, and so the same user. */
function dataOwner(name: string, { params = {}, originalName = name }: ServiceSpec): Params {
  const { dataPaths } = params;
  return Array.isArray(dataPaths) && dataPaths.length > 0
    ? { dataOf: name, user: applicationUser(originalName) }
    : {};
}

function sets(layers: ServiceSpec['perNode'], key: string): boolean {
  return Object.values(layers ?? {}).some((params) => key in params);
}

function isMapping(value: ParamValue | undefined): value is Params {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
