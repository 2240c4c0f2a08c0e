import {
  createRedactor,
  type ImageReference,
  isMapping,
  jsonObject,
  type NamedValue,
  plainText,
} from '@shoal/common';
import { basicLogin } from '../../base/outgoing/basic-login.js';
import type { Answer } from '../../base/outgoing/send.js';
import { type Challenge, parseChallenge } from './challenge.js';
import { RegistryError } from './registry-error.js';
import { type Connection, ConnectionError, type RegistryRequest, send } from './registry-http.js';

/**
 * The address of a repository in the distribution API.
 * @throws RegistryError if its host or port can't exist
 */
export function repositoryUrl({ registry, repository }: ImageReference): URL {
  const url = `https://${registry === 'docker.io' ? 'registry-1.docker.io' : registry}/v2/${repository}/`;
  if (URL.parse(url) === null)
    throw new RegistryError('unusable', `${registry} is not a valid host and port.`);
  return new URL(url);
}

function challengeOf({ status, headers }: Answer): Challenge | undefined {
  return status === 401 ? parseChallenge(headers['www-authenticate'] ?? '') : undefined;
}

/** Reads from one repository of a registry, and logs in when it is asked to. */
export class RepositoryClient {
  readonly #reference: ImageReference;
  readonly #connection: Connection;
  readonly #secrets: NamedValue[] = [];
  readonly #basicLogin: string | undefined;
  #base: URL;
  #isFirstRequest = true;
  #authorization: string | undefined;

  constructor(reference: ImageReference, connection: Omit<Connection, 'hostname'>) {
    this.#reference = reference;
    this.#base = repositoryUrl(reference);
    this.#connection = { ...connection, hostname: this.#base.hostname };
    const { username, password = '' } = connection.access;
    if (username === undefined) return;
    this.#basicLogin = basicLogin(username, password);
    this.#secrets.push({ name: 'login', value: `${username}:${password}` });
    if (password.trim() !== '') this.#secrets.push({ name: 'password', value: password });
  }

  /** Returns an answer of any status. `path`: below the repository, such as `manifests/latest`. */
  async ask(method: RegistryRequest['method'], path: string, accept: string): Promise<Answer> {
    const isOwn = ({ url }: Answer) => url.origin === this.#base.origin;
    let answer = await this.#send(method, path, accept);
    const own = challengeOf(answer);
    if (own !== undefined && isOwn(answer)) {
      const login = this.#basicLogin;
      this.#authorization = own.scheme === 'basic' ? login : await this.#token(own, login);
      if (this.#authorization !== undefined) answer = await this.#send(method, path, accept);
    }
    // A host that the registry redirects to must not get the login, but may give tokens to anyone.
    const other = challengeOf(answer);
    if (other?.scheme !== 'bearer' || isOwn(answer)) return answer;
    const authorization = await this.#token(other, undefined, other.parameters.get('scope'));
    return send({ method, url: answer.url, accept, authorization }, this.#connection);
  }

  /** @throws RegistryError unless the status is 200 */
  async get(path: string, accept: string): Promise<Buffer> {
    const answer = await this.ask('GET', path, accept);
    if (answer.status !== 200) throw this.errorOf(answer);
    return answer.body;
  }

  /** The error for an answer other than 200. */
  errorOf(answer: Answer): RegistryError {
    const { status } = answer;
    if (status === 404)
      return new RegistryError('missing', 'The registry has no such image or tag. Check the name.');
    const answered = `${answer.url.host} answered ${status}${this.#detailOf(answer)}.`;
    if (status === 429)
      return new RegistryError('unavailable', `${answered} Its rate limit is reached; a login may raise it.`);
    if (status !== 401 && status !== 403) return new RegistryError('unavailable', answered);
    // Many registries don't reveal whether a repository exists.
    const advice =
      this.#basicLogin === undefined
        ? "The image needs a login, or doesn't exist. Check the name, or set `username` and `password` for the registry."
        : "The login was refused, or the image doesn't exist. Check the name, and the registry's `username` and `password`.";
    return new RegistryError('refused', `${answered} ${advice}`);
  }

  /** With `insecure`, it tries HTTPS first and then HTTP, as podman does. */
  async #send(method: RegistryRequest['method'], path: string, accept: string): Promise<Answer> {
    const request = { method, url: new URL(path, this.#base), accept, authorization: this.#authorization };
    const mayBePlain = this.#connection.access.insecure && this.#isFirstRequest;
    this.#isFirstRequest = false;
    try {
      return await send(request, this.#connection);
    } catch (thrown) {
      if (!(mayBePlain && thrown instanceof ConnectionError)) throw thrown;
      const { registry } = this.#reference;
      // A URL drops the port 443, which HTTP would turn into 80.
      const host = registry.endsWith(':443') ? registry : this.#base.host;
      this.#base = new URL(`http://${host}${this.#base.pathname}`);
      return this.#send(method, path, accept);
    }
  }

  async #token(
    { parameters }: Challenge,
    login: string | undefined,
    scope = `repository:${this.#reference.repository}:pull`,
  ): Promise<string> {
    const realm = parameters.get('realm') ?? '';
    if (URL.parse(realm) === null)
      throw new RegistryError('unavailable', 'The registry names no valid token server.');
    const url = new URL(realm);
    const service = parameters.get('service');
    if (service !== undefined) url.searchParams.set('service', service);
    url.searchParams.set('scope', scope);
    const answer = await send(
      { method: 'GET', url, accept: 'application/json', authorization: login },
      this.#connection,
    );
    if (answer.status !== 200 && answer.status !== 404) throw this.errorOf(answer);
    const body = jsonObject(answer.body.toString());
    const token = body?.['token'] || body?.['access_token'];
    if (typeof token !== 'string' || !/^[!-~]+$/.test(token))
      throw new RegistryError('unavailable', `The token server ${url.host} sent no token.`);
    this.#secrets.push({ name: 'token', value: token });
    return `Bearer ${token}`;
  }

  /** Only errors in the format of the distribution spec are shown, because the server could be anything. */
  #detailOf({ body }: Answer): string {
    const errors = jsonObject(body.toString())?.['errors'];
    const [first]: unknown[] = Array.isArray(errors) ? errors : [];
    const { code, message } = isMapping(first) ? first : {};
    if (typeof code !== 'string' || !/^[A-Z_]{1,40}$/.test(code)) return '';
    const text = typeof message === 'string' ? `${code}: ${message}` : code;
    return ` (${plainText(createRedactor(this.#secrets).text(text))})`;
  }
}
