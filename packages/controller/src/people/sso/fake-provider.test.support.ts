import { createHash, generateKeyPairSync, type KeyObject, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { SignJWT } from 'jose';
import type { Test } from 'tap';

type Claims = Record<string, unknown>;
type Answer = readonly [status: number, body: unknown];

export const newKeys = (): { publicKey: KeyObject; privateKey: KeyObject } =>
  generateKeyPairSync('ec', { namedCurve: 'P-256' });

/** A small OpenID provider on loopback. Its codes and refresh tokens work once. Tests change its fields. */
export class FakeProvider {
  issuer = '';
  /** The claims of each subject. */
  readonly people: Map<string, Claims> = new Map();
  /** The subject that its login page approves at once, for real browsers. */
  loggedIn: string | undefined;
  /** The secret of each client. */
  readonly clients: Map<string, string> = new Map([['shoal', 'client-secret']]);
  state: 'up' | 'down' | 'silent' | 'overloaded' | 'huge' | 'html' = 'up';
  keys: ReturnType<typeof newKeys> = newKeys();
  keyId = 'first';
  clockOffsetSeconds = 0;
  claimsIn: 'id' | 'access' | 'userInfo' = 'id';
  givesRefreshTokens = true;
  renewsIdTokens = true;
  /** Overrides for its metadata. */
  metadata: Claims = {};
  /** A path that answers 503. */
  broken = '';
  /** How many more requests for user info it answers. The others get a 429. */
  userInfoLeft: number = Number.POSITIVE_INFINITY;
  /** Replaces the answer to a refresh token, which stays valid. */
  refusal: Answer | undefined;
  /** Like Google: it doesn't decode a basic login, and gives refresh tokens only for `access_type=offline`. */
  isLikeGoogle = false;
  idToken = (claims: Claims): Promise<string> => this.sign(claims);
  accessToken = (claims: Claims): Promise<string> => this.sign(claims);
  /** The subject of each valid token. */
  readonly tokens: Map<string, string> = new Map();
  readonly #codes = new Map<string, { subject: string; asked: URLSearchParams }>();

  static async start(t: Test, tls?: { cert: string; key: string }): Promise<FakeProvider> {
    const provider = new FakeProvider();
    const serve = (request: IncomingMessage, response: ServerResponse) =>
      void provider.#serve(request, response);
    const server = tls === undefined ? createServer(serve) : createTlsServer(tls, serve);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => server.close().closeAllConnections());
    provider.issuer = `${tls ? 'https' : 'http'}://127.0.0.1:${(server.address() as AddressInfo).port}`;
    return provider;
  }

  sign(claims: Claims, key: KeyObject | Uint8Array = this.keys.privateKey, alg = 'ES256'): Promise<string> {
    return new SignJWT(claims).setProtectedHeader({ alg, kid: this.keyId }).sign(key);
  }

  /** Stands for the login page: returns the address that the browser is sent back to. */
  approve(loginUrl: string, subject: string): string {
    const asked = new URL(loginUrl).searchParams;
    const code = randomUUID();
    this.#codes.set(code, { subject, asked });
    return `${asked.get('redirect_uri')}?code=${code}&state=${asked.get('state')}`;
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    if (this.state === 'silent') return undefined;
    if (this.state === 'down') return request.socket.destroy();
    if (this.state === 'huge') return response.end(Buffer.alloc(2_000_000));
    if (this.state === 'html') return response.end('<h1>Maintenance</h1>');
    if (this.state === 'overloaded' || request.url === this.broken) return response.writeHead(503).end();
    if (this.loggedIn !== undefined && request.url?.startsWith('/authorization?'))
      return response
        .writeHead(302, { location: this.approve(this.issuer + request.url, this.loggedIn) })
        .end();
    const [, credential = ''] = (request.headers.authorization ?? '').split(' ');
    const [status, body] = await this.#answer(request.url, credential, await text(request).catch(() => ''));
    return response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  }

  async #answer(path: string | undefined, credential: string, body: string): Promise<Answer> {
    const form = new URLSearchParams(body);
    switch (path) {
      case '/.well-known/openid-configuration':
        return [200, this.#metadata()];
      case '/keys':
        return [200, { keys: [{ ...this.keys.publicKey.export({ format: 'jwk' }), kid: this.keyId }] }];
      case '/token':
        return this.#token(credential, form);
      case '/revocation':
        return [200, this.tokens.delete(form.get('token') ?? '')];
      case '/userinfo': {
        if (--this.userInfoLeft < 0) return [429, {}];
        const sub = this.tokens.get(credential) ?? '';
        return this.people.has(sub) ? [200, this.#claims(sub, 'userInfo')] : [401, {}];
      }
      case '/registration': {
        if (!credential.startsWith('may-register')) return [401, { error: 'invalid_token' }];
        const client = { client_id: randomUUID(), client_secret: randomUUID(), client_secret_expires_at: 0 };
        this.clients.set(client.client_id, client.client_secret);
        return [201, { ...JSON.parse(body), ...client }];
      }
      default:
        return [404, {}];
    }
  }

  #metadata(): Claims {
    const { issuer } = this;
    const endpoints = ['authorization', 'token', 'userinfo', 'end_session', 'revocation', 'registration'];
    return {
      issuer,
      jwks_uri: `${issuer}/keys`,
      id_token_signing_alg_values_supported: ['ES256', 'HS256', 'none'],
      ...Object.fromEntries(endpoints.map((name) => [`${name}_endpoint`, `${issuer}/${name}`])),
      ...this.metadata,
    };
  }

  #claims(sub: string, place: FakeProvider['claimsIn']): Claims {
    return { sub, ...(this.claimsIn === place && this.people.get(sub)) };
  }

  async #token(basic: string, form: URLSearchParams): Promise<Answer> {
    const field = (name: string) => form.get(name) ?? '';
    const [aud = '', secret] =
      basic === ''
        ? [field('client_id'), field('client_secret')]
        : atob(basic)
            .split(':')
            .map(this.isLikeGoogle ? String : decodeURIComponent);
    if (this.clients.get(aud) !== secret) return [401, { error: 'invalid_client' }];
    if (this.refusal && form.has('refresh_token')) return this.refusal;
    const code = this.#codes.get(field('code'));
    const challenge = createHash('sha256').update(field('code_verifier')).digest('base64url');
    const sub =
      code?.asked.get('code_challenge') === challenge
        ? code.subject
        : this.tokens.get(field('refresh_token'));
    this.#codes.delete(field('code'));
    this.tokens.delete(field('refresh_token'));
    if (sub === undefined || !this.people.has(sub)) return [400, { error: 'invalid_grant' }];
    const iat = Math.floor(Date.now() / 1000) + this.clockOffsetSeconds;
    const common = { iss: this.issuer, aud, iat, nbf: iat, exp: iat + 60 };
    const isSigned = this.claimsIn === 'access';
    const isOnline = this.isLikeGoogle && code !== undefined && code.asked.get('access_type') !== 'offline';
    const tokens = {
      access_token: isSigned
        ? await this.accessToken({ ...common, ...this.#claims(sub, 'access') })
        : randomUUID(),
      ...(this.givesRefreshTokens && !isOnline && { refresh_token: randomUUID() }),
    };
    for (const token of Object.values(tokens)) this.tokens.set(token, sub);
    const id = await this.idToken({ ...common, ...this.#claims(sub, 'id'), nonce: code?.asked.get('nonce') });
    return [200, { ...tokens, token_type: 'Bearer', ...((code || this.renewsIdTokens) && { id_token: id }) }];
  }
}
