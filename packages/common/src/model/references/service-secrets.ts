import { memoizeByIdentity } from '../../base/memoize.js';
import { paramLayers } from '../manifest/resolve-params.js';
import { type PlacedReference, secretReferences } from '../secrets/references.js';
import type { ServiceSpec } from '../spec/spec.js';

/** The references to secrets in a service's parameters, overrides and log settings. Paths are within the service. */
export const serviceSecrets: (service: ServiceSpec) => readonly PlacedReference[] = memoizeByIdentity(
  (service) => [
    ...paramLayers(service).flatMap(({ params, path }) => [...secretReferences(params, path)]),
    ...secretReferences(service.logs, ['logs']),
  ],
);
