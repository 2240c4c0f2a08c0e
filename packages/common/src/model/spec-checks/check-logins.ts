import { isMapping } from '../../base/config/is-mapping.js';
import { meantOrKnown } from '../../base/config/nearest.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import { adminAccessOf } from '../balancers/admin-networks.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import { knownService, type LoginUse, loginServices, loginUses } from '../compiler/login-uses.js';
import { paramLayers } from '../manifest/resolve-params.js';
import type { ServiceSpec, Spec } from '../spec/spec.js';

/** A mistake, and its path in the spec. */
export interface LoginMistake {
  readonly path: DocumentPath;
  readonly message: string;
}

/** What keeps `withLogins` from joining load balancers, `oauth2-proxy` and Keycloak. `spec`: as it was written. */
export function loginMistakes(spec: Spec, blueprints: BlueprintSet, hasController: boolean): LoginMistake[] {
  const proxies = new Map(loginServices(spec, blueprints));
  const found = [
    ...[...proxies].flatMap(([name, service]) =>
      [
        ...overrideMistakes(service),
        ...keycloakMistakes(service, spec, blueprints),
        ...(hasController || service.params?.['cookieSecret'] ? [] : [noCookieSecret]),
      ].map(({ path, message }) => ({ path: ['services', name, ...path], message })),
    ),
    ...adminAccessOf({ spec, blueprints }).flatMap(({ service }) =>
      overridesOf(spec.services[service] as ServiceSpec, ['adminNetworks']).map((path) => ({
        path: ['services', service, ...path],
        message: 'load balancers use one list for all nodes; set this in params',
      })),
    ),
    ...loginUses(spec, blueprints).flatMap((use) => [
      ...backendMistakes(use, spec, blueprints),
      ...(proxies.get(use.service)?.params?.['keycloak'] ? wildcardMistakes(use) : []),
    ]),
  ];
  return [...new Map(found.map((one) => [JSON.stringify(one), one])).values()];
}

const noCookieSecret: LoginMistake = {
  path: ['blueprint'],
  message: 'creating a secret needs a controller, and this host is standalone; set cookieSecret',
};

function overrideMistakes(service: ServiceSpec): LoginMistake[] {
  const shared = ['keycloak', 'realm', ...(service.params?.['keycloak'] ? ['clientSecret'] : [])];
  return overridesOf(service, shared).map((path) => ({
    path,
    message: 'all nodes share one client in Keycloak; set this in params',
  }));
}

function overridesOf(service: ServiceSpec, names: readonly string[]): DocumentPath[] {
  return paramLayers(service)
    .slice(1)
    .flatMap(({ path, params }) => names.filter((name) => name in params).map((name) => [...path, name]));
}

function keycloakMistakes(
  { params = {} }: ServiceSpec,
  spec: Spec,
  blueprints: BlueprintSet,
): LoginMistake[] {
  const { keycloak, realm = '' } = params;
  const at = (name: string, message: string) => [{ path: ['params', name], message }];
  if (!keycloak) return [];
  if (typeof keycloak !== 'string') return at('keycloak', "expected a service's name");
  if (!Object.hasOwn(spec.services, keycloak))
    return at(
      'keycloak',
      `unknown service "${keycloak}"${meantOrKnown(keycloak, Object.keys(spec.services))}`,
    );
  const known = knownService(spec, keycloak, blueprints);
  if (known === undefined) return [];
  const { blueprint, service } = known;
  if (kindOf(blueprint) !== 'identity-server' || !('logins' in blueprint.parameters)) {
    const found = `${blueprint.name}@${blueprint.version}`;
    return at(
      'keycloak',
      `service "${keycloak}" needs the blueprint keycloak 1.1.0 or newer, but has ${found}`,
    );
  }
  const { publicUrl, realms } = service.params ?? {};
  if (typeof publicUrl !== 'string' || overridesOf(service, ['publicUrl', 'logins']).length > 0)
    return at(
      'keycloak',
      `service "${keycloak}" must set publicUrl as plain text, and it and logins only in params`,
    );
  if (typeof realm !== 'string') return at('realm', "expected a realm's name");
  const names = Object.keys(isMapping(realms) ? realms : {});
  if (realm === '' || names.includes(realm)) return [];
  const advice = `if it exists only in Keycloak, add "${realm}: {}" to realms`;
  return at(
    'realm',
    `service "${keycloak}" has no realm "${realm}" (${advice})${meantOrKnown(realm, names)}`,
  );
}

function backendMistakes({ service, path }: LoginUse, spec: Spec, blueprints: BlueprintSet): LoginMistake[] {
  const found = knownService(spec, service, blueprints)?.blueprint;
  if (found === undefined || kindOf(found) === 'login-proxy') return [];
  const advice = 'for an oauth2-proxy that you run yourself, give the backend servers';
  return [
    {
      path,
      message: `its service "${service}" has the blueprint ${found.name}, expected oauth2-proxy; ${advice}`,
    },
  ];
}

function wildcardMistakes({ hosts }: LoginUse): LoginMistake[] {
  const message = 'Keycloak only returns to exact names, so a virtual host with a login must list each one';
  return hosts.filter(({ name }) => name.includes('*')).map(({ path }) => ({ path, message }));
}
