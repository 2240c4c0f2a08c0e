import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { paramLayers } from '../manifest/resolve-params.js';
import type { Spec } from '../spec/spec.js';

/** A place where a spec sets the parameter `upload`. */
export interface UploadUse {
  readonly service: string;
  /** Within the spec. */
  readonly path: readonly (string | number)[];
  /** Undefined: the value isn't a reference. */
  readonly sha256: string | undefined;
}

/** The checksum in a reference such as `shop.jar@sha256:HEX`; undefined for any other value. */
export function uploadChecksum(reference: unknown): string | undefined {
  return typeof reference === 'string' ? /^\w[\w.-]*@sha256:([0-9a-f]{64})$/.exec(reference)?.[1] : undefined;
}

/** A reference for people, with 12 digits of its checksum. */
export function shortUpload(reference: string): string {
  return reference.replace(/(@sha256:.{12}).*/, '$1');
}

/** The parameters that an upload replaces; undefined if the blueprint takes no uploads. */
export function uploadAlternatives(
  blueprint: Pick<Blueprint, 'parameters'> | undefined,
): readonly string[] | undefined {
  return blueprint?.parameters['upload']?.insteadOf;
}

/** The uploads that a spec names, also in overrides. */
export function uploadUses({
  spec,
  blueprints,
}: {
  readonly spec: Spec;
  readonly blueprints: BlueprintSet;
}): UploadUse[] {
  return Object.entries(spec.services)
    .filter(([, { blueprint }]) => uploadAlternatives(blueprints.get(blueprint)))
    .flatMap(([service, definition]) =>
      paramLayers(definition)
        .filter(({ params }) => params['upload'])
        .map(({ path, params }) => ({
          service,
          path: ['services', service, ...path, 'upload'],
          sha256: uploadChecksum(params['upload']),
        })),
    );
}
