import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import type { ProxyTls } from '../manifest/manifest.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import type { Spec } from '../spec/spec.js';

/** How a local proxy encrypts for the clients of a service; undefined unless that is PostgreSQL or Redis. */
export function proxyTls(
  name: string,
  { services }: Pick<Spec, 'services'>,
  blueprints: BlueprintSet,
): ProxyTls | undefined {
  const service = Object.hasOwn(services, name) ? services[name] : undefined;
  const blueprint = service && blueprints.get(service.blueprint);
  const serverName = blueprint && resolveEachLayer(blueprint, service)[0]?.params['hostname'];
  if (!blueprint || typeof serverName !== 'string') return undefined;
  if (kindOf(blueprint) === 'key-value-store') return { serverName, isDirect: true };
  return kindOf(blueprint) === 'sql-database' ? { serverName } : undefined;
}
