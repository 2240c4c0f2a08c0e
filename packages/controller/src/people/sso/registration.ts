import { ShoalError } from '@shoal/common';
import { callbackPath } from '@shoal/common/recipes';
import { type ClientMetadata, type DiscoveryRequestOptions, dynamicClientRegistration } from 'openid-client';
import { byController } from '../../base/callers/actor.js';
import { readSecretFile } from '../../base/config/secret-file.js';
import { getJson, putJson } from '../../base/store/json.js';
import { hashOf } from '../access/secrets.js';
import type { SsoDeps } from './deps.js';
import { providerError } from './provider-error.js';
import { sealedWith } from './sealed.js';

export const ssoClientKey = 'cluster/sso-client';

interface Registration {
  readonly client: ClientMetadata;
  /** Of the registration token that was used. */
  readonly tokenHash: string | undefined;
}

/**
 * The client that the controller registered at the provider (RFC 7591). It registers again for another issuer,
 * public URL or registration token, and when the client's secret has expired.
 */
export async function registeredClient(
  deps: SsoDeps,
  options: DiscoveryRequestOptions,
): Promise<ClientMetadata> {
  const { settings, store, key, consoleAddress, audit, now } = deps;
  const sealed = sealedWith<Registration>(key, 'client', settings.issuer, consoleAddress.url);
  const stored = (await getJson<string>(store, ssoClientKey))?.value;
  const known = sealed.open(stored);
  const expiresAt = Number(known?.client['client_secret_expires_at']) * 1000 || Number.POSITIVE_INFINITY;
  const usable = now() < expiresAt ? known : undefined;
  const file = settings.registrationTokenFile;
  const token = file === undefined ? undefined : await readSecretFile(file).catch(ShoalError.from);
  // The token's file may be deleted once it has been used.
  if (usable && (typeof token !== 'string' || hashOf(token) === usable.tokenHash)) return usable.client;
  if (ShoalError.is(token)) throw token;
  // On a full disk this fails first. Otherwise each try would leave another client at the provider.
  await store.transact({ writes: [putJson(ssoClientKey, stored ?? '')] });
  const client = await register(deps, { ...options, ...(token && { initialAccessToken: token }) });
  const registration = sealed.seal({ client, tokenHash: token && hashOf(token) });
  await store.transact({ writes: [putJson(ssoClientKey, registration)] });
  const input = { issuer: settings.issuer, clientId: client.client_id };
  await audit.record({ at: now(), actor: byController, operation: 'sso.register', input, outcome: 'ok' });
  return client;
}

async function register(
  { settings, consoleAddress: { url } }: SsoDeps,
  options: DiscoveryRequestOptions,
): Promise<ClientMetadata> {
  const wanted = {
    client_name: `Shoal (${new URL(url).host})`,
    redirect_uris: [`${url}${callbackPath}`],
    post_logout_redirect_uris: [`${url}/`],
    response_types: ['code'],
    grant_types: ['authorization_code', 'refresh_token'],
    token_endpoint_auth_method: `client_secret_${settings.clientAuth}`,
  };
  try {
    const registered = await dynamicClientRegistration(new URL(settings.issuer), wanted, undefined, options);
    return registered.clientMetadata() as ClientMetadata;
  } catch (thrown) {
    throw providerError(thrown, 'sso-misconfigured', 'Registration failed; check sso.registrationTokenFile');
  }
}
