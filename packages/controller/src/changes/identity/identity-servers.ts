import { kindOf, type Params, resolveEachLayer } from '@shoal/common';
import type { RevisionContent } from '../../records/manifests/manifests.js';

export type Content = Pick<RevisionContent, 'spec' | 'blueprints'>;

/** A Keycloak service that a change keeps or adds. Its parameters have their defaults. */
export interface IdentityServer {
  readonly name: string;
  /** Absent: it is new. */
  readonly before?: Params | undefined;
  readonly after: Params;
}

/** Those among `services`. */
export function identityServers(
  running: Content | undefined,
  wanted: Content,
  services: readonly string[],
): IdentityServer[] {
  const byOriginal = ({ spec, blueprints }: Content) =>
    Object.entries(spec.services).flatMap(([name, service]) => {
      const blueprint = blueprints.get(service.blueprint);
      const [layer] =
        blueprint && kindOf(blueprint) === 'identity-server' ? resolveEachLayer(blueprint, service) : [];
      return layer ? { name, original: service.originalName ?? name, params: layer.params } : [];
    });
  const old = running ? byOriginal(running) : [];
  return byOriginal(wanted)
    .filter(({ name }) => services.includes(name))
    .map(({ name, original, params }) => ({
      name,
      before: old.find((one) => one.original === original)?.params,
      after: params,
    }));
}
