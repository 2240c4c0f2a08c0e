import { isMapping } from '../../base/config/is-mapping.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { referencePlaces, type SchemaPlace } from '../blueprint/schema-places.js';
import type { CallOptions } from '../manifest/manifest.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import { memoizeByService } from '../spec/intern-services.js';
import { dependsOn } from '../spec/service-order.js';
import type { ServiceSpec, Spec } from '../spec/spec.js';
import { type DatabaseReference, databasesAmong } from './database-urls.js';
import { impliedCalls } from './implied-calls.js';
import { joinedTextsAmong } from './joined-texts.js';

/** `{ address: SERVICE }` for host and port, or `{ host: SERVICE }`. */
export interface AddressReference {
  readonly path: DocumentPath;
  readonly name: string;
  readonly key: 'address' | 'host';
  /** `proxy` in a valid spec. Absent: it leads directly to a node. */
  readonly via?: string;
  /** The proxy to a primary does the TLS. */
  readonly tls?: true;
  /** The other keys beside `via`. Only `addressMistakes` checks them. */
  readonly options?: CallOptions;
  /** The spec only has the service's name at `path`. See `impliedCalls`. */
  readonly isImplied?: true;
  /** The spec has this at `path`, and the address is a part of its URL. */
  readonly database?: DatabaseReference;
}

/** The reference that a value is, if its place allows one. */
export function addressReference(value: unknown, path: DocumentPath): AddressReference | undefined {
  if (!isMapping(value) || 'database' in value) return undefined;
  const { via, address, host, ...others } = value;
  const { tls, ...withoutTls } = others;
  const options = tls === true ? withoutTls : others;
  const name = address ?? host;
  const hasOptions = Object.keys(options).length > 0;
  const isAmbiguous = address !== undefined && host !== undefined;
  if (typeof name !== 'string' || isAmbiguous) return undefined;
  return {
    path,
    name,
    key: address === undefined ? 'host' : 'address',
    ...(via !== undefined && { via: typeof via === 'string' ? via : JSON.stringify(via) }),
    ...(tls === true && { tls }),
    ...(hasOptions && { options }),
  };
}

/** Whether a local proxy spreads it over the service's instances. One with a primary is never balanced. */
export function isCall(
  { name, via }: AddressReference,
  { services }: Pick<Spec, 'services'>,
  blueprints: BlueprintSet,
): boolean {
  if (via === undefined || !Object.hasOwn(services, name)) return false;
  return blueprints.get(services[name]?.blueprint ?? '')?.health?.primary === undefined;
}

/** The references among these places: where the schema expects text, in joined texts, and in URLs of databases. */
export function addressesAmong(places: readonly SchemaPlace[]): AddressReference[] {
  return [
    ...places.flatMap(({ path, schema, value }) =>
      schema['type'] === 'string' ? (addressReference(value, path) ?? []) : [],
    ),
    ...joinedTextsAmong(places).flatMap(({ path, encoding, parts }) =>
      parts.flatMap((part, index) => addressReference(part, [...path, encoding, index]) ?? []),
    ),
    ...databasesAmong(places).map(({ path, reference: database }): AddressReference => {
      return { path, name: String(database.service), key: 'address', via: 'proxy', database };
    }),
  ];
}

/** The references of a service, once each, with their paths within the service: `['perNode', 'n1', 'url']`. */
export function addressReferences(
  service: ServiceSpec,
  blueprints: { get(name: string): Pick<Blueprint, 'parameters'> | undefined },
): AddressReference[] {
  const found = addressReferencesByLayer(service, blueprints).flat();
  return [...new Map(found.map((one) => [JSON.stringify([one.path, one.options]), one])).values()];
}

/** The references that a node can have together: with `params` alone, and with each override. */
export function addressReferencesByLayer(
  service: ServiceSpec,
  blueprints: Parameters<typeof addressReferences>[1],
): readonly (readonly AddressReference[])[] {
  const blueprint = blueprints.get(service.blueprint);
  return blueprint === undefined ? [] : knownReferences(blueprint, service);
}

/** Most checks of a spec ask for them, and each search walks through all parameters. */
const knownReferences = memoizeByService(findReferences);

function findReferences(
  blueprint: Pick<Blueprint, 'parameters'>,
  service: ServiceSpec,
): AddressReference[][] {
  return resolveEachLayer(blueprint, service).map(({ params, sourceOf }) => {
    const places = referencePlaces(blueprint, params);
    const implied = impliedCalls(places, params).map(
      ({ path, name, options }): AddressReference => ({
        ...{ path, name, key: 'address', via: 'proxy', isImplied: true },
        ...(options && { options }),
      }),
    );
    return [...addressesAmong(places), ...implied].map((one) => ({ ...one, path: sourceOf(one.path) }));
  });
}

/**
 * The spec in which each service also needs those whose address it uses; the same object if they all do. Services may
 * call each other, so a call only counts where that makes no cycle.
 */
export function withImpliedNeeds(spec: Spec, blueprints: BlueprintSet): Spec {
  const links = Object.entries(spec.services).flatMap(([user, service]) =>
    addressReferences(service, blueprints).map((one) => ({
      user,
      name: one.name,
      isOptional: isCall(one, spec, blueprints),
    })),
  );
  const services = { ...spec.services };
  for (const { user, name, isOptional } of links.toSorted((a, b) => +a.isOptional - +b.isOptional)) {
    const service = services[user];
    if (service === undefined || service.needs?.includes(name)) continue;
    if (isOptional && dependsOn(services, name, user)) continue;
    services[user] = { ...service, needs: [...(service.needs ?? []), name] };
  }
  const isChanged = links.some(({ user }) => services[user] !== spec.services[user]);
  return isChanged ? { ...spec, services } : spec;
}
