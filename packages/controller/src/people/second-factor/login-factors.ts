import {
  type FactorChallengeView,
  type FactorProof,
  type FactorSetupView,
  type NewFactor,
  ShoalError,
} from '@shoal/common';
import { hasFactor } from '../access/factor-record.js';
import type { Sessions } from '../access/sessions.js';
import type { User } from '../access/users.js';
import { beginFactor, confirmFactor } from './add-factor.js';
import type { FactorDeps } from './factor-records.js';
import { newChallenge, proveFactor, type UsedFactor } from './prove-factor.js';

export interface LoginFactorsDeps extends FactorDeps {
  readonly sessions: Sessions;
  /** Whether every local user must have a second factor. */
  readonly isRequired: boolean;
}

/** How a user passed the second step. */
export interface PassedFactor {
  readonly user: User;
  readonly factor: UsedFactor | 'none' | 'new';
  /** If the first factor was just added. */
  readonly recoveryCodes?: readonly string[];
}

function factorNeeded(): ShoalError {
  return new ShoalError('second-factor-needed', 'This account needs a second factor to log in', {
    hint: 'Send a code from your authenticator app, or a recovery code, as "code".',
  });
}

/** The second step of a login. Its users have just sent the correct password. */
export class LoginFactors {
  readonly #deps: LoginFactorsDeps;

  constructor(deps: LoginFactorsDeps) {
    this.#deps = deps;
  }

  /** Whether this user must add a factor before getting a session. */
  needsSetup(user: User): boolean {
    return this.#deps.isRequired && user.provider === undefined && !hasFactor(user.secondFactor);
  }

  /**
   * Resolves if the user may have a session. During a required setup, the proof confirms the new factor.
   * @throws ShoalError `unauthenticated` if a proof is missing, other codes if it is refused
   */
  async pass(user: User, proof: FactorProof): Promise<PassedFactor> {
    if (hasFactor(user.secondFactor)) {
      const factor = await proveFactor(this.#deps, user, proof);
      if (factor === undefined) throw factorNeeded();
      return { user, factor };
    }
    if (!this.needsSetup(user)) return { user, factor: 'none' };
    if (proof.code === undefined && proof.passkey === undefined) {
      throw new ShoalError('second-factor-setup-needed', 'This cluster requires a second factor', {
        hint: `Log in at ${this.#deps.consoleAddress.url} to set it up.`,
      });
    }
    return { factor: 'new', ...(await confirmFactor(this.#deps, user, proof)) };
  }

  challenge(user: User): Promise<FactorChallengeView> {
    return newChallenge(this.#deps, user);
  }

  /** Starts to add the first factor. @throws ShoalError `unauthenticated` unless the user needs one */
  async beginSetup(user: User, factor: NewFactor): Promise<FactorSetupView> {
    if (this.needsSetup(user)) return beginFactor(this.#deps, user, factor);
    throw new ShoalError('not-logged-in', 'You are not logged in', {
      hint: 'Log in first, then add the factor on the Account page.',
    });
  }

  /** Ends the sessions that began with a password alone, before a second factor was required. */
  async enforce(): Promise<void> {
    const { users, sessions, isRequired } = this.#deps;
    if (!isRequired) return;
    for (const user of await users.list()) if (this.needsSetup(user)) await sessions.endAll(user);
  }
}
