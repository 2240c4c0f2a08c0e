import { durationSchema, type JsonSchema, parseDuration, type Role, type Scope } from '@shoal/common';
import type { Section } from '../../base/config/base-config.js';
import type { SecretSource } from '../../base/config/secret-file.js';
import { settingError } from '../../base/config/setting-error.js';

/** Gives a role to everyone whose role claim contains `value`. */
export interface RoleRule extends Scope {
  readonly value: string;
  readonly role: Role;
}

/** How people log in with an OpenID Connect provider. See docs/guides/single-sign-on.md. */
export interface SsoSettings {
  /** The provider's name on the login page. */
  readonly name: string;
  readonly issuer: string;
  /** Undefined: the controller registers itself at the provider. */
  readonly clientId?: string;
  /** The service of this cluster whose `logins` have the client and its secret. Undefined: another provider. */
  readonly keycloak?: string;
  readonly clientSecretFile?: SecretSource;
  readonly clientAuth: 'basic' | 'post';
  readonly registrationTokenFile?: SecretSource;
  readonly caFile?: SecretSource;
  readonly scopes: readonly string[];
  /** Added to the address of the login page. */
  readonly loginParameters?: Readonly<Record<string, string | number | boolean>>;
  readonly nameClaim: string;
  readonly roleClaim: string;
  readonly roles: readonly RoleRule[];
  /** Undefined: people without a matching rule are kept out. */
  readonly defaultRole?: Role;
  /** How long a login lasts while the provider doesn't confirm it. */
  readonly gracePeriodMs: number;
  /** The pause between two checks of the sessions. Absent by default, so that its digest equals that of earlier versions. */
  readonly checkEveryMs?: number;
  /** The operator has made the provider refuse disabled people, which its default doesn't. Absent: no. */
  readonly providerChecksUsers?: boolean;
}

/** `sso` in `controller.yaml`. */
export interface SsoFile extends Partial<Omit<SsoSettings, 'gracePeriodMs' | 'checkEveryMs'>> {
  readonly issuer: string;
  readonly register?: boolean;
  readonly gracePeriod?: string;
  readonly checkEvery?: string;
}

const text = { type: 'string', minLength: 1 };
const path = { type: 'string', pattern: '^/', expected: 'an absolute path' };
const role = { enum: ['viewer', 'operator', 'admin'] };
const names = { type: 'array', items: text, minItems: 1, maxItems: 100 };

const ssoSchema: JsonSchema = {
  type: 'object',
  additionalProperties: false,
  required: ['issuer'],
  properties: {
    name: { ...text, maxLength: 40 },
    issuer: {
      type: 'string',
      pattern: '^(https://[^/@?# ]+|http://(localhost|127(\\.[0-9]+){3}|\\[::1\\])(:[0-9]+)?)(/[^?# ]*)?$',
      expected: 'an https address, such as https://id.example.com/realms/staff',
    },
    clientId: text,
    keycloak: text,
    clientSecretFile: path,
    clientAuth: { enum: ['basic', 'post'] },
    register: { type: 'boolean' },
    registrationTokenFile: path,
    caFile: path,
    scopes: { type: 'array', items: text },
    loginParameters: { type: 'object', additionalProperties: { type: ['string', 'number', 'boolean'] } },
    nameClaim: text,
    roleClaim: text,
    roles: {
      type: 'array',
      items: {
        type: 'object',
        additionalProperties: false,
        required: ['value', 'role'],
        properties: { value: text, role, sites: names, services: names },
      },
    },
    defaultRole: role,
    gracePeriod: durationSchema,
    checkEvery: durationSchema,
    providerChecksUsers: { type: 'boolean' },
  },
};

/** The login's security, or the way back to Shoal, depends on these. */
const ownParameters = /^(client_id|redirect_uri|scope|state|nonce|response_(type|mode)|code_challenge.*)$/;

function checkSettings(file: SsoFile): void {
  const { issuer, register, clientId, clientSecretFile, roles = [] } = file;
  const invalid = (place: string, text: string) => settingError('config-invalid', place, text);
  if (URL.parse(issuer) === null || issuer.includes('/.well-known/'))
    throw invalid('sso.issuer', `expected a valid address without /.well-known/, found ${issuer}`);
  if (file.keycloak !== undefined && (register || clientSecretFile !== undefined))
    throw invalid('sso.keycloak', 'the client is in the spec; remove register and clientSecretFile');
  if (register && (clientId ?? clientSecretFile) !== undefined)
    throw invalid('sso', 'expected either register, or clientId and clientSecretFile, found both');
  if (!register && clientId === undefined)
    throw settingError('config-invalid', 'sso', 'expected clientId, or register: true', {
      missing: 'clientId',
    });
  if (!register && file.registrationTokenFile !== undefined)
    throw invalid('sso.registrationTokenFile', 'it is only used with register: true');
  if (roles.length === 0 && file.defaultRole === undefined)
    throw invalid('sso.defaultRole', 'nobody can log in without this, because no roles are given to groups');
  const own = Object.keys(file.loginParameters ?? {}).find((name) => ownParameters.test(name));
  if (own !== undefined) throw invalid('sso.loginParameters', `Shoal sets ${own} itself; remove it`);
  const scoped = roles.find((rule) => rule.role === 'admin' && (rule.sites ?? rule.services) !== undefined);
  if (scoped !== undefined)
    throw invalid(
      'sso.roles',
      `"${scoped.value}" gives the role admin, which can't be limited to locations or services`,
    );
}

/** @throws ShoalError `invalid_input` for settings that contradict each other, or let nobody in */
export function readSsoSettings(file: SsoFile): SsoSettings {
  checkSettings(file);
  const { gracePeriod = '1h', checkEvery, register: _, ...given } = file;
  const gracePeriodMs = parseDuration(gracePeriod);
  if (gracePeriodMs < 30_000) {
    const text = `expected at least 30s, found ${gracePeriod}`;
    throw settingError('controller-setting-too-small', 'sso.gracePeriod', text);
  }
  return {
    name: 'single sign-on',
    clientAuth: 'basic',
    // Clients in `logins` have their own mappers, and no scopes.
    scopes: file.keycloak === undefined ? ['profile', 'email'] : [],
    nameClaim: 'preferred_username',
    roleClaim: 'groups',
    roles: [],
    ...given,
    ...(file.keycloak !== undefined && file.roleClaim === undefined && { roles: withGroupPaths(file.roles) }),
    gracePeriodMs,
    ...(checkEvery && { checkEveryMs: readCheckEvery(checkEvery, gracePeriod) }),
  };
}

/** These clients get a group's whole path, so that a subgroup of the same name doesn't match. */
function withGroupPaths(roles: readonly RoleRule[] = []): RoleRule[] {
  return roles.map((rule) => ({ ...rule, value: rule.value.replace(/^\/?/, '/') }));
}

function readCheckEvery(checkEvery: string, gracePeriod: string): number {
  const ms = parseDuration(checkEvery);
  const expected =
    (ms < 10_000 && 'at least 10s') ||
    (ms > 86_400_000 && 'at most 1d') ||
    (ms >= parseDuration(gracePeriod) && `less than gracePeriod (${gracePeriod})`);
  if (!expected) return ms;
  throw settingError('config-invalid', 'sso.checkEvery', `expected ${expected}, found ${checkEvery}`);
}

export const ssoSection: Section<{ readonly sso?: SsoFile }, { readonly sso?: SsoSettings }> & {
  readonly storedAs: 'sso';
} = {
  storedAs: 'sso',
  schema: { sso: ssoSchema },
  read: ({ sso }) => (sso ? { sso: readSsoSettings(sso) } : {}),
  shared: ({ sso }) => ({ sso }),
};
