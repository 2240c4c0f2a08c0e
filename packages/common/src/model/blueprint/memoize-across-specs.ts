import { internService, memoizeByService } from '../spec/intern-services.js';
import type { ServiceSpec } from '../spec/spec.js';
import type { SpecContent } from './blueprint-set.js';

type Compute<R> = (name: string, service: ServiceSpec, content: SpecContent) => R;

/** What a computation has looked up in a spec, by name, and what it found there. */
interface Reads {
  readonly services: Map<string, unknown>;
  readonly blueprints: Map<string, unknown>;
  /** It has listed the services or the blueprints, so any change can affect it. */
  hasListed: boolean;
}

/**
 * Remembers a result about one service from revision to revision. It holds while the service is the same, and so are the
 * services and blueprints that `compute` has looked up. `compute` must be pure, and be done with `content` when it returns.
 */
export function memoizeAcrossSpecs<R>(compute: Compute<R>): Compute<R> {
  const resultsByName = memoizeByService(() => new Map<string, { reads: Reads; result: R }>());
  return (name, service, content) => {
    const blueprint = content.blueprints.get(service.blueprint);
    if (blueprint === undefined) return compute(name, service, content);
    const results = resultsByName(blueprint, service);
    const last = results.get(name);
    if (last !== undefined && isUnchanged(last.reads, content)) return last.result;
    const reads: Reads = { services: new Map(), blueprints: new Map(), hasListed: false };
    const result = compute(name, service, recording(content, reads));
    results.set(name, { reads, result });
    return result;
  };
}

function definitionOf(name: string, { spec: { services } }: SpecContent): ServiceSpec | undefined {
  const service = Object.hasOwn(services, name) ? services[name] : undefined;
  return service && internService(service);
}

function isUnchanged({ services, blueprints, hasListed }: Reads, content: SpecContent): boolean {
  for (const [name, found] of services) if (definitionOf(name, content) !== found) return false;
  for (const [name, found] of blueprints) if (content.blueprints.get(name) !== found) return false;
  return !hasListed;
}

/** The same content, which notes each lookup in `reads`. */
function recording(content: SpecContent, reads: Reads): SpecContent {
  const noted = <T extends string | symbol>(name: T): T => {
    if (typeof name === 'string') reads.services.set(name, definitionOf(name, content));
    return name;
  };
  const listed = <T>(all: T): T => {
    reads.hasListed = true;
    return all;
  };
  const services = new Proxy(content.spec.services, {
    get: (all, name) => Reflect.get(all, noted(name)),
    has: (all, name) => Reflect.has(all, noted(name)),
    getOwnPropertyDescriptor: (all, name) => Reflect.getOwnPropertyDescriptor(all, noted(name)),
    ownKeys: (all) => listed(Reflect.ownKeys(all)),
  });
  const get = (name: string) => {
    const found = content.blueprints.get(name);
    reads.blueprints.set(name, found);
    return found;
  };
  return { spec: { services }, blueprints: { get, list: () => listed(content.blueprints.list()) } };
}
