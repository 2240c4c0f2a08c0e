import { type OperationInput, type OperationOutput, ShoalError } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { userEvent } from '../../observe/timeline/request-events.js';
import { confirmPassword } from './confirm-password.js';
import { linkRemoval } from './links.js';
import type { Login } from './login.js';
import { hashNewPassword } from './password-policy.js';
import type { PeopleDeps } from './people.js';
import { requireLocal, type User, withPassword } from './users.js';
import { sessionView, shortId, userView } from './views.js';

export interface AccountDeps extends Omit<PeopleDeps, 'consoleAddress'> {
  readonly checkLogin: Login;
}

/** What people do with their own account. `UserOperations` describes each method. */
export class Account {
  readonly #deps: AccountDeps;

  constructor(deps: AccountDeps) {
    this.#deps = deps;
  }

  async view(actor: Actor): Promise<OperationOutput<'account.get'>> {
    const { user } = await this.#deps.sessions.ofActor(actor);
    const sessions = await this.#deps.sessions.list(user);
    return { user: userView(user), sessions: sessions.map((session) => sessionView(session, actor)) };
  }

  async changePassword(
    { currentPassword, newPassword }: OperationInput<'account.change-password'>,
    actor: Actor,
  ): Promise<{ ended: number }> {
    const { store, users, sessions, checkLogin, timeline, now } = this.#deps;
    const { user, session } = await sessions.ofActor(actor);
    await confirmPassword(checkLogin, requireLocal(user, 'password'), currentPassword, actor);
    const password = await hashNewPassword(store, newPassword, user.name);
    const change = (present: User) => {
      // The old password must not undo a reset that happened meanwhile.
      if (present.passwordChangedAt !== user.passwordChangedAt)
        throw new ShoalError('password-wrong', 'Your password was changed or reset meanwhile');
      return withPassword(present, password, now());
    };
    await users.update(user, change, linkRemoval(user));
    timeline.add(userEvent(user.name, 'changed their password'));
    return { ended: await sessions.endAll(user, { except: session.id }) };
  }

  async endSessions(
    { id, others = false, password = '' }: OperationInput<'account.end-sessions'>,
    actor: Actor,
  ): Promise<{ ended: number }> {
    const { sessions, checkLogin } = this.#deps;
    const { user, session } = await sessions.ofActor(actor);
    if (others === (id !== undefined))
      throw new ShoalError('sessions-not-selected', 'Send either id or others');
    const chosen = (await sessions.list(user)).find((own) => shortId(own) === id || own.id === id);
    if (!others && chosen === undefined)
      throw new ShoalError('session-not-found', `You have no session ${id}`, {
        hint: 'It may have ended. To list yours: shoal session ls',
      });
    // Otherwise anyone with a stolen session could keep logging its owner out.
    if (user.provider === undefined) await confirmPassword(checkLogin, user, password, actor);
    if (chosen === undefined) return { ended: await sessions.endAll(user, { except: session.id }) };
    await sessions.end(chosen.id);
    return { ended: 1 };
  }
}
