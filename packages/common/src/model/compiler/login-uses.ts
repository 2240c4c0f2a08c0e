import { isMapping } from '../../base/config/is-mapping.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { declaresKind, isBalancer, kindOf } from '../blueprint/kind.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import type { Params, ServiceSpec, Spec } from '../spec/spec.js';

/** A rule `login` of a load balancer whose backend is a service. */
export interface LoginUse {
  readonly balancer: string;
  /** The backend's service, which may not exist. */
  readonly service: string;
  /** Of the rule's `backend`, in the spec. */
  readonly path: DocumentPath;
  /** The virtual host's names in lower case, with their paths in the spec. */
  readonly hosts: readonly { readonly name: string; readonly path: DocumentPath }[];
  /** The load balancer's `tlsPort`. */
  readonly port: unknown;
  /** It only admits the members of some groups. */
  readonly hasGroups: boolean;
}

/** A service of a spec with its blueprint. */
export interface KnownService {
  readonly service: ServiceSpec;
  readonly blueprint: Blueprint;
}

/** Undefined if the service or its blueprint is unknown. */
export function knownService(
  { services }: Pick<Spec, 'services'>,
  name: unknown,
  blueprints: BlueprintSet,
): KnownService | undefined {
  const service = typeof name === 'string' && Object.hasOwn(services, name) ? services[name] : undefined;
  const blueprint = service && blueprints.get(service.blueprint);
  return service && blueprint && { service, blueprint };
}

/** The login proxies whose parameters Shoal can fill in, by name. A user's own one may have others. */
export function loginServices(
  spec: Pick<Spec, 'services'>,
  blueprints: BlueprintSet,
): [string, ServiceSpec][] {
  const filled = ['keycloak', 'realm', 'endpoints', 'logoutUrl', 'certificate', 'cookieSecret'];
  return Object.entries(spec.services).filter(([, service]) => {
    const blueprint = blueprints.get(service.blueprint);
    return (
      blueprint && kindOf(blueprint) === 'login-proxy' && filled.every((name) => name in blueprint.parameters)
    );
  });
}

/** The rules in `params`, and again for each override. Values of a wrong type are skipped. */
export function loginUses(spec: Pick<Spec, 'services'>, blueprints: BlueprintSet): LoginUse[] {
  return Object.entries(spec.services).flatMap(([balancer, service]) => {
    const blueprint = blueprints.get(service.blueprint);
    // Revisions before 0.4 gave a copy no logins, and their manifests must stay the same.
    if (blueprint === undefined || !isBalancer(blueprint) || !declaresKind(blueprint)) return [];
    return resolveEachLayer(blueprint, service).flatMap(({ params, sourceOf }) =>
      usesIn(balancer, params, (path) => ['services', balancer, ...sourceOf(path)]),
    );
  });
}

function usesIn(balancer: string, params: Params, inSpec: (path: DocumentPath) => DocumentPath): LoginUse[] {
  const at = (value: unknown, key: unknown) => (isMapping(value) ? value[String(key)] : undefined);
  const list = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
  return list(params['sites']).flatMap((site, index) => {
    const place = ['sites', index];
    const routes = list(at(site, 'routes')).map((rules, n) => ({ rules, path: [...place, 'routes', n] }));
    return [{ rules: site, path: place }, ...routes].flatMap(({ rules, path }) => {
      const backend = at(at(rules, 'login'), 'backend');
      const service = typeof backend === 'string' && at(at(params['backends'], backend), 'service');
      if (typeof service !== 'string') return [];
      const hosts = list(at(site, 'hosts')).flatMap((name, n) =>
        typeof name === 'string' ? { name: name.toLowerCase(), path: inSpec([...place, 'hosts', n]) } : [],
      );
      return {
        balancer,
        service,
        path: inSpec([...path, 'login', 'backend']),
        hosts,
        port: params['tlsPort'],
        hasGroups: list(at(at(rules, 'login'), 'groups')).length > 0,
      };
    });
  });
}
