import { isIP } from 'node:net';
import { ShoalError, type WebAuthnData } from '@shoal/common';
import type { AuthenticationResponseJSON, RegistrationResponseJSON } from '@simplewebauthn/server';
import type { StoredPasskey } from '../access/factor-record.js';

/** Loaded on first use, because it is large. Its certificate library needs the Reflect metadata API. */
const webAuthn = () => import('reflect-metadata').then(() => import('@simplewebauthn/server'));

/** How long a passkey has to answer a challenge. */
export const challengeMs: number = 5 * 60_000;

type Credential = Pick<StoredPasskey, 'credentialId' | 'publicKey' | 'counter' | 'host'>;

/** The origin of the console's address, or null if browsers don't allow passkeys there. */
export function passkeyOrigin(url: string): string | null {
  const { hostname, protocol, origin } = new URL(url);
  if (hostname.startsWith('[') || isIP(hostname) !== 0) return null;
  return protocol === 'https:' || /(^|\.)localhost$/.test(hostname) ? origin : null;
}

function siteOf(url: string): URL {
  if (passkeyOrigin(url) !== null) return new URL(url);
  const message = `Passkeys need HTTPS and a host name, but the console's address is ${url}`;
  throw new ShoalError('passkey-needs-host-name', message, {
    hint: 'Use an authenticator app, or ask an administrator to set http.publicUrl.',
  });
}

/** The error for a response that proves nothing. */
export function passkeyRefused(url: string, cause?: unknown): ShoalError {
  return new ShoalError('second-factor-wrong', "The passkey wasn't accepted", {
    hint: `Open the console at ${url} and try again.`,
    cause,
  });
}

/**
 * Options for creating a passkey on a device that has none of the `existing` ones.
 * @throws ShoalError `failed_precondition` if passkeys don't work at `url`
 */
export async function creationOptions(
  url: string,
  userName: string,
  existing: readonly Credential[],
  challenge: string,
): Promise<WebAuthnData> {
  const { hostname } = siteOf(url);
  const options = await (await webAuthn()).generateRegistrationOptions({
    rpName: 'Shoal',
    rpID: hostname,
    userName,
    userDisplayName: userName,
    challenge: Buffer.from(challenge, 'base64url'),
    timeout: challengeMs,
    attestationType: 'none',
    excludeCredentials: existing.map(({ credentialId: id }) => ({ id })),
    // The password is the other factor, so a security key needs no PIN.
    authenticatorSelection: { residentKey: 'preferred', userVerification: 'discouraged' },
  });
  return { ...options };
}

/** Checks a new passkey. @throws ShoalError `permission_denied` */
export async function verifyCreation(url: string, data: unknown, challenge: string): Promise<Credential> {
  const { hostname: host, origin } = siteOf(url);
  const { verifyRegistrationResponse } = await webAuthn();
  const response = data as RegistrationResponseJSON;
  try {
    await refuseCertificates(response);
    const { registrationInfo } = await verifyRegistrationResponse({
      response,
      expectedChallenge: challenge,
      expectedOrigin: origin,
      expectedRPID: host,
      requireUserVerification: false,
    });
    if (registrationInfo === undefined) throw new Error('wrong signature');
    const { id, publicKey, counter } = registrationInfo.credential;
    if (id.length + publicKey.length > 4096) throw new Error('too large');
    return { credentialId: id, publicKey: Buffer.from(publicKey).toString('base64url'), counter, host };
  } catch (cause) {
    throw passkeyRefused(url, cause);
  }
}

/** Shoal asks for no certificates. To check them, the library would fetch addresses that the sender chose. */
async function refuseCertificates({ response }: RegistrationResponseJSON): Promise<void> {
  const { decodeAttestationObject, isoBase64URL } = await import('@simplewebauthn/server/helpers');
  const attestation = decodeAttestationObject(isoBase64URL.toBuffer(response.attestationObject));
  const format = attestation.get('fmt');
  const isSelfSigned = format === 'packed' && attestation.get('attStmt').get('x5c') === undefined;
  if (format !== 'none' && !isSelfSigned) throw new Error('unexpected attestation');
}

/** Options for signing the challenge; null if none of the passkeys works at `url`. */
export async function signingOptions(
  url: string,
  passkeys: readonly Credential[],
  challenge: string,
): Promise<WebAuthnData | null> {
  const { hostname } = new URL(url);
  const usable = passkeys.filter(({ host }) => host === hostname);
  if (usable.length === 0 || passkeyOrigin(url) === null) return null;
  const options = await (await webAuthn()).generateAuthenticationOptions({
    rpID: hostname,
    challenge: Buffer.from(challenge, 'base64url'),
    timeout: challengeMs,
    allowCredentials: usable.map(({ credentialId: id }) => ({ id })),
    userVerification: 'discouraged',
  });
  return { ...options };
}

/**
 * Checks a signature. Returns the passkey with its new counter, and the signed challenge, which the caller
 * must check and use up.
 *
 * @throws ShoalError `permission_denied`
 */
export async function verifySignature(
  url: string,
  data: WebAuthnData,
  passkeys: readonly StoredPasskey[],
): Promise<{ readonly passkey: StoredPasskey; readonly challenge: string }> {
  const { hostname, origin } = siteOf(url);
  const passkey = passkeys.find(({ credentialId }) => credentialId === data['id']);
  if (passkey === undefined) throw passkeyRefused(url);
  const { credentialId: id, publicKey, counter } = passkey;
  const { verifyAuthenticationResponse } = await webAuthn();
  let challenge = '';
  const { verified, authenticationInfo } = await verifyAuthenticationResponse({
    response: data as unknown as AuthenticationResponseJSON,
    expectedChallenge: (signed) => {
      challenge = signed;
      return true;
    },
    expectedOrigin: origin,
    expectedRPID: hostname,
    credential: { id, publicKey: new Uint8Array(Buffer.from(publicKey, 'base64url')), counter },
    requireUserVerification: false,
  }).catch((cause: unknown) => {
    throw passkeyRefused(url, cause);
  });
  if (!verified) throw passkeyRefused(url);
  return { passkey: { ...passkey, counter: authenticationInfo.newCounter }, challenge };
}
