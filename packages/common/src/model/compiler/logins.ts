import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { originalNameOf } from '../spec/original-names.js';
import type { Spec } from '../spec/spec.js';
import { keycloakIssuer } from './keycloak-issuer.js';
import { knownService, type LoginUse, loginServices, loginUses } from './login-uses.js';
import { paramsOf, withCertificate, withNeed, withParams, withSecret } from './spec-edits.js';

/**
 * The spec with what its logins imply, or the same object if it has none: the secrets of each `oauth2-proxy` in
 * `create`, its provider and client if it names a Keycloak, and the `needs` of its load balancers.
 */
export function withLogins(spec: Spec, blueprints: BlueprintSet): Spec {
  const proxies = loginServices(spec, blueprints);
  if (proxies.length === 0) return spec;
  const uses = loginUses(spec, blueprints);
  return proxies.reduce((before, [name]) => {
    const own = uses.filter(({ service }) => service === name);
    const complete = withClient(
      withSecret(before, name, 'cookieSecret', 'oauth2-cookie'),
      name,
      own,
      blueprints,
    );
    const balancers = new Set(own.map(({ balancer }) => balancer));
    // A route refuses until its login runs.
    return [...balancers].reduce((next, balancer) => withNeed(next, balancer, name, blueprints), complete);
  }, spec);
}

/** Nodes only get the cluster's CA together with a certificate. Keycloak's public one would bring its key along. */
function withCa(spec: Spec, name: string): Spec {
  if (paramsOf(spec, name)['certificate']) return spec;
  return withCertificate(spec, name, 'oauth2-ca', 'oauth2-proxy.internal');
}

/** Without a virtual host that uses it, Keycloak gets no client. */
function withClient(spec: Spec, name: string, uses: readonly LoginUse[], blueprints: BlueprintSet): Spec {
  const { keycloak, realm } = paramsOf(spec, name);
  const { publicUrl, logins } = knownService(spec, keycloak, blueprints)?.service.params ?? {};
  if (typeof keycloak !== 'string' || typeof realm !== 'string' || typeof publicUrl !== 'string') return spec;
  const issuer = keycloakIssuer(publicUrl, realm);
  const base = `${issuer}/protocol/openid-connect`;
  const clientId = `shoal-login-${originalNameOf(spec, name)}`;
  const complete = withParams(withCa(withSecret(spec, name, 'clientSecret', 'oauth2-client'), name), name, {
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
