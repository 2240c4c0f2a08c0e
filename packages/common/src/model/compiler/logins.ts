import { sha256 } from '../../base/files/sha256.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { withImpliedNeeds } from '../references/address-references.js';
import { needsCycle } from '../spec/service-order.js';
import type { Params, ServiceSpec, Spec } from '../spec/spec.js';
import { knownService, type LoginUse, loginServices, loginUses } from './login-uses.js';

/**
 * The spec with what its logins imply, or the same object if it has none: the secrets of each `oauth2-proxy` in
 * `create`, its provider and client if it names a Keycloak, and the `needs` of its load balancers. `spec`: as it
 * was written. Stored revisions pass through this too, so a different result would change their manifests.
 */
export function withLogins(spec: Spec, blueprints: BlueprintSet): Spec {
  const proxies = loginServices(spec, blueprints);
  if (proxies.length === 0) return spec;
  const uses = loginUses(spec, blueprints);
  return proxies.reduce((before, [name]) => {
    const own = uses.filter(({ service }) => service === name);
    const complete = withClient(withSecret(before, name, 'cookieSecret', 'cookie'), name, own, blueprints);
    const balancers = new Set(own.map(({ balancer }) => balancer));
    // A route refuses until its login runs.
    return [...balancers].reduce((next, balancer) => withNeed(next, balancer, name, blueprints), complete);
  }, spec);
}

/** The name of a secret or certificate of a service. It has at most 63 characters, like a service's. */
export function storedName(service: string, suffix: string): string {
  const short = service.slice(0, 40);
  return `${short === service ? service : `${short}.${sha256(service).slice(0, 8)}`}.${suffix}`;
}

function paramsOf({ services }: Spec, name: string): Params {
  return services[name]?.params ?? {};
}

function withService(spec: Spec, name: string, change: Partial<ServiceSpec>): Spec {
  const service = spec.services[name];
  return service ? { ...spec, services: { ...spec.services, [name]: { ...service, ...change } } } : spec;
}

function withParams(spec: Spec, name: string, more: Params): Spec {
  return withService(spec, name, { params: { ...paramsOf(spec, name), ...more } });
}

function withSecret(spec: Spec, name: string, parameter: string, suffix: string): Spec {
  if (paramsOf(spec, name)[parameter]) return spec;
  const secret = storedName(name, `oauth2-${suffix}`);
  const create = { ...spec.create, secrets: [...new Set([...(spec.create?.secrets ?? []), secret])] };
  return withParams({ ...spec, create }, name, { [parameter]: { secret } });
}

/** Nodes only get the cluster's CA together with a certificate. Keycloak's public one would bring its key along. */
function withCa(spec: Spec, name: string): Spec {
  if (paramsOf(spec, name)['certificate']) return spec;
  const certificate = storedName(name, 'oauth2-ca');
  const certificates = { [certificate]: { hosts: ['oauth2-proxy.internal'] }, ...spec.create?.certificates };
  return withParams({ ...spec, create: { ...spec.create, certificates } }, name, {
    certificate: { certificate },
  });
}

/** Without a virtual host that uses it, Keycloak gets no client. */
function withClient(spec: Spec, name: string, uses: readonly LoginUse[], blueprints: BlueprintSet): Spec {
  const { keycloak, realm } = paramsOf(spec, name);
  const { publicUrl, logins } = knownService(spec, keycloak, blueprints)?.service.params ?? {};
  if (typeof keycloak !== 'string' || typeof realm !== 'string' || typeof publicUrl !== 'string') return spec;
  // Keycloak leaves the default port out of its issuer.
  const issuer = `${publicUrl.replace(/:443$/, '')}/realms/${realm}`;
  const base = `${issuer}/protocol/openid-connect`;
  const clientId = `shoal-login-${name}`;
  const complete = withParams(withCa(withSecret(spec, name, 'clientSecret', 'client'), name), name, {
    issuer,
    clientId,
    scopes: [],
    emailDomains: ['*'],
    endpoints: {
      authorization: `${base}/auth`,
      token: `${base}/token`,
      jwks: `${base}/certs`,
      userinfo: `${base}/userinfo`,
    },
    logoutUrl: `${base}/logout?id_token_hint={id_token}`,
  });
  const callbacks = uses.flatMap(({ hosts, port }) =>
    hosts.map((host) => `https://${host.name}${port === 443 ? '' : `:${port}`}/oauth2/callback`),
  );
  if (callbacks.length === 0) return complete;
  const secret = paramsOf(complete, name)['clientSecret'] ?? '';
  const client = { realm, clientId, secret, redirectUris: [...new Set(callbacks)].sort() };
  return withParams(complete, keycloak, { logins: [...(Array.isArray(logins) ? logins : []), client] });
}

/** Lets a load balancer need a service. The spec's own order wins, as when a login needs what is behind its route. */
export function withNeed(spec: Spec, balancer: string, name: string, blueprints: BlueprintSet): Spec {
  const needs = [...new Set([...(spec.services[balancer]?.needs ?? []), name])];
  const ordered = withService(spec, balancer, { needs });
  return needsCycle(withImpliedNeeds(ordered, blueprints).services) === undefined ? ordered : spec;
}
