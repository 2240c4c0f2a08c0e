import type { WebAuthnData } from '@shoal/common';
import {
  browserSupportsWebAuthn,
  type PublicKeyCredentialCreationOptionsJSON,
  type PublicKeyCredentialRequestOptionsJSON,
  startAuthentication,
  startRegistration,
} from '@simplewebauthn/browser';
import { ApiError } from '../../data/api/api-error.js';

/** Why passkeys don't work on this page; undefined if they do. `origin`: where the controller accepts them. */
export function whyNoPasskeys(origin: string | null): string | undefined {
  if (origin === null) {
    return 'Passkeys need HTTPS and a host name, not an IP address. An administrator can set that address as http.publicUrl.';
  }
  if (origin !== window.location.origin) return `To use passkeys, open the console at ${origin}.`;
  return browserSupportsWebAuthn() ? undefined : 'This browser doesn’t support passkeys.';
}

/** Asks the browser for a new passkey. Throws an ApiError. */
export async function createPasskey(options: unknown): Promise<WebAuthnData> {
  const optionsJSON = options as PublicKeyCredentialCreationOptionsJSON;
  return { ...(await startRegistration({ optionsJSON }).catch(explain)) };
}

/** Asks the browser to sign a challenge. Throws an ApiError. */
export async function signWithPasskey(options: unknown): Promise<WebAuthnData> {
  const optionsJSON = options as PublicKeyCredentialRequestOptionsJSON;
  return { ...(await startAuthentication({ optionsJSON }).catch(explain)) };
}

function explain(error: Error): never {
  if (error.name === 'InvalidStateError') {
    throw new ApiError({ code: 'conflict', message: 'This device already has a passkey for your account' });
  }
  if (error.name !== 'NotAllowedError') throw ApiError.from(error);
  throw new ApiError({
    code: 'failed_precondition',
    message: 'The passkey request was canceled or timed out',
    hint: 'Try again. Browsers also refuse passkeys if they don’t trust the console’s certificate.',
  });
}
