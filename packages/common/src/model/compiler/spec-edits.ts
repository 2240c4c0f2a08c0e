import { sha256 } from '../../base/files/sha256.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { withImpliedNeeds } from '../references/address-references.js';
import { originalNameOf } from '../spec/original-names.js';
import { needsCycle } from '../spec/service-order.js';
import type { Params, ServiceSpec, Spec } from '../spec/spec.js';

/** The name of a secret or certificate of a service. It has at most 63 characters, like a service's. */
export function storedName(service: string, suffix: string): string {
  const short = service.slice(0, 40);
  return `${short === service ? service : `${short}.${sha256(service).slice(0, 8)}`}.${suffix}`;
}

/** Empty if there is no such service. */
export function paramsOf({ services }: Spec, name: string): Params {
  return services[name]?.params ?? {};
}

function withService(spec: Spec, name: string, change: Partial<ServiceSpec>): Spec {
  const service = spec.services[name];
  return service ? { ...spec, services: { ...spec.services, [name]: { ...service, ...change } } } : spec;
}

/** The spec in which a service also has these parameters. */
export function withParams(spec: Spec, name: string, more: Params): Spec {
  return withService(spec, name, { params: { ...paramsOf(spec, name), ...more } });
}

/** The spec in which a parameter of a service is a created secret, unless it has a value. */
export function withSecret(spec: Spec, name: string, parameter: string, suffix: string): Spec {
  if (paramsOf(spec, name)[parameter]) return spec;
  const secret = storedName(originalNameOf(spec, name), suffix);
  const create = { ...spec.create, secrets: [...new Set([...(spec.create?.secrets ?? []), secret])] };
  return withParams({ ...spec, create }, name, { [parameter]: { secret } });
}

/** The spec in which the parameter `certificate` of a service is a new one from the cluster's CA. */
export function withCertificate(spec: Spec, name: string, suffix: string, host: string): Spec {
  const certificate = storedName(originalNameOf(spec, name), suffix);
  const certificates = { [certificate]: { hosts: [host] }, ...spec.create?.certificates };
  return withParams({ ...spec, create: { ...spec.create, certificates } }, name, {
    certificate: { certificate },
  });
}

/** Lets the service `user` need another. The spec's own order wins, as when a login needs what is behind its route. */
export function withNeed(spec: Spec, user: string, name: string, blueprints: BlueprintSet): Spec {
  const needs = [...new Set([...(spec.services[user]?.needs ?? []), name])];
  const ordered = withService(spec, user, { needs });
  return needsCycle(withImpliedNeeds(ordered, blueprints).services) === undefined ? ordered : spec;
}
