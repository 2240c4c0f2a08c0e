import type { Scope, ServiceSpec, Spec } from '@shoal/common';
import { scopeListHas } from '@shoal/common/words';

/** The parameter that names a service's build. */
export type BuildKind = 'upload' | 'image';

/** What a service should run: the reference of an upload, or an image. */
export interface Build {
  readonly service: string;
  readonly kind: BuildKind;
  readonly value: string;
}

/** The kind of build that these parameters take, if any. */
export function buildKindOf(parameters: object = {}): BuildKind | undefined {
  return (['upload', 'image'] as const).find((kind) => kind in parameters);
}

/** The image that the spec names; empty if it has none. */
export function imageOf(service: ServiceSpec | undefined): string {
  return String(service?.params?.['image'] ?? '');
}

/** The other services that always have the same release, because of `extends`. */
export function releasedWith({ services }: Spec, service: string): string[] {
  const baseOf = (name: string) => services[name]?.extends ?? name;
  return Object.keys(services).filter((name) => name !== service && baseOf(name) === baseOf(service));
}

/** The other services that have a build of their own, and that a user with this scope may deploy. */
export function otherDeployable({ services }: Spec, service: string, scope: Scope | undefined): string[] {
  return Object.entries(services)
    .filter(([, one]) => one.extends === undefined && buildKindOf(one.params) !== undefined)
    .map(([name]) => name)
    .filter((name) => name !== service && scopeListHas(scope?.services, name));
}
