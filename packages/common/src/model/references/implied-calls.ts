import { isMapping } from '../../base/config/is-mapping.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import { type DescribedParams, referencePlaces, type SchemaPlace } from '../blueprint/schema-places.js';
import type { CallOptions } from '../manifest/manifest.js';
import type { Params } from '../spec/spec.js';
import { replaceAt } from './certificate-references.js';

/** A text that stands for `{ address: NAME, via: proxy }`, because its schema has `refersTo: call` or `mappedBy`. */
export interface ImpliedCall {
  /** Where the text is. */
  readonly place: DocumentPath;
  /** Where the service is named. */
  readonly path: DocumentPath;
  readonly name: string;
  readonly options?: CallOptions;
  /** The text is a URL, and this follows its host and port. */
  readonly urlPath?: string;
}

/** The implied calls among the places of these resolved parameters. The parameter `preferSite` applies to all of them. */
export function impliedCalls(places: readonly SchemaPlace[], params: Params): ImpliedCall[] {
  const calls = places.flatMap(({ path, schema: { refersTo, mappedBy }, value }): ImpliedCall | [] => {
    if (typeof value !== 'string' || value === '') return [];
    if (refersTo === 'call') return { place: path, path, name: value };
    return typeof mappedBy === 'string' ? (mappedUrl(value, path, mappedBy, params[mappedBy]) ?? []) : [];
  });
  if (params['preferSite'] !== true) return calls;
  return calls.map((call) => ({ ...call, options: { ...call.options, preferSite: true } }));
}

/** The proxy does what the program would have done with the URL's host: send it as Host, and verify it for HTTPS. */
function mappedUrl(
  url: string,
  place: DocumentPath,
  parameter: string,
  entries: unknown,
): ImpliedCall | undefined {
  const [, scheme, host = '', suffix = '', urlPath = ''] =
    /^(?:(https?):\/\/)?([\w.-]+)(:\d+)?(\/.*)?$/.exec(url) ?? [];
  if (!isMapping(entries)) return undefined;
  const key = [host + suffix, host]
    .map((one) => one.toLowerCase())
    .find((one) => Object.hasOwn(entries, one));
  const entry = key === undefined ? undefined : entries[key];
  if (key === undefined || !isMapping(entry) || typeof entry['service'] !== 'string') return undefined;
  const { port, ca } = entry;
  const options = {
    ...(port !== undefined && { port }),
    hostHeader: host + suffix,
    ...(scheme === 'https' && { tls: { serverName: host, ...(ca !== undefined && { ca }) } }),
  } as CallOptions;
  return { place, path: [parameter, key, 'service'], name: entry['service'], options, urlPath };
}

/** The parameters with a reference in the place of each implied call; the same object if there are none. */
export function withImpliedCalls(blueprint: DescribedParams, params: Params): Params {
  return impliedCalls(referencePlaces(blueprint, params), params).reduce((next, call) => {
    const { place, name, options, urlPath } = call;
    const reference = { address: name, via: 'proxy', ...options };
    const value = urlPath === undefined ? reference : { text: ['http://', reference, urlPath] };
    return replaceAt(next, place, value) as Params;
  }, params);
}

/** The paths of the entries in the parameters that `mappedBy` names. */
export function mappingEntries({ parameters }: DescribedParams, params: Params): DocumentPath[] {
  return mappingParameters(parameters).flatMap((name) =>
    Object.keys(isMapping(params[name]) ? params[name] : {}).map((key) => [name, key]),
  );
}

const mappingParameters = memoizeByIdentity((parameters: object) => [...new Set(mappingsIn(parameters))]);

function mappingsIn(schema: unknown): string[] {
  return Object.entries(isMapping(schema) ? schema : {}).flatMap(([key, part]) =>
    key === 'mappedBy' && typeof part === 'string' ? part : mappingsIn(part),
  );
}
