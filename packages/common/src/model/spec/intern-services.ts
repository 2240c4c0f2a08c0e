/*
 * Most services of a spec are the same as in the revision before it, but parsing makes new objects of them. Interning
 * gives equal definitions one object again. Revisions then share its memory, and all that was computed from it.
 */

import { memoizeByIdentities, memoizeByIdentity } from '../../base/memoize.js';
import type { ServiceSpec, Spec } from './spec.js';

/** By their JSON. A definition stays as long as some spec has it. */
const interned = new Map<string, WeakRef<ServiceSpec>>();
const collected = new FinalizationRegistry<string>((json) => {
  if (interned.get(json)?.deref() === undefined) interned.delete(json);
});

/** The one object that stands for all equal definitions. */
export const internService: (service: ServiceSpec) => ServiceSpec = memoizeByIdentity((service) => {
  if (!isJson(service)) return service;
  const json = JSON.stringify(service);
  const known = interned.get(json)?.deref();
  if (known !== undefined) return known;
  interned.set(json, new WeakRef(service));
  collected.register(service, json);
  return service;
});

/** YAML has values that JSON would confuse with others, such as `.inf` with `null`. */
function isJson(value: unknown): boolean {
  if (typeof value !== 'object')
    return ['string', 'boolean'].includes(typeof value) || Number.isFinite(value);
  if (value === null) return true;
  const isPlain = Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype;
  return isPlain && Object.values(value).every(isJson);
}

/** An equal spec whose services are interned. This walks all values, so a new spec must have passed its `SizeBudget`. */
export function internServices(spec: Spec): Spec {
  const services = Object.entries(spec.services).map(([name, service]) => [name, internService(service)]);
  return { ...spec, services: Object.fromEntries(services) };
}

/** Computes once for each blueprint and definition of a service, in however many specs that is. */
export function memoizeByService<B extends object, R>(
  compute: (blueprint: B, service: ServiceSpec) => R,
): (blueprint: B, service: ServiceSpec) => R {
  const memoized = memoizeByIdentities(compute);
  return (blueprint, service) => memoized(blueprint, internService(service));
}
