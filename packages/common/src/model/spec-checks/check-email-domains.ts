import { pointer } from '../../base/config/validate.js';
import type { YamlDocument } from '../../base/config/yaml-document.js';
import { problemsError } from '../../base/errors/problems.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { loginServices, loginUses } from '../compiler/login-uses.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import type { Params, Spec } from '../spec/spec.js';

interface Content {
  readonly spec: Spec;
  readonly blueprints: BlueprintSet;
}

/** Providers that always send `email_verified`. */
const verifying: readonly unknown[] = ['https://accounts.google.com'];

/**
 * Rejects a login that relies on `emailDomains` alone, unless the spec says that the provider verifies addresses, or a
 * `running` revision has that login too. oauth2-proxy can't be made to refuse a token without `email_verified`.
 * @throws ShoalError `spec-invalid` with each service and its position in `source`
 */
export function checkEmailDomains(wanted: Content, running: readonly Content[], source: YamlDocument): void {
  const found = trustingLogins(wanted);
  const known = found.length === 0 ? [] : running.flatMap(trustingLogins);
  const problems = found
    .filter((one) => !known.some(({ name, issuer }) => name === one.name && issuer === one.issuer))
    .map(({ name }) => {
      const path = ['services', name, 'params', 'emailDomains'];
      const message = `${path.join('.')}: if the provider omits email_verified, anyone who can choose their address gets in. Require groups in each rule login. Or, if it always sends that claim or users can't change their address, set providerVerifiesEmail: true`;
      return { message, path: pointer(path), position: source.positionOf(path) };
    });
  if (problems.length > 0) throw problemsError(problems, 'spec-invalid');
}

function trustingLogins({ spec, blueprints }: Content): { name: string; issuer: unknown }[] {
  return loginServices(spec, blueprints).flatMap(([name, service]) => {
    const blueprint = blueprints.get(service.blueprint);
    const layer =
      blueprint && resolveEachLayer(blueprint, service).find(({ params }) => trustsAddresses(params));
    if (layer === undefined) return [];
    const isOnlyGuard = loginUses(spec, blueprints).some((use) => use.service === name && !use.hasGroups);
    return isOnlyGuard ? [{ name, issuer: layer.params['issuer'] }] : [];
  });
}

function trustsAddresses({
  issuer,
  emailDomains,
  providerVerifiesEmail,
  allowUnverifiedEmail,
}: Params): boolean {
  if (providerVerifiesEmail || allowUnverifiedEmail || verifying.includes(issuer)) return false;
  return Array.isArray(emailDomains) && emailDomains.length > 0 && !emailDomains.includes('*');
}
