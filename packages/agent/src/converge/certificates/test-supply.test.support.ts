import { CertificateAuthority, type Challenges, createKeyAndCsr } from '@shoal/common';
import type { CredentialBundle, KeyPair } from '../../trust/certificates/supply.js';

let authority: Promise<CertificateAuthority> | undefined;
let versions = 0;

/** The CA of all test certificates in this process. */
export function testAuthority(): Promise<CertificateAuthority> {
  authority ??= CertificateAuthority.create({ clusterName: 'test', now: Date.now(), forServices: true });
  return authority;
}

/** A new version of a certificate from `testAuthority`. It has expired if `days` is negative. */
export async function testPair(name: string, hosts: readonly string[], days = 30): Promise<KeyPair> {
  const { keyPem, csrPem } = await createKeyAndCsr();
  const request = { csrPem, commonName: hosts[0] ?? name, hosts, days, now: Date.now() };
  const { certificatePem } = await (await testAuthority()).issueService(request);
  versions += 1;
  return { name, version: String(versions).padStart(16, '0'), hosts, chain: certificatePem, key: keyPem };
}

/** Supplies a test's host like a controller does. */
export class TestSupply {
  readonly #send: (supply: CredentialBundle) => void;
  readonly #pairs = new Map<string, KeyPair>();
  #ca = '';

  constructor(send: (supply: CredentialBundle) => void) {
    this.#send = send;
  }

  /**
   * Supplies a new certificate, or a new version of one. `instead`: replaces its chain or key. Clients can
   * verify it with `ca`.
   */
  async certificate(
    name: string,
    hosts: readonly string[],
    instead: Partial<Pick<KeyPair, 'chain' | 'key'>> = {},
  ): Promise<KeyPair & { readonly ca: string }> {
    const pair = { ...(await testPair(name, hosts)), ...instead };
    this.#ca = (await testAuthority()).certificatePem;
    this.#pairs.set(name, pair);
    this.#supply();
    return { ...pair, ca: this.#ca };
  }

  /** Sets the variable `acme`. Without hosts it is absent. */
  acme(challenges: Challenges): void {
    this.#supply(challenges);
  }

  #supply(challenges?: Challenges): void {
    this.#send({ pairs: [...this.#pairs.values()], orders: [], ca: this.#ca, challenges });
  }
}
