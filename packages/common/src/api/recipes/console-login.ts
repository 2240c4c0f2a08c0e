/** The login to Shoal itself at a Keycloak of the cluster. This module works in browsers. */

import { isMapping } from '../../base/config/is-mapping.js';
import { keycloakIssuer } from '../../model/compiler/keycloak-issuer.js';
import type { Params, ServiceSpec, Spec } from '../../model/spec/spec.js';
import type { SettingValues } from '../views/setting-views.js';
import { blueprintName } from './ports.js';
import type { SpecEdit } from './recipe.js';

/** Where a provider sends the browser after a login. Operators enter it there, so it must never change. */
export const callbackPath = '/api/v1/sso/callback';

/** The second is for a realm whose definition may have the first, which Shoal wouldn't take over. */
const clientIds = ['shoal-console', 'shoal-console-2'] as const;

/** An entry of Keycloak's parameter `logins`. */
export interface LoginClient {
  readonly clientId: string;
  /** The name of its secret; undefined if that is no plain reference. */
  readonly secret: string | undefined;
  readonly redirectUris: readonly unknown[];
  /** In the list. */
  readonly index: number;
}

/** A realm at which people could log in to Shoal. */
export interface LoginRealm {
  readonly service: string;
  /** The service's name before any rename. */
  readonly keycloak: string;
  readonly realm: string;
  readonly issuer: string;
  /** Undefined: the spec gives the console no client here. */
  readonly client: LoginClient | undefined;
  /** The client's, or a free one. */
  readonly clientId: string;
}

function clientIn({ logins }: Params, realm: string): LoginClient | undefined {
  const entries: unknown[] = Array.isArray(logins) ? logins : [];
  return entries.flatMap((entry, index) => {
    const { clientId, secret, redirectUris, realm: own } = isMapping(entry) ? entry : {};
    if (own !== realm || !clientIds.some((id) => id === clientId)) return [];
    const name = isMapping(secret) ? secret['secret'] : undefined;
    return {
      clientId: String(clientId),
      secret: typeof name === 'string' ? name : undefined,
      redirectUris: Array.isArray(redirectUris) ? redirectUris : [],
      index,
    };
  })[0];
}

function freeClientId(realm: unknown): string {
  const definition = isMapping(realm) ? realm['definition'] : undefined;
  const isSecret = isMapping(definition) && ('secret' in definition || 'text' in definition);
  return clientIds[isSecret || JSON.stringify(definition ?? '').includes(clientIds[0]) ? 1 : 0];
}

function realmsOf(service: string, { params = {}, originalName = service }: ServiceSpec): LoginRealm[] {
  const { publicUrl, realms } = params;
  if (typeof publicUrl !== 'string' || !isMapping(realms)) return [];
  return Object.entries(realms).map(([realm, written]) => {
    const client = clientIn(params, realm);
    const clientId = client?.clientId ?? freeClientId(written);
    return {
      service,
      keycloak: originalName,
      realm,
      issuer: keycloakIssuer(publicUrl, realm),
      client,
      clientId,
    };
  });
}

/** The realms of the spec's Keycloaks, except `master`, which is for their own administrators. */
export function loginRealms({ services }: Pick<Spec, 'services'>): LoginRealm[] {
  return Object.entries(services)
    .flatMap(([name, service]) => (blueprintName(service) === 'keycloak' ? realmsOf(name, service) : []))
    .filter(({ realm }) => realm !== 'master');
}

/** Whether these settings of single sign-on name the realm and its client. */
export function isChosen(realm: LoginRealm, settings: SettingValues): boolean {
  return (['keycloak', 'issuer', 'clientId'] as const).every((key) => settings[key] === realm[key]);
}

/** Gives the realm a client for the console at this address. Empty if it has one. Earlier addresses stay. */
export function consoleClientEdits(
  { service, keycloak, realm, client, clientId }: LoginRealm,
  consoleUrl: string,
): SpecEdit[] {
  const logins = ['services', service, 'params', 'logins'];
  // Keycloak checks the address after a logout against the same list.
  const redirectUris = [`${consoleUrl}${callbackPath}`, `${consoleUrl}/`];
  if (client !== undefined)
    return redirectUris
      .filter((uri) => !client.redirectUris.includes(uri))
      .map((value) => ({ op: 'append', path: [...logins, String(client.index), 'redirectUris'], value }));
  const secret = `${keycloak.slice(0, 48)}-console-client`;
  return [
    { op: 'append', path: ['create', 'secrets'], value: secret },
    { op: 'append', path: logins, value: { realm, clientId, secret: { secret }, redirectUris } },
  ];
}

/** The settings for a login at the realm. Only `adminGroup` gets a role, unless the `stored` ones have others. */
export function consoleLoginSettings(
  { keycloak, issuer, clientId }: LoginRealm,
  stored: SettingValues,
  adminGroup: string,
): SettingValues {
  const first = { name: 'Keycloak', roles: [{ value: adminGroup, role: 'admin' }] };
  return { ...('keycloak' in stored ? stored : first), keycloak, issuer, clientId };
}

/** The default of `adminGroup`. */
export const defaultAdminGroup = 'shoal-admins';
