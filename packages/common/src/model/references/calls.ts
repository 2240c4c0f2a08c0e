import type { LogSource } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { mainPort } from '../manifest/backend-ports.js';
import type { ManifestCall } from '../manifest/manifest.js';
import type { Spec } from '../spec/spec.js';
import { type AddressReference, addressReferences, isCall } from './address-references.js';

/** A link from a service, through its local proxy, to the instances of another. */
export interface Call extends Omit<ManifestCall, 'hostOnly' | 'bridged'> {
  readonly caller: string;
}

/** What the proxy needs to know about a reference; undefined if it is no call, or the service has no port. */
export function callOf(
  reference: AddressReference,
  spec: Pick<Spec, 'services'>,
  blueprints: BlueprintSet,
): Omit<Call, 'caller'> | undefined {
  if (!isCall(reference, spec, blueprints)) return undefined;
  const { path, name, options } = reference;
  const port = options?.port ?? mainPort(spec, name, blueprints);
  return port === undefined ? undefined : { ...options, path, service: name, port };
}

/** The name under which a node counts the calls of a link. No service has such a name. */
export function callName(caller: string, service: string): string {
  return `${caller}>${service}`;
}

/** The reverse of `callName`; undefined for the name of a service. */
export function linkOfCallName(name: string): Pick<Call, 'caller' | 'service'> | undefined {
  const [caller = '', service] = name.split('>');
  return service === undefined ? undefined : { caller, service };
}

/** The log sources of a service: those of its blueprint, and that of its local proxy if it has calls. */
export function logSourcesOf(
  name: string,
  spec: Pick<Spec, 'services'>,
  blueprints: BlueprintSet,
): readonly LogSource[] {
  const service = spec.services[name];
  if (service === undefined) return [];
  const { logs = [] } = blueprints.get(service.blueprint) ?? {};
  const hasCalls = addressReferences(service, blueprints).some((one) => isCall(one, spec, blueprints));
  return hasCalls ? [...logs, { source: 'calls', traffic: { status: 'status' } }] : logs;
}
