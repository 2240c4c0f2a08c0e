import { X509Certificate } from 'node:crypto';
import { messageOf, readTextFile, ShoalError, splitPem } from '@shoal/common';
import * as oidc from 'openid-client';
import { HeldSecret, readSecretFile, type SecretSource } from '../../base/config/secret-file.js';
import type { SsoDeps } from './deps.js';
import { Provider } from './provider.js';
import { providerError } from './provider-error.js';
import { createProviderFetch } from './provider-fetch.js';
import { registeredClient } from './registration.js';
import type { SsoSettings } from './settings.js';
import { signedBy } from './signing-keys.js';

const timeoutMs = 10_000;
/** How far the provider's clock may be off. */
const toleranceSeconds = 180;

/**
 * Reads the configured files and the provider's metadata, so that changes of both apply without a restart.
 *
 * @throws ShoalError `sso-unavailable`, `sso-misconfigured`, or why a file can't be used
 */
export async function connect(deps: SsoDeps, stopping: AbortSignal): Promise<Provider> {
  const { settings, key, consoleAddress, keycloak } = deps;
  if (ShoalError.is(key)) throw key;
  const { clientId, clientAuth } = settings;
  const secret =
    settings.keycloak === undefined ? settings.clientSecretFile : await keycloak.secretOf(settings);
  const { server, options, fetch, isPlain } = await reachProvider(deps, stopping);
  const client =
    clientId === undefined
      ? await registeredClient(deps, options)
      : await givenClient(clientId, secret, clientAuth);
  const metadata = { ...client, [oidc.clockTolerance]: toleranceSeconds };
  const config = new oidc.Configuration(server, client.client_id, metadata, authenticationOf(client));
  config[oidc.customFetch] = fetch;
  if (isPlain) oidc.allowInsecureRequests(config);
  return new Provider(config, signedBy(server.jwks_uri, fetch), settings, consoleAddress.url);
}

interface ReachedProvider {
  readonly server: oidc.ServerMetadata & { readonly jwks_uri: string };
  readonly options: oidc.DiscoveryRequestOptions;
  readonly fetch: ReturnType<typeof createProviderFetch>;
  readonly isPlain: boolean;
}

/** Reads the provider's metadata, which changes nothing there. Throws like `connect`. */
export async function reachProvider(
  { settings, proxy, keycloak }: SsoDeps,
  stopping: AbortSignal,
): Promise<ReachedProvider> {
  const { caFile } = settings;
  const isPlain = settings.issuer.startsWith('http:');
  const fetch = createProviderFetch({
    ca: caFile && (await readCertificates(caFile)),
    extraCa: settings.keycloak && (await keycloak.authority()),
    proxy,
    isPlain,
    timeoutMs,
    stopping,
  });
  const options = { [oidc.customFetch]: fetch, execute: isPlain ? [oidc.allowInsecureRequests] : [] };
  const server = await discover(settings.issuer, options);
  return { server, options, fetch, isPlain };
}

async function readCertificates(path: SecretSource): Promise<string> {
  try {
    const blocks = splitPem(path instanceof HeldSecret ? path.reveal() : await readTextFile(path));
    if (blocks.length === 0) throw new Error('expected certificates in PEM format');
    return blocks
      .map((block) => new X509Certificate(block.replace(/\s*[\r\n]\s*/g, '\n')).toString())
      .join('');
  } catch (thrown) {
    const where = path instanceof HeldSecret ? 'sso.ca' : `sso.caFile: can't use ${path}`;
    throw new ShoalError('sso-misconfigured', `${where}: ${messageOf(thrown)}`);
  }
}

async function discover(
  issuer: string,
  options: oidc.DiscoveryRequestOptions,
): Promise<ReachedProvider['server']> {
  // With the document's own address, the library leaves the issuer to the exact comparison below.
  const address = new URL(`${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`);
  const found = await oidc
    .discovery(address, 'shoal', undefined, undefined, options)
    .catch((thrown: unknown) => {
      throw providerError(thrown, 'sso-misconfigured', `sso.issuer: can't use ${address}`);
    });
  const { supportsPKCE: _, jwks_uri: keysUrl, ...server } = found.serverMetadata();
  if (server.issuer !== issuer) {
    const message = `sso.issuer is ${issuer}, but the provider calls itself ${server.issuer}`;
    throw new ShoalError('sso-misconfigured', message);
  }
  if (keysUrl === undefined) throw new ShoalError('sso-misconfigured', `${address} has no jwks_uri`);
  return { ...server, jwks_uri: keysUrl };
}

async function givenClient(
  id: string,
  secret: SecretSource | undefined,
  clientAuth: SsoSettings['clientAuth'],
): Promise<oidc.ClientMetadata> {
  return {
    client_id: id,
    token_endpoint_auth_method: `client_secret_${clientAuth}`,
    ...(secret && { client_secret: await readSecretFile(secret) }),
  };
}

function authenticationOf({
  client_secret: secret,
  token_endpoint_auth_method: method,
}: oidc.ClientMetadata): oidc.ClientAuth {
  if (secret === undefined) return oidc.None();
  if (method === 'client_secret_post') return oidc.ClientSecretPost(secret);
  // The library would also encode "-", "." and "_", which Google doesn't decode.
  return (_server, { client_id: id }, _body, headers) =>
    headers.set('authorization', `Basic ${btoa([id, secret].map(encodeURIComponent).join(':'))}`);
}
