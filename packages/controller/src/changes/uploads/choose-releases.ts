import {
  type BlueprintSet,
  meantOrKnown,
  paramLayers,
  type ServiceSpec,
  ShoalError,
  type Spec,
  shortUpload,
  uploadAlternatives,
  uploadChecksum,
  type ValueEdit,
} from '@shoal/common';

/** Where the uploads for a spec can come from. All are references, by service. */
export interface ReleaseSources {
  /** From `shoal deploy`. */
  readonly deployed: ReadonlyMap<string, string>;
  /** Has all current services, also those without an upload. */
  readonly current: ReadonlyMap<string, string | undefined>;
  /** The author's newest uploads. */
  readonly newest: ReadonlyMap<string, string>;
}

/** The reference in a service's `params`. */
export function releaseOf({ params }: ServiceSpec): string | undefined {
  return uploadChecksum(params?.['upload']) && String(params?.['upload']);
}

/**
 * The edits that write uploads into a spec. A service that names no source keeps its current upload, and a new one
 * takes the author's newest.
 * @throws ShoalError `service-unknown`, `upload-unsupported`
 */
export function chooseReleases(
  { services }: Spec,
  blueprints: BlueprintSet,
  { deployed, current, newest }: ReleaseSources,
): { edits: ValueEdit[]; warnings: string[] } {
  for (const name of deployed.keys()) {
    if (Object.hasOwn(services, name)) continue;
    throw new ShoalError(
      'service-unknown',
      `The spec has no service "${name}"${meantOrKnown(name, Object.keys(services))}`,
      {
        hint: `For a new service, name a spec that has it: shoal deploy ${name} PATH --spec cluster.yaml`,
      },
    );
  }
  const edits: ValueEdit[] = [];
  const warnings: string[] = [];
  for (const [name, service] of Object.entries(services)) {
    const blueprint = blueprints.get(service.blueprint);
    const alternatives = uploadAlternatives(blueprint);
    const path = ['services', name, 'params'];
    const given = deployed.get(name);
    if (given !== undefined && blueprint !== undefined) {
      checkDeployable(name, service, alternatives);
      const replaced = (alternatives ?? []).filter((key) => service.params?.[key]);
      edits.push({ op: 'set', path: [...path, 'upload'], value: given });
      edits.push(...replaced.map((key): ValueEdit => ({ op: 'remove', path: [...path, key] })));
      if (replaced.length > 0)
        warnings.push(
          `services.${name}: the upload replaces ${replaced.join(' and ')}. Remove that from your file too`,
        );
    } else if (alternatives !== undefined && !('extends' in service) && !namesSource(service, alternatives)) {
      const value = (current.has(name) ? current : newest).get(name);
      if (value === undefined) continue;
      edits.push({ op: 'set', path: [...path, 'upload'], value });
      if (!current.has(name))
        warnings.push(`services.${name}: it gets your newest upload, ${shortUpload(value)}`);
    }
  }
  return { edits, warnings };
}

function namesSource({ params = {} }: ServiceSpec, alternatives: readonly string[]): boolean {
  return params['upload'] !== undefined || alternatives.some((key) => params[key]);
}

function checkDeployable(
  name: string,
  service: ServiceSpec,
  alternatives: readonly string[] | undefined,
): void {
  const refusal = (why: string, hint: string) =>
    new ShoalError('upload-unsupported', `Service ${name} ${why}`, { hint });
  if (alternatives === undefined)
    throw refusal(
      `has the blueprint ${service.blueprint}, which takes no uploads`,
      'Use the newest version of app, nginx or keycloak.',
    );
  if ('extends' in service)
    throw refusal(
      `shares the release of ${service.extends}`,
      `Deploy both: shoal deploy ${service.extends} PATH`,
    );
  const override = paramLayers(service)
    .slice(1)
    .find(({ params }) => ['upload', ...alternatives].some((key) => params[key]));
  if (override !== undefined)
    throw refusal(
      `has another release in ${override.path.join('.')}`,
      `Write the references into the spec instead. To get one: shoal upload add ${name} PATH`,
    );
}
