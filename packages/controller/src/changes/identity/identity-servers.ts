import { adminAccessOf, type Params } from '@shoal/common';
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
  const byOriginal = (content: Content) =>
    adminAccessOf(content).map(({ service: name, params }) => ({
      name,
      original: content.spec.services[name]?.originalName ?? name,
      params,
    }));
  const old = running ? byOriginal(running) : [];
  return byOriginal(wanted)
    .filter(({ name }) => services.includes(name))
    .map(({ name, original, params }) => ({
      name,
      before: old.find((one) => one.original === original)?.params,
      after: params,
    }));
}
