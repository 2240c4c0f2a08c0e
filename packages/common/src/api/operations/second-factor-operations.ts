import type {
  FactorChallengeView,
  FactorKind,
  FactorSetupView,
  FactorsView,
  WebAuthnData,
} from '../views/second-factor-views.js';
import type { Name, NoInput } from './inputs.js';

/** Proves a second factor. */
export type FactorProof = {
  /** A code from the authenticator app, or a recovery code. @maxLength 1024 @writeOnly */
  code?: string;
  /** The response of a passkey. */
  passkey?: WebAuthnData;
};

/** The password, and the second factor unless the browser logged in within the last 10 minutes. */
export type IdentityProof = FactorProof & {
  /** Your password. @maxLength 1024 @writeOnly */
  password: string;
};

/** The factor to add. */
export type NewFactor = {
  kind: FactorKind;
  /** A name to recognize it by. @maxLength 64 */
  label?: string;
};

/** Second factors of local users. Adding or removing one ends the user's other sessions. */
export interface SecondFactorOperations {
  'account.factor.list': { input: NoInput; output: FactorsView };
  'account.factor.challenge': { input: NoInput; output: FactorChallengeView };
  /** A new authenticator app replaces the previous one when it is confirmed. */
  'account.factor.add': { input: IdentityProof & NewFactor; output: FactorSetupView };
  /** Takes the first code or response of the new factor. Only the first factor returns recovery codes. */
  'account.factor.confirm': { input: FactorProof; output: { recoveryCodes: readonly string[] } };
  'account.factor.remove': { input: IdentityProof & { id: Name }; output: FactorsView };
  'account.factor.renew-codes': { input: IdentityProof; output: { recoveryCodes: readonly string[] } };
  /** Also removes the recovery codes and ends the user's sessions. The password stays. */
  'user.reset-second-factor': {
    input: { name: Name };
    output: { name: string; hadFactor: boolean; isRequired: boolean };
  };
}
