import { ShoalError } from '@shoal/common';
import { callbackPath } from '@shoal/common/recipes';
import * as oidc from 'openid-client';
import { claimAt, LeftOut } from './claims.js';
import { providerError, tokenError } from './provider-error.js';
import type { SsoSettings } from './settings.js';
import type { VerifySignature } from './signing-keys.js';

/** The random values that tie the provider's answer to one login in one browser. */
export interface Challenge {
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
}

/** Where claims are looked up, in this order. Keycloak puts roles only into the access token by default. */
const sources = ['id', 'access', 'userInfo'] as const;
type Source = (typeof sources)[number];

/** What is kept of a login, to ask the provider about it again. */
export interface Grant {
  readonly subject: string;
  readonly idToken: string;
  readonly accessToken: string;
  readonly refreshToken: string | undefined;
  /** Where the role claim was at the login; undefined: there was none. */
  readonly roleSource: Source | undefined;
}

/** A verified login, with the values of the name claim and the role claim. */
export interface ProviderLogin {
  readonly grant: Grant;
  readonly name: unknown;
  readonly roles: unknown;
}

type Tokens = Pick<oidc.TokenEndpointResponse, 'id_token' | 'access_token'>;
/** A source gives undefined if the provider doesn't offer it. */
type ClaimReader = Readonly<Partial<Record<Source, () => Promise<object | undefined>>>>;

async function find(reader: ClaimReader, path: string): Promise<{ value?: unknown; source?: Source }> {
  for (const source of sources) {
    const value = claimAt(await reader[source]?.(), path);
    if (value !== undefined) return { value, source };
  }
  return {};
}

/** People can enter any address or number at many providers. One that isn't verified matches no rule. */
async function findRoles(reader: ClaimReader, path: string): ReturnType<typeof find> {
  const found = await find(reader, path);
  if (found.value === undefined) {
    const elsewhere = await find(reader, `_claim_names.${path}`);
    return elsewhere.value === undefined ? found : { ...elsewhere, value: new LeftOut() };
  }
  if (!['email', 'phone_number'].includes(path)) return found;
  // Amazon Cognito's user info has the value as a string.
  const { value: isVerified = true } = await find(reader, `${path}_verified`);
  return String(isVerified) === 'true' ? found : { ...found, value: { unverified: found.value } };
}

function once<T>(read: () => Promise<T>): () => Promise<T> {
  let result: Promise<T> | undefined;
  return () => (result ??= read());
}

/** The OpenID Connect protocol with one provider. Errors have the reason `sso-denied` if it refuses the person. */
export class Provider {
  readonly #config: oidc.Configuration;
  readonly #verify: VerifySignature;
  readonly #settings: SsoSettings;
  readonly #publicUrl: string;

  constructor(config: oidc.Configuration, verify: VerifySignature, settings: SsoSettings, publicUrl: string) {
    this.#config = config;
    this.#verify = verify;
    this.#settings = settings;
    this.#publicUrl = publicUrl;
  }

  /** Whether it is Janssen or Gluu, which by default renew the tokens of a person who was disabled. */
  get mayRenewDisabled(): boolean {
    const { token_endpoint: endpoint = '' } = this.#config.serverMetadata();
    return /\/(jans-auth|oxauth)\//.test(endpoint) && !this.#settings.providerChecksUsers;
  }

  /** The provider's login page. */
  async loginUrl({ state, nonce, verifier }: Challenge): Promise<string> {
    const more = Object.entries(this.#settings.loginParameters ?? {});
    return oidc.buildAuthorizationUrl(this.#config, {
      ...Object.fromEntries(more.map(([name, value]) => [name, String(value)])),
      redirect_uri: `${this.#publicUrl}${callbackPath}`,
      scope: [...new Set(['openid', ...this.#settings.scopes])].join(' '),
      state,
      nonce,
      code_challenge: await oidc.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
    }).href;
  }

  /** Exchanges the code that the browser brought back. */
  async logIn(answer: URLSearchParams, { state, nonce, verifier }: Challenge): Promise<ProviderLogin> {
    const url = new URL(`${this.#publicUrl}${callbackPath}?${answer}`);
    const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier };
    const tokens = await oidc.authorizationCodeGrant(this.#config, url, checks).catch(failTokens);
    // With a nonce, the library demands an ID token.
    const { sub: subject } = tokens.claims() as oidc.IDToken;
    const reader = await this.#readerOf(tokens, subject);
    const { value: roles, source: roleSource } = await findRoles(reader, this.#settings.roleClaim);
    const name = (await find(reader, this.#settings.nameClaim)).value ?? (await find(reader, 'email')).value;
    const { id_token: idToken = '', access_token: accessToken, refresh_token: refreshToken } = tokens;
    return { grant: { subject, idToken, accessToken, refreshToken, roleSource }, name, roles };
  }

  /**
   * The current role claim of a login. `keep` gets new tokens before anything else can fail, because the old
   * refresh token may be used up.
   */
  async currentRoles(grant: Grant, keep: (renewed: Grant) => void): Promise<unknown> {
    const reader = await this.#renew(grant, keep);
    const { value } = await findRoles(reader, this.#settings.roleClaim);
    if (value !== undefined) return value;
    // A missing claim only means "no roles" if it is missing where it used to be.
    const needed = grant.roleSource ?? (grant.refreshToken === undefined ? 'userInfo' : undefined);
    if (needed === undefined || (await reader[needed]?.()) !== undefined) return undefined;
    const missing =
      grant.refreshToken === undefined
        ? 'refresh token (it may need sso.scopes or sso.loginParameters)'
        : 'new ID token';
    throw new ShoalError(
      'sso-misconfigured',
      `Roles can't be checked again: the provider sends no ${missing}`,
    );
  }

  /** Returns the provider's logout page. If it has none, the tokens are revoked instead. */
  async logOut({ idToken, refreshToken, accessToken }: Grant): Promise<string | undefined> {
    const server = this.#config.serverMetadata();
    if (server.end_session_endpoint !== undefined) {
      const parameters = { id_token_hint: idToken, post_logout_redirect_uri: `${this.#publicUrl}/` };
      return oidc.buildEndSessionUrl(this.#config, parameters).href;
    }
    if (server.revocation_endpoint !== undefined) {
      await oidc.tokenRevocation(this.#config, refreshToken ?? accessToken).catch(failTokens);
    }
    return undefined;
  }

  async #renew(grant: Grant, keep: (renewed: Grant) => void): Promise<ClaimReader> {
    const { subject, accessToken, refreshToken } = grant;
    if (refreshToken === undefined) return { userInfo: once(() => this.#userInfo(accessToken, subject)) };
    const tokens = await oidc.refreshTokenGrant(this.#config, refreshToken).catch(failTokens);
    keep({
      ...grant,
      idToken: tokens.id_token ?? grant.idToken,
      refreshToken: tokens.refresh_token ?? refreshToken,
    });
    return this.#readerOf(tokens, subject);
  }

  async #readerOf(
    { id_token: idToken, access_token: accessToken }: Tokens,
    subject: string,
  ): Promise<ClaimReader> {
    const id = idToken === undefined ? undefined : await this.#verify(idToken).catch(failTokens);
    if (id !== undefined && id.sub !== subject) {
      throw new ShoalError('sso-denied', 'The provider sent the token of another person');
    }
    return {
      id: async () => id,
      access: once(() => this.#accessClaims(accessToken, subject)),
      userInfo: once(() => this.#userInfo(accessToken, subject)),
    };
  }

  /** An access token can have any format. It only counts if the provider signed it for this person. */
  async #accessClaims(token: string, subject: string): Promise<object | undefined> {
    try {
      const claims = await this.#verify(token);
      return claims.iss === this.#settings.issuer && claims.sub === subject ? claims : undefined;
    } catch (thrown) {
      if (ShoalError.is(thrown)) throw thrown;
      return undefined;
    }
  }

  async #userInfo(accessToken: string, subject: string): Promise<object | undefined> {
    if (this.#config.serverMetadata().userinfo_endpoint === undefined) return undefined;
    return oidc
      .fetchUserInfo(this.#config, accessToken, subject)
      .catch((thrown: Error & { status?: number }) => {
        const { status } = thrown.cause instanceof Response ? thrown.cause : thrown;
        throw providerError(
          thrown,
          status === 401 ? 'sso-denied' : 'sso-token-invalid',
          "Can't read the user info",
        );
      });
  }
}

function failTokens(thrown: unknown): never {
  throw tokenError(thrown);
}
