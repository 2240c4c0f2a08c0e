import { createPublicKey, type KeyObject } from 'node:crypto';
import { isMapping } from '@shoal/common';
import type { CaAnswer, CaConnection, Directory } from './ca-connection.js';
import { CaError, invalidAnswer } from './ca-error.js';

/** A CA during one attempt. */
export interface Ca {
  /** The URL of its directory. */
  readonly url: string;
  readonly directory: Directory;
  readonly connection: CaConnection;
}

/** External account binding. The key is base64url. */
export interface Binding {
  readonly kid: string;
  readonly hmacKey: string;
}

/** CAs refuse nonces at any time, such as after a long pause. */
const nonceRetries = 5;
/** A CA's replicas may not know a new order, authorization or certificate yet. These retries take 15 s. */
const notFoundRetries = 4;

/** Sends signed requests for one account (RFC 8555, section 6), one at a time. */
export class CaClient {
  /** The thumbprint of the account's key (RFC 7638). */
  readonly thumbprint: string;
  readonly #ca: Ca;
  readonly #key: KeyObject;
  #accountUrl: string | undefined;

  /** `key`: P-256. Without `accountUrl`, call `register` first. */
  constructor(ca: Ca, { key, thumbprint }: { key: KeyObject; thumbprint: string }, accountUrl?: string) {
    this.thumbprint = thumbprint;
    this.#ca = ca;
    this.#key = key;
    this.#accountUrl = accountUrl;
  }

  /** Creates the key's account, or finds it and sets its contact. Returns its URL. */
  async register(
    fields: { contact?: string[]; termsOfServiceAgreed: boolean },
    binding?: Binding,
  ): Promise<string> {
    const url = this.#ca.directory.newAccount;
    const externalAccountBinding =
      binding &&
      (await sign(
        { alg: 'HS256', kid: binding.kid, url },
        this.#jwk(),
        Buffer.from(binding.hmacKey, 'base64url'),
      ));
    const { status, headers } = await this.post(url, { ...fields, externalAccountBinding });
    if (headers.location === undefined) throw invalidAnswer("it doesn't name the account");
    this.#accountUrl = headers.location;
    if (status === 200 && fields.contact) await this.post(headers.location, { contact: fields.contact });
    return headers.location;
  }

  /** Like `post`, for an answer that is an object. It must have a status, and an array in the field `list`. */
  async object<T>(
    url: string,
    list: keyof T & string,
    payload?: object,
  ): Promise<T & { readonly url: string }> {
    const { data, headers } = await this.post(url, payload);
    if (!isMapping(data) || typeof data['status'] !== 'string' || !Array.isArray(data[list]))
      throw invalidAnswer(`it has no status, or no ${list}`);
    return { ...(data as T), url: headers.location ?? url };
  }

  /** Without a payload, it reads the resource. Throws like `CaConnection.send`. */
  async post(url: string, payload?: object): Promise<CaAnswer> {
    const { connection, directory } = this.#ca;
    const signer = this.#accountUrl === undefined ? { jwk: this.#jwk() } : { kid: this.#accountUrl };
    const retried = { nonce: 0, notFound: 0 };
    for (;;) {
      if (connection.nonce === undefined) await connection.send(directory.newNonce, 'HEAD');
      const { nonce } = connection;
      if (nonce === undefined) throw invalidAnswer('it has no nonce');
      try {
        return await connection.send(
          url,
          'POST',
          await sign({ alg: 'ES256', url, nonce, ...signer }, payload, this.#key),
        );
      } catch (error) {
        if (!(error instanceof CaError)) throw error;
        if (error.httpStatus === 404 && retried.notFound < notFoundRetries)
          await connection.backOff(retried.notFound++);
        else if (error.type !== 'badNonce' || retried.nonce++ === nonceRetries) throw error;
      }
    }
  }

  #jwk(): object {
    return createPublicKey(this.#key).export({ format: 'jwk' });
  }
}

async function sign(
  header: Record<string, unknown>,
  payload: object | undefined,
  key: KeyObject | Buffer,
): Promise<object> {
  // Loaded on demand, because most controllers never need it.
  const { FlattenedSign } = await import('jose');
  return new FlattenedSign(Buffer.from(JSON.stringify(payload) ?? '')).setProtectedHeader(header).sign(key);
}
