import { createPrivateKey, randomBytes, webcrypto, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { JsonGeneralName, JsonName, PublicKey } from '@peculiar/x509';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { controllerServerName } from '../rpc/server-name.js';
import { toPem } from './certificate-request.js';
import { validateNodeName } from './node-name.js';
import type { OperatorRole } from './principal.js';
import {
  certificateFingerprint,
  controllerUri,
  generationUri,
  nodeUri,
  operatorUri,
  splitPem,
  userUri,
} from './principal.js';
import { loadX509 } from './x509.js';

const dayMs = 86_400_000;
/** Certificates are valid from this long before they are issued, for hosts whose clocks are slow. */
const backdateMs = 3_600_000;
/**
 * Within the CA's lifetime they begin this much earlier, so that a controller whose clock is ahead doesn't
 * lock out its nodes.
 */
const wrongClockMs = 30 * dayMs;
const caDays = 3650;
/** Size limit of a signing request. One for a P-256 key has about 400 characters. */
const maxRequestLength = 8192;
const algorithm = { name: 'ECDSA', namedCurve: 'P-256' } as const;
const signingAlgorithm = { name: 'ECDSA', hash: 'SHA-256' } as const;

/** A certificate for someone who already has the key. */
export interface IssuedCertificate {
  readonly certificatePem: string;
  /** Hex. */
  readonly serial: string;
  /** End of validity, ms since the epoch. */
  readonly notAfter: number;
}

/** A certificate together with its new key. */
export interface IssuedIdentity extends IssuedCertificate {
  /** ECDSA P-256, PKCS#8 PEM. */
  readonly keyPem: string;
}

interface Leaf {
  readonly commonName: string;
  readonly names: readonly JsonGeneralName[];
  readonly usage: 'serverAuth' | 'clientAuth' | 'both';
  readonly days: number;
  readonly now: number;
}

/** The cluster's own CA: ECDSA P-256, valid for ten years, signs only end-entity certificates. */
export class CertificateAuthority {
  #certificatePem: string;
  /** PKCS#8 PEM. A secret. */
  readonly keyPem: string;
  /** SHA-256 of the first certificate's DER, 64 hex digits. Tokens contain it. */
  readonly fingerprint: string;
  /** Read on first use, which takes longer than issuing a certificate. */
  #issuer: Awaited<ReturnType<typeof readIssuer>> | undefined;

  private constructor(certificatePem: string, keyPem: string) {
    this.#certificatePem = certificatePem;
    this.keyPem = keyPem;
    this.fingerprint = certificateFingerprint(new X509Certificate(certificatePem));
  }

  /** Its first certificate, followed by the one from `useRenewal`, if any. */
  get certificatePem(): string {
    return this.#certificatePem;
  }

  /**
   * Creates a CA, valid from one hour before `now` (ms since the epoch). One `forServices` is used at once, on
   * hosts with any clock, so it begins 30 days earlier.
   */
  static async create(options: {
    clusterName: string;
    now: number;
    forServices?: boolean;
  }): Promise<CertificateAuthority> {
    const { clusterName, now, forServices = false } = options;
    const keys = await generateKeys();
    const name = [{ CN: [`${plain(clusterName)} ${forServices ? 'services CA' : 'CA'}`] }];
    const notBefore = new Date(now - (forServices ? wrongClockMs : backdateMs));
    return new CertificateAuthority(
      await selfSigned(name, keys, notBefore, now),
      await keyToPem(keys.privateKey),
    );
  }

  /** Loads a stored CA. Throws `failed_precondition` if certificate and key don't match or can't be read. */
  static async load(stored: { certificatePem: string; keyPem: string }): Promise<CertificateAuthority> {
    const broken = (cause?: unknown) =>
      new ShoalError(
        'ca-unusable',
        "the stored CA can't be used: certificate and key don't belong together",
        {
          hint: 'Restore both from the same backup.',
          cause,
        },
      );
    let matches: boolean;
    try {
      matches = new X509Certificate(stored.certificatePem).checkPrivateKey(createPrivateKey(stored.keyPem));
    } catch (thrown) {
      throw broken(thrown);
    }
    if (!matches) throw broken();
    return new CertificateAuthority(stored.certificatePem, stored.keyPem);
  }

  /**
   * Issues the CA's own certificate again, until ten years after `now`. Name and key stay the same, so the old and
   * the new one verify the same certificates.
   */
  async issueRenewal(now: number): Promise<string> {
    const { ca, signingKey } = await readIssuer(this);
    const keys = { privateKey: signingKey, publicKey: await ca.publicKey.export() };
    return selfSigned(ca.subjectName.toJSON(), keys, ca.notBefore, now);
  }

  /** Adds a certificate from `issueRenewal` to `certificatePem`, in place of an earlier one. */
  useRenewal(renewalPem: string): void {
    this.#certificatePem = `${splitPem(this.#certificatePem)[0]?.trim()}\n${renewalPem}`;
  }

  /** Issues a CRL as PEM. It is valid as long as the CA, because programs refuse all clients once it has expired. */
  async issueCrl(serials: readonly string[], now: number): Promise<string> {
    const { crlDer } = await import('./der.js');
    const { ca, keyIdentifier } = await readIssuer(this);
    const crl = {
      issuer: ca.subjectName.toArrayBuffer(),
      keyIdentifier: keyIdentifier.rawData,
      thisUpdate: ca.notBefore,
      nextUpdate: ca.notAfter,
      revokedAt: new Date(now),
      serials,
    };
    return toPem('X509 CRL', crlDer(crl, this.keyPem));
  }

  /**
   * Issues a server certificate with its key, for `controllerServerName` and these host names and IP
   * addresses. `certificatePem` also contains the CA's certificate, which servers must present, because
   * joining agents compare it with the fingerprint in their token. `now` defaults to the current time.
   */
  async issueServer(options: {
    hosts: readonly string[];
    days: number;
    now?: number;
  }): Promise<IssuedIdentity> {
    const names = [controllerServerName, ...options.hosts].map(generalName);
    const leaf = { commonName: options.hosts[0] ?? 'controller', names, usage: 'serverAuth' } as const;
    const issued = await this.#issueWithKey({ ...leaf, days: options.days, now: options.now ?? Date.now() });
    return { ...issued, certificatePem: issued.certificatePem + this.certificatePem };
  }

  /**
   * Issues a node's certificate for the key in its request. Throws `invalid_input` if the request can't be
   * read, isn't signed with its own key, or has a key other than ECDSA P-256, and for invalid node names.
   */
  async issueNode(options: {
    csrPem: string;
    clusterId: string;
    node: string;
    days: number;
    now?: number;
  }): Promise<IssuedCertificate> {
    validateNodeName(options.node);
    const publicKey = await verifiedKeyOf(options.csrPem);
    const names = [{ type: 'url', value: nodeUri(options.clusterId, options.node) } as const];
    const { days, now = Date.now() } = options;
    return this.#issue({ commonName: options.node, names, usage: 'clientAuth', days, now }, publicKey);
  }

  /**
   * Issues a service's certificate for these host names and IP addresses, as server and as client. Checks the
   * request like `issueNode`. Only for a CA `forServices`: Shoal's own ports must not trust it.
   */
  async issueService(options: {
    csrPem: string;
    commonName: string;
    hosts: readonly string[];
    days: number;
    now: number;
  }): Promise<IssuedCertificate> {
    const { csrPem, commonName, hosts, days, now } = options;
    const leaf = { commonName, names: hosts.map(generalName), usage: 'both', days, now } as const;
    return this.#issue(leaf, await verifiedKeyOf(csrPem));
  }

  /** Issues a user's certificate, without a role, for the key in the request. Checks that like `issueNode`. */
  async issueUser(options: {
    csrPem: string;
    clusterId: string;
    name: string;
    days: number;
    now: number;
  }): Promise<IssuedCertificate> {
    const { csrPem, clusterId, name, days, now } = options;
    const names = [{ type: 'url', value: userUri(clusterId, name) } as const];
    return this.#issue(
      { commonName: `user ${name}`, names, usage: 'clientAuth', days, now },
      await verifiedKeyOf(csrPem),
    );
  }

  /** Issues a client certificate with its key, for a person or program that operates the cluster. */
  async issueOperator(options: {
    clusterId: string;
    name: string;
    role: OperatorRole;
    /** See `Principal`. Default: 0. */
    generation?: number;
    days: number;
    now?: number;
  }): Promise<IssuedIdentity> {
    if (!/^[A-Za-z0-9._@-]{1,64}$/.test(options.name)) {
      const expected = "1 to 64 letters, digits, '.', '_', '@' and '-'";
      throw new ShoalError(
        'operator-name-invalid',
        `operator name: expected ${expected}, found ${JSON.stringify(options.name)}`,
      );
    }
    const names = [
      { type: 'url', value: operatorUri(options.clusterId, options.name, options.role) } as const,
    ];
    if (options.generation)
      names.push({ type: 'url', value: generationUri(options.clusterId, options.generation) });
    const { days, now = Date.now() } = options;
    return this.#issueWithKey({ commonName: options.name, names, usage: 'clientAuth', days, now });
  }

  /** Issues a client certificate with its key, for a controller's calls to the other controllers. */
  issueController(options: {
    clusterId: string;
    name: string;
    days: number;
    now: number;
  }): Promise<IssuedIdentity> {
    const { clusterId, name, days, now } = options;
    const names = [{ type: 'url', value: controllerUri(clusterId, name) } as const];
    return this.#issueWithKey({ commonName: `controller ${name}`, names, usage: 'clientAuth', days, now });
  }

  async #issueWithKey(leaf: Leaf): Promise<IssuedIdentity> {
    const keys = await generateKeys();
    return { ...(await this.#issue(leaf, keys.publicKey)), keyPem: await keyToPem(keys.privateKey) };
  }

  async #issue(leaf: Leaf, publicKey: PublicKey | webcrypto.CryptoKey): Promise<IssuedCertificate> {
    const x509 = await loadX509();
    this.#issuer ??= await readIssuer(this);
    const { ca, signingKey, keyIdentifier } = this.#issuer;
    const serial = newSerial();
    const usages = leaf.usage === 'both' ? (['serverAuth', 'clientAuth'] as const) : [leaf.usage];
    const earliest = Math.max(ca.notBefore.getTime(), leaf.now - wrongClockMs);
    // X.509 stores whole seconds.
    const notAfter = Math.floor((leaf.now + leaf.days * dayMs) / 1000) * 1000;
    const certificate = await x509.X509CertificateGenerator.create({
      subject: [{ CN: [plain(leaf.commonName).slice(0, 64)] }],
      issuer: ca.subjectName,
      serialNumber: serial,
      notBefore: new Date(Math.min(leaf.now - backdateMs, earliest)),
      notAfter: new Date(notAfter),
      publicKey,
      signingKey,
      signingAlgorithm,
      extensions: [
        new x509.BasicConstraintsExtension(false, undefined, true),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
        new x509.ExtendedKeyUsageExtension(usages.map((usage) => x509.ExtendedKeyUsage[usage])),
        new x509.SubjectAlternativeNameExtension([...leaf.names]),
        keyIdentifier,
        await x509.SubjectKeyIdentifierExtension.create(publicKey),
      ],
    });
    return { certificatePem: toPem('CERTIFICATE', new Uint8Array(certificate.rawData)), serial, notAfter };
  }
}

async function selfSigned(
  name: JsonName,
  keys: webcrypto.CryptoKeyPair,
  notBefore: Date,
  now: number,
): Promise<string> {
  const x509 = await loadX509();
  const { BasicConstraintsExtension, KeyUsagesExtension, SubjectKeyIdentifierExtension, KeyUsageFlags } =
    x509;
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name,
    serialNumber: newSerial(),
    notBefore,
    notAfter: new Date(now + caDays * dayMs),
    keys,
    signingAlgorithm,
    extensions: [
      new BasicConstraintsExtension(true, 0, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return toPem('CERTIFICATE', new Uint8Array(certificate.rawData));
}

async function readIssuer({ certificatePem, keyPem }: CertificateAuthority) {
  const x509 = await loadX509();
  const ca = new x509.X509Certificate(certificatePem);
  const keyIdentifier = await x509.AuthorityKeyIdentifierExtension.create(ca.publicKey);
  return { ca, signingKey: await importKey(keyPem), keyIdentifier };
}

function generalName(host: string): JsonGeneralName {
  return { type: isIP(host) === 0 ? 'dns' : 'ip', value: host };
}

/** 128 random bits. The leading digit keeps the number positive and its length constant. */
function newSerial(): string {
  return `4${randomBytes(16).toString('hex').slice(1)}`;
}

function generateKeys(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
}

async function keyToPem(key: webcrypto.CryptoKey): Promise<string> {
  return toPem('PRIVATE KEY', new Uint8Array(await webcrypto.subtle.exportKey('pkcs8', key)));
}

function importKey(keyPem: string): Promise<webcrypto.CryptoKey> {
  const pkcs8 = createPrivateKey(keyPem).export({ type: 'pkcs8', format: 'der' });
  return webcrypto.subtle.importKey('pkcs8', pkcs8, algorithm, false, ['sign']);
}

/** The public key of a request, whose signature proves that the sender has the private key. */
async function verifiedKeyOf(csrPem: string): Promise<PublicKey> {
  const { Pkcs10CertificateRequest } = await loadX509();
  const bad = (what: string, cause?: unknown) =>
    new ShoalError('csr-invalid', `certificate signing request ${what}`, { cause });
  if (csrPem.length > maxRequestLength) throw bad(`is longer than ${maxRequestLength} characters`);
  try {
    const request = new Pkcs10CertificateRequest(csrPem);
    const key = request.publicKey.algorithm as { name?: string; namedCurve?: string };
    if (key.name !== algorithm.name || key.namedCurve !== algorithm.namedCurve) {
      throw bad('has a key other than ECDSA P-256');
    }
    if (!(await request.verify())) throw bad("isn't signed with its own key");
    return request.publicKey;
  } catch (thrown) {
    throw ShoalError.is(thrown) ? thrown : bad("can't be read: expected PKCS#10 as PEM", thrown);
  }
}

/** Removes characters that the library would interpret. Common names are only for display. */
function plain(name: string): string {
  return name.replace(/[^\w.@ -]/g, '');
}
