import type { DocumentPath } from '../../base/config/yaml-document.js';
import { firstOfEach } from '../../base/maps.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { referencePlaces } from '../blueprint/schema-places.js';
import { mainPort, withBackendPort } from '../manifest/backend-ports.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import { withSessionAffinity } from '../manifest/session-affinity.js';
import type { ServiceSpec } from '../spec/spec.js';
import { type AddressReference, addressReferences, isCall } from './address-references.js';
import { type Call, callOf } from './calls.js';
import { type Pool, poolAt, poolOfCall } from './pools.js';

/**
 * How one service uses another.
 *
 * - `needs`: it lists the other in `needs`. In a revision's spec, that includes the needs that Shoal has added.
 * - `backend`: it passes requests on to the other, by a parameter with `refersTo: service`.
 * - `call`: its local proxy spreads its requests over the other's instances.
 * - `address`: it has the address of one of the other's nodes, or that of a local proxy to the other's primary.
 * - `named`: a parameter `service` or `keycloak` has the other's name, and only the blueprint knows what for. Examples
 *   are the load balancer of a floating address, and the store of a `redis-client`.
 */
export type EdgeKind = 'needs' | 'backend' | 'call' | 'address' | 'named';

/** One place in the spec at which a service uses another. */
export interface Edge {
  readonly kind: EdgeKind;
  readonly from: string;
  /** The spec may have no such service: only some of these mistakes are refused. */
  readonly to: string;
  /** Within the service `from`: `['params', 'paths', 0, 'service']`. */
  readonly path: DocumentPath;
  /** The port of `to`. Undefined: the spec doesn't say. */
  readonly port?: number | undefined;
  /** Of a `backend` or `call` whose port is known. */
  readonly pool?: Pool | undefined;
  /** Of a `call` whose port is known. */
  readonly call?: Call | undefined;
  /** Of a `call` or `address`. */
  readonly reference?: AddressReference;
}

/** The edges that start at a service, on any of its nodes. */
export function edgesFrom(from: string, service: ServiceSpec, content: SpecContent): Edge[] {
  return [
    ...(service.needs ?? []).map((to, index): Edge => ({ kind: 'needs', from, to, path: ['needs', index] })),
    ...edgesByName(from, service, content),
    ...addressReferences(service, content.blueprints).map((one) => edgeByAddress(from, one, content)),
  ];
}

function edgesByName(from: string, service: ServiceSpec, { spec, blueprints }: SpecContent): Edge[] {
  const blueprint = blueprints.get(service.blueprint);
  if (blueprint === undefined) return [];
  // A pool's port and stickiness have defaults that depend on the service behind it.
  const completed = withSessionAffinity(withBackendPort(service, spec, blueprints), spec, blueprints);
  const edges = resolveEachLayer(blueprint, completed).flatMap(({ params, sourceOf }) =>
    referencePlaces(blueprint, params).flatMap(({ path, schema: { refersTo }, value: to }): Edge | [] => {
      if (typeof to !== 'string' || to === '') return [];
      if (refersTo === 'service') {
        const pool = Object.hasOwn(spec.services, to) ? poolAt(from, to, params, path) : undefined;
        return { kind: 'backend', from, to, path: sourceOf(path), port: pool?.port, pool };
      }
      const isName = path.at(-1) === 'service' || (path.length === 1 && path[0] === 'keycloak');
      return isName && refersTo === undefined ? { kind: 'named', from, to, path: sourceOf(path) } : [];
    }),
  );
  // Each override repeats the parameters that it doesn't replace.
  return firstOfEach(edges, (edge) => JSON.stringify(edge));
}

function edgeByAddress(from: string, reference: AddressReference, { spec, blueprints }: SpecContent): Edge {
  const { name: to, path, key, via, options } = reference;
  // `{ host: NAME }` alone doesn't say which port is used.
  const port = key === 'address' || via ? (options?.port ?? mainPort(spec, to, blueprints)) : undefined;
  if (!isCall(reference, spec, blueprints)) return { kind: 'address', from, to, path, port, reference };
  const target = callOf(reference, spec, blueprints);
  const call = target && { ...target, caller: from };
  return { kind: 'call', from, to, path, port, reference, call, pool: call && poolOfCall(call) };
}
