import type { Integer, Timestamp } from '../../base/numbers.js';

/** `app`: an authenticator app with time-based codes (TOTP). */
export type FactorKind = 'app' | 'passkey';

/** Options or a response of the browser's WebAuthn API, as JSON. */
export type WebAuthnData = Readonly<Record<string, unknown>>;

/** An authenticator app or a passkey. */
export interface FactorView {
  readonly id: string;
  readonly kind: FactorKind;
  readonly label: string;
  readonly createdAt: Timestamp;
  readonly usedAt: Timestamp | null;
}

/** The second factors of a user. */
export interface FactorsView {
  readonly factors: readonly FactorView[];
  readonly recoveryCodesLeft: Integer;
  /** Whether every local user must have a second factor. */
  readonly isRequired: boolean;
  /** The address at which passkeys work; null if the console has no host name with HTTPS. */
  readonly passkeyOrigin: string | null;
}

/** How a user can prove the second factor. Recovery codes are always accepted. */
export interface FactorChallengeView {
  readonly hasApp: boolean;
  /** For `navigator.credentials.get`; null without a passkey for this address. Valid once, for 5 minutes. */
  readonly passkey: WebAuthnData | null;
  readonly passkeyOrigin: string | null;
}

/** A new factor that must be confirmed within 10 minutes. */
export interface FactorSetupView {
  /** The secret in base32, and as an `otpauth:` address for a QR code. */
  readonly app: { readonly secret: string; readonly uri: string } | null;
  /** For `navigator.credentials.create`. */
  readonly passkey: WebAuthnData | null;
}
