import { meantOrKnown } from '../../base/config/nearest.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { mainPort } from '../manifest/backend-ports.js';
import { paramLayers } from '../manifest/resolve-params.js';
import type { ServiceSpec, Spec } from '../spec/spec.js';
import { addressReferences } from './address-references.js';
import { callOf } from './calls.js';
import { callMistakes, optionMistakes, type ReferenceFinding } from './check-calls.js';
import { databaseMistakes } from './database-urls.js';
import { proxyTarget } from './local-proxy.js';
import { proxyTls } from './proxy-tls.js';

/** References to addresses that can't be resolved. */
export function addressMistakes(
  service: ServiceSpec,
  spec: Spec,
  blueprints: BlueprintSet,
): ReferenceFinding[] {
  const mistakes = addressReferences(service, blueprints).flatMap((reference) => {
    const { path, name, key, via, isImplied, database, tls } = reference;
    const inDatabase = database ? databaseMistakes({ path, reference: database }, spec, blueprints) : [];
    if (inDatabase.length > 0) return inDatabase;
    const found = (message: string, at: string = key) => [
      { path: isImplied || database ? path : [...path, at], message },
    ];
    if (!Object.hasOwn(spec.services, name))
      return found(`unknown service "${name}"${meantOrKnown(name, Object.keys(spec.services))}`);
    const pinned = spec.services[name]?.blueprint ?? '';
    const newest = blueprints.get(pinned.replace(/@.*/, ''));
    if (newest?.health?.primary !== undefined && blueprints.get(pinned)?.health?.primary === undefined)
      return found(
        `${pinned} doesn't report its primary; give service "${name}" the blueprint ${newest.name}@${newest.version}`,
      );
    if (via !== undefined && via !== 'proxy')
      return found(`expected "via: proxy", found "via: ${via}"`, 'via');
    const hasPrimary = blueprints.get(pinned)?.health?.primary !== undefined;
    if (isImplied && hasPrimary)
      return found(`service "${name}" has a primary, so calls can't be spread over its instances`);
    if (tls && proxyTls(name, spec, blueprints) === undefined)
      return found(
        `"tls: true" is for PostgreSQL and Redis. For "${name}", write tls: { serverName: NAME, ca: cluster }`,
        'tls',
      );
    if (tls && via === undefined) return found('"tls" needs "via: proxy" beside it', 'tls');
    const inOptions = optionMistakes(reference, hasPrimary);
    if (inOptions.length > 0) return inOptions;
    if (via !== undefined) {
      if (proxyTarget(spec, name, blueprints) ?? callOf(reference, spec, blueprints)) return [];
      const message = !hasPrimary
        ? `service "${name}" has no parameter listenPort or port that is the same on all its nodes; name the port, as in { address: ${name}, via: proxy, port: 8080 }`
        : `a proxy needs service "${name}" to have the same port on all its nodes, and the same http://HOST:PORT/PATH in health.primary; remove the overrides of its ports, or "via"`;
      return found(message, 'via');
    }
    if (key === 'host' || mainPort(spec, name, blueprints) !== undefined) return [];
    return found(
      `service "${name}" has no parameter listenPort or port that is the same on all its nodes; use { host: ${name} }, and add the port`,
    );
  });
  return mistakes.length > 0 ? mistakes : callMistakes(service, spec, blueprints);
}

const referenceInText =
  /\{ ?(secret|address|host): ?([a-z0-9._-]{1,63})(, ?via: ?proxy(?:,(?:[^{}]|\{[^{}]*\})*?)?)? ?\}/g;

/** The texts of a service that have something like a reference, whatever it names. */
const suspectsIn = memoizeByIdentity((service: ServiceSpec) => {
  const search = (value: unknown, path: DocumentPath): { path: DocumentPath; matches: string[][] }[] => {
    if (typeof value === 'object' && value !== null)
      return Object.entries(value).flatMap(([key, part]) =>
        search(part, [...path, Array.isArray(value) ? Number(key) : key]),
      );
    const matches = [...String(value).matchAll(referenceInText)];
    return matches.length === 0 ? [] : [{ path, matches }];
  };
  return paramLayers(service).flatMap(({ params, path }) => search(params, path));
});

/** Texts that look as if they referred to one of these secrets or services. They are passed on as they are. */
export function literalReferences(
  service: ServiceSpec,
  known: Readonly<Record<'secret' | 'address', readonly string[]>>,
): ReferenceFinding[] {
  return suspectsIn(service).flatMap(({ path, matches }) => {
    const [text, key, found, via] =
      matches.find(([, kind, name = '']) => known[kind === 'secret' ? kind : 'address'].includes(name)) ?? [];
    if (text === undefined) return [];
    const advice = `write the text in parts: { url: ["before", { ${key}: ${found}${via ?? ''} }, "after"] }, or with "text" for no encoding`;
    return [{ path, message: `"${text}" is inside a text, so it isn't replaced; ${advice}` }];
  });
}
