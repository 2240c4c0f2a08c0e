import { createHash, createPrivateKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
import { openBytes, ShoalError, sealText } from '@shoal/common';
import { getJson, updateJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { type Binding, type Ca, CaClient } from './ca-client.js';
import { CaError, foreignText } from './ca-error.js';

/** An account at a CA. It exists only if the CA's terms were agreed to. */
interface Account {
  readonly url: string;
  readonly email?: string | undefined;
}

/** Key `acme/accounts`. All accounts have the same key, so that balancers need only one thumbprint. */
interface StoredAccounts {
  /** The key's thumbprint (RFC 7638). It is public. */
  readonly thumbprint: string;
  /** The key as PEM, encrypted, as base64. */
  readonly sealedKey: string;
  readonly byDirectory: Readonly<Record<string, Account>>;
}

/** What a user provides for an account. Renewals provide nothing. */
export interface Registration {
  readonly email?: string | undefined;
  readonly agreeTerms?: boolean | undefined;
  /** It isn't stored. */
  readonly binding?: Binding | undefined;
}

const context = ['acme account key'];

/** The cluster's account key, and its account at each CA. */
export class Accounts {
  readonly #store: Store;
  readonly #sealingKey: Buffer | ShoalError;

  constructor(store: Store, sealingKey: Buffer | ShoalError) {
    this.#store = store;
    this.#sealingKey = sealingKey;
  }

  /** Undefined until the first order. */
  async thumbprint(): Promise<string | undefined> {
    return (await getJson<StoredAccounts>(this.#store, keys.acmeAccounts))?.value.thumbprint;
  }

  /**
   * Calls `use` with a client for the account, which is created if needed. It never reads the account, because some
   * CAs refuse that. So `use` runs again if the CA answers that the account doesn't exist.
   * @throws ShoalError `acme-terms-not-agreed`, `acme-binding-missing`, or what the CA answers
   */
  async withClient<T>(ca: Ca, registration: Registration, use: (client: CaClient) => Promise<T>): Promise<T> {
    const { byDirectory, ...accountKey } = await this.#open();
    const known = byDirectory[ca.url];
    const email = registration.email ?? known?.email;
    const contact = email === undefined ? {} : { contact: [`mailto:${email}`] };
    if (known !== undefined) {
      const client = new CaClient(ca, accountKey, known.url);
      try {
        if (email !== known.email) {
          await client.post(known.url, contact);
          await this.#save(ca.url, { ...known, email });
        }
        return await use(client);
      } catch (error) {
        // A private CA may have lost its database.
        if (!(error instanceof CaError && error.type === 'accountDoesNotExist')) throw error;
      }
    }
    const { binding, agreeTerms = false } = registration;
    const isAgreed = known !== undefined || agreeTerms;
    checkRequirements(ca, isAgreed, binding !== undefined);
    const client = new CaClient(ca, accountKey);
    const url = await client.register({ ...contact, termsOfServiceAgreed: isAgreed }, binding);
    await this.#save(ca.url, { url, email });
    return use(client);
  }

  /** Creates the key if there is none, or if secrets.key was replaced while no certificate needed it. */
  async #open(): Promise<Omit<StoredAccounts, 'sealedKey'> & { key: KeyObject }> {
    const sealingKey = this.#sealingKey;
    if (ShoalError.is(sealingKey)) throw sealingKey;
    const unseal = (stored?: StoredAccounts) =>
      stored && openBytes(Buffer.from(stored.sealedKey, 'base64'), sealingKey, context);
    const stored = await updateJson<StoredAccounts>(this.#store, keys.acmeAccounts, (present) =>
      unseal(present) === undefined ? createKey(sealingKey) : undefined,
    );
    const accountKey = unseal(stored);
    if (stored === undefined || accountKey === undefined)
      throw new ShoalError('internal', 'No ACME account key');
    return {
      key: createPrivateKey(accountKey),
      thumbprint: stored.thumbprint,
      byDirectory: stored.byDirectory,
    };
  }

  async #save(directory: string, account: Account): Promise<void> {
    await updateJson<StoredAccounts>(
      this.#store,
      keys.acmeAccounts,
      (stored) => stored && { ...stored, byDirectory: { ...stored.byDirectory, [directory]: account } },
    );
  }
}

function createKey(sealingKey: Buffer): StoredAccounts {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const { crv, kty, x, y } = publicKey.export({ format: 'jwk' });
  const pem = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  return {
    thumbprint: createHash('sha256').update(JSON.stringify({ crv, kty, x, y })).digest('base64url'),
    sealedKey: sealText(pem, sealingKey, context).toString('base64'),
    byDirectory: {},
  };
}

function checkRequirements({ directory, connection }: Ca, isAgreed: boolean, hasBinding: boolean): void {
  const { termsOfService, externalAccountRequired } = directory.meta ?? {};
  if (externalAccountRequired === true && !hasBinding) {
    throw new ShoalError(
      'acme-binding-missing',
      `The CA at ${connection.host} requires external account binding`,
      {
        hint: 'Get a key ID and an HMAC key from the CA, and add them to the order (--eab-key-id with --eab-key-file or --eab-secret).',
      },
    );
  }
  if (termsOfService !== undefined && !isAgreed) {
    throw new ShoalError(
      'acme-terms-not-agreed',
      `The CA at ${connection.host} requires that you agree to its terms: ${foreignText(String(termsOfService))}`,
      { hint: 'Read them, then change the order and agree to them (--agree-terms).' },
    );
  }
}
