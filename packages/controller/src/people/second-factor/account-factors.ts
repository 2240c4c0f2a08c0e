import {
  type FactorChallengeView,
  type FactorProof,
  type FactorSetupView,
  type FactorsView,
  type IdentityProof,
  type NewFactor,
  type OperationOutput,
  ShoalError,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { userEvent } from '../../observe/timeline/request-events.js';
import type { Timeline } from '../../observe/timeline/timeline.js';
import { confirmPassword } from '../access/confirm-password.js';
import { factorsIn, hasFactor, noFactors } from '../access/factor-record.js';
import type { Login } from '../access/login.js';
import type { ActiveSession } from '../access/sessions.js';
import { requireLocal } from '../access/users.js';
import { beginFactor, confirmFactor } from './add-factor.js';
import { changeFactors } from './factor-records.js';
import type { LoginFactorsDeps } from './login-factors.js';
import { passkeyOrigin } from './passkeys.js';
import { newChallenge, proveFactor } from './prove-factor.js';
import { newRecoveryCodes } from './recovery-codes.js';

/** The factor of a login counts this long, so that the last recovery code is enough to replace a lost phone. */
const recentLoginMs = 10 * 60_000;

export interface AccountFactorsDeps extends LoginFactorsDeps {
  readonly checkLogin: Login;
  readonly timeline: Pick<Timeline, 'add'>;
}

/** Manages the second factors of users who are logged in. */
export class AccountFactors {
  readonly #deps: AccountFactorsDeps;

  constructor(deps: AccountFactorsDeps) {
    this.#deps = deps;
  }

  async list(actor: Actor): Promise<FactorsView> {
    const { sessions, isRequired, consoleAddress } = this.#deps;
    const { secondFactor = noFactors } = (await sessions.ofActor(actor)).user;
    return {
      factors: factorsIn(secondFactor),
      recoveryCodesLeft: secondFactor.recoveryHashes.length,
      isRequired,
      passkeyOrigin: passkeyOrigin(consoleAddress.url),
    };
  }

  async challenge(actor: Actor): Promise<FactorChallengeView> {
    return newChallenge(this.#deps, (await this.#deps.sessions.ofActor(actor)).user);
  }

  async add(input: IdentityProof & NewFactor, actor: Actor): Promise<FactorSetupView> {
    const { user } = await this.#confirmIdentity(input, actor);
    return beginFactor(this.#deps, user, input);
  }

  /** Needs no password: only the caller of `add` knows the secret or the challenge. Returns new recovery codes. */
  async confirm(proof: FactorProof, actor: Actor): Promise<readonly string[]> {
    const { user, session } = await this.#deps.sessions.ofActor(actor);
    const { recoveryCodes } = await confirmFactor(this.#deps, user, proof);
    await this.#deps.sessions.endAll(user, { except: session.id });
    this.#deps.timeline.add(userEvent(user.name, 'added a second factor'));
    return recoveryCodes;
  }

  /** The recovery codes end with the last factor. */
  async remove(input: IdentityProof & { readonly id: string }, actor: Actor): Promise<FactorsView> {
    const { users, sessions, isRequired } = this.#deps;
    const { user, session } = await this.#confirmIdentity(input, actor);
    await changeFactors(users, user, (record) => {
      if (!factorsIn(record).some(({ id }) => id === input.id))
        throw new ShoalError('second-factor-unknown', 'You have no such authenticator app or passkey');
      const app = record.app?.id === input.id ? undefined : record.app;
      const left = { ...record, app, passkeys: record.passkeys.filter(({ id }) => id !== input.id) };
      if (hasFactor(left)) return left;
      if (!isRequired) return noFactors;
      throw new ShoalError('second-factor-last', 'This cluster requires a second factor', {
        hint: 'Add another one before you remove this one.',
      });
    });
    await sessions.endAll(user, { except: session.id });
    this.#deps.timeline.add(userEvent(user.name, 'removed a second factor'));
    return this.list(actor);
  }

  /** Replaces all recovery codes. */
  async renewCodes(proof: IdentityProof, actor: Actor): Promise<readonly string[]> {
    const { user } = await this.#confirmIdentity(proof, actor);
    const { codes, hashes } = newRecoveryCodes();
    await changeFactors(this.#deps.users, user, (record) => {
      if (hasFactor(record) && hasFactor(user.secondFactor)) return { ...record, recoveryHashes: hashes };
      throw new ShoalError('second-factor-unknown', 'You have no second factor', {
        hint: 'Add an authenticator app or a passkey first.',
      });
    });
    return codes;
  }

  /** Removes all factors of another user, and ends that user's sessions. */
  async reset(name: string, actor: Actor): Promise<OperationOutput<'user.reset-second-factor'>> {
    const { users, sessions, isRequired } = this.#deps;
    const user = requireLocal(await users.require(name), 'second factor');
    if (actor.credential?.kind === 'session' && actor.name === user.name) {
      throw new ShoalError('second-factor-own', "You can't reset your own second factor", {
        hint: "Change it on the Account page, ask another administrator, or run this on the controller's host.",
      });
    }
    const hadFactor = hasFactor(user.secondFactor);
    await changeFactors(users, user, () => noFactors);
    if (hadFactor) {
      await sessions.endAll(user);
      this.#deps.timeline.add(userEvent(actor.name, `reset the second factor of ${user.name}`));
    }
    return { name: user.name, hadFactor, isRequired };
  }

  /** Demands the second factor before another change of the account, which checks the password itself. */
  async checkAgain(proof: IdentityProof, actor: Actor): Promise<void> {
    if (this.#needsProof(await this.#deps.sessions.ofActor(actor))) await this.#confirmIdentity(proof, actor);
  }

  #needsProof({ user, session }: ActiveSession): boolean {
    const isRecent = session.kind === 'browser' && this.#deps.now() - session.authenticatedAt < recentLoginMs;
    return hasFactor(user.secondFactor) && !isRecent;
  }

  async #confirmIdentity(proof: IdentityProof, actor: Actor): Promise<ActiveSession> {
    const active = await this.#deps.sessions.ofActor(actor);
    const user = requireLocal(active.user, 'second factor');
    await confirmPassword(this.#deps.checkLogin, user, proof.password, actor);
    if (!this.#needsProof(active) || (await proveFactor(this.#deps, user, proof))) return active;
    throw new ShoalError('second-factor-needed-again', 'Confirm this change with your second factor', {
      hint: 'Send a code from your authenticator app, or a recovery code, as "code".',
    });
  }
}
