import { isDeepStrictEqual } from 'node:util';
import { formatPath } from '../../base/config/describe-mistake.js';
import { findMistakes, type ProblemCode } from '../../base/config/schema-mistakes.js';
import { compileSchema } from '../../base/config/validator.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import type { CallOptions } from '../manifest/manifest.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import type { ServiceSpec, Spec } from '../spec/spec.js';
import { type AddressReference, addressReferences, addressReferencesByLayer } from './address-references.js';
import { callOf } from './calls.js';
import { mappingEntries } from './implied-calls.js';

/** A problem at a path within a service. */
export interface ReferenceFinding extends ProblemCode {
  readonly path: DocumentPath;
  readonly message: string;
}

/** How many ports of services one service can call. Its proxy checks every instance of each. */
const mostLinks = 100;

/** The keys beside `via`. Their patterns keep the values inside one word of HAProxy's configuration. */
export const callOptionsSchema = {
  type: 'object',
  properties: {
    port: {
      type: 'integer',
      minimum: 1,
      maximum: 65535,
      description: "The port to call. Default: the service's listenPort or port.",
    },
    protocol: {
      type: 'string',
      enum: ['http', 'tcp'],
      description: 'http includes gRPC and WebSockets. Default: the first bytes of each connection decide.',
    },
    tls: {
      type: 'object',
      description: 'The caller sends plain text, and the proxy connects with TLS.',
      properties: {
        serverName: {
          type: 'string',
          pattern: '^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$',
          expected: 'a host name',
          description: "The host name that the service's certificate must be valid for.",
        },
        ca: {
          type: 'string',
          pattern: '^(system|cluster|/[A-Za-z0-9/._@+-]+)$',
          expected: 'system, cluster, or the path of a PEM file',
          description: 'Who issued the certificate: system (default), cluster, or the path of a PEM file.',
        },
      },
      required: ['serverName'],
      additionalProperties: false,
    },
    hostHeader: {
      type: 'string',
      pattern: '^[A-Za-z0-9][A-Za-z0-9._-]{0,252}(:[0-9]{1,5})?$',
      expected: 'a host name, with or without a port',
      description: 'Replaces the Host header. Default: tls.serverName, or what the caller sent.',
    },
    preferSite: {
      type: 'boolean',
      description:
        "Call only the instances in the caller's location, while at least half of them are healthy. Default: false.",
    },
  },
  additionalProperties: false,
} as const;

const validator = compileSchema<CallOptions>(callOptionsSchema);

/** Mistakes in the keys beside `address` or `host`. */
export function optionMistakes(
  { path, name, via, options }: AddressReference,
  hasPrimary: boolean,
): ReferenceFinding[] {
  if (options === undefined) return [];
  const mistakes = findMistakes(validator, options, path);
  if (mistakes.length > 0) return mistakes;
  const at = (key: string, message: string) => [{ path: [...path, key], message }];
  const [first = ''] = Object.keys(options);
  if (hasPrimary && first === 'tls')
    return at(first, `Shoal knows the name and the CA of "${name}"; write "tls: true"`);
  if (hasPrimary)
    return at(
      first,
      `"${first}" is only for calls that are spread over a service's instances, but "${name}" has a primary; remove it`,
    );
  if (via === undefined) return at(first, `"${first}" needs "via: proxy" beside it`);
  return options.protocol === 'tcp' && options.hostHeader !== undefined
    ? at('hostHeader', '"protocol: tcp" has no Host header; remove one of the two')
    : [];
}

/** Calls that one proxy can't serve together, and mapped host names that nothing uses. */
export function callMistakes(service: ServiceSpec, spec: Spec, blueprints: BlueprintSet): ReferenceFinding[] {
  const found = [
    ...addressReferencesByLayer(service, blueprints).flatMap((all) => linkMistakes(all, spec, blueprints)),
    ...unusedMappings(service, blueprints),
  ];
  return [...new Map(found.map((one) => [JSON.stringify(one), one])).values()];
}

function linkMistakes(
  references: readonly AddressReference[],
  spec: Spec,
  blueprints: BlueprintSet,
): ReferenceFinding[] {
  const links = new Map<string, { readonly path: DocumentPath; readonly options: CallOptions }>();
  return references.flatMap((reference) => {
    const call = callOf(reference, spec, blueprints);
    if (call === undefined) return [];
    const { path, service, port, ...options } = call;
    const link = `port ${port} of "${service}"`;
    const first = links.get(link);
    if (first === undefined) {
      links.set(link, { path, options });
      const message = `a service can call at most ${mostLinks} ports of services, and ${link} is one more; split the caller, or call a load balancer`;
      return links.size === mostLinks + 1 ? { path, message } : [];
    }
    if (isDeepStrictEqual(first.options, options)) return [];
    const message = `this calls ${link} with ${described(options)}, but ${formatPath(first.path)} calls it with ${described(first.options)}; all calls to one port must have the same options`;
    return { path, message };
  });
}

function described(options: CallOptions): string {
  const text = JSON.stringify(options, null, 1).replace(/\s+/g, ' ').replaceAll('"', '');
  return text === '{}' ? 'no options' : text;
}

/** With a misspelled name, the requests would silently go to the host itself. */
function unusedMappings(service: ServiceSpec, blueprints: BlueprintSet): ReferenceFinding[] {
  const blueprint = blueprints.get(service.blueprint);
  if (blueprint === undefined) return [];
  const entries = resolveEachLayer(blueprint, service).flatMap(({ params, sourceOf }) =>
    mappingEntries(blueprint, params).map(sourceOf),
  );
  if (entries.length === 0) return [];
  const used = new Set(addressReferences(service, blueprints).map(({ path }) => path.slice(0, -1).join()));
  return entries
    .filter((path) => !used.has(path.join()))
    .map((path) => ({
      path,
      message: `no backend has the host "${path.at(-1)}"; correct the name, or remove this entry`,
    }));
}
