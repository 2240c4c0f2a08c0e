import {
  type InvitationView,
  type OperationInput,
  parseDuration,
  rightsText,
  type SessionView,
  ShoalError,
  type UserView,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { changedMeanwhile } from '../../base/store/changed-meanwhile.js';
import type { Store } from '../../base/store/store.js';
import { userEvent } from '../../observe/timeline/request-events.js';
import type { Timeline } from '../../observe/timeline/timeline.js';
import { firstRunLink, repeatFirstRun } from './first-run.js';
import { newInvitation } from './invitations.js';
import { creatorOf, linkRemoval, validUserLink } from './links.js';
import { checkRights, sameRights, updatedRights, withRights } from './rights.js';
import type { Sessions } from './sessions.js';
import { checkUserName } from './user-name.js';
import { requireLocal, type User, type Users, withPassword } from './users.js';
import { sessionView, userView } from './views.js';

export interface PeopleDeps {
  readonly store: Store;
  readonly users: Users;
  readonly sessions: Sessions;
  readonly consoleAddress: { readonly url: string };
  readonly timeline: Pick<Timeline, 'add'>;
  readonly now: () => number;
}

/** What admins do with users. `UserOperations` describes each method. */
export class People {
  readonly #deps: PeopleDeps;

  constructor(deps: PeopleDeps) {
    this.#deps = deps;
  }

  async list(): Promise<UserView[]> {
    return Promise.all((await this.#deps.users.list()).map((user) => this.#view(user)));
  }

  async add(input: OperationInput<'user.add'>, actor: Actor): Promise<InvitationView> {
    const { store, users, now } = this.#deps;
    const limits = await this.#linkLimits(input.ttl, actor);
    const user = await users.create({
      name: checkUserName(input.name),
      ...checkRights(input),
      createdAt: now(),
    });
    const { token, write } = newInvitation(user, limits);
    await store.transact({ writes: [write] });
    this.#report(actor, `invited ${user.name} as ${rightsText(user)}`);
    return this.#invitation(user, token, limits.expiresAt);
  }

  async setRole(input: OperationInput<'user.set-role'>, actor: Actor): Promise<UserView> {
    const { users } = this.#deps;
    const before = requireLocal(await users.require(input.name), 'role');
    // A scope, or the role admin, states all of the user's rights.
    const update = { replaceScope: input.scope !== undefined || input.role === 'admin', ...input };
    const user = await users.update(before, (present) => {
      if (input.basedOn && !sameRights(present, checkRights(input.basedOn)))
        throw changedMeanwhile(`${present.name} has become ${rightsText(present)}`);
      return withRights(present, updatedRights(present, update));
    });
    if (!sameRights(before, user))
      this.#report(
        actor,
        `changed the role of ${user.name} from ${rightsText(before)} to ${rightsText(user)}`,
      );
    return this.#view(user);
  }

  async resetPassword(input: OperationInput<'user.reset-password'>, actor: Actor): Promise<InvitationView> {
    const { users, sessions, now } = this.#deps;
    const limits = await this.#linkLimits(input.ttl, actor);
    const before = requireLocal(await users.require(input.name), 'password');
    if (limits.creator?.id === before.id) {
      throw new ShoalError('own-password-reset', "You can't reset your own password", {
        hint: "Change it on the console's Account page. If it is lost, ask another admin, or run this as root on the controller's host.",
      });
    }
    if (before.disabled)
      throw new ShoalError('user-is-disabled', `User ${before.name} is disabled`, {
        hint: 'Enable the user first.',
      });
    const { token, write } = newInvitation(before, limits);
    const user = await users
      .update(before, (present) => withPassword(present, undefined, now()), { writes: [write] })
      .catch((error: unknown) => {
        if (ShoalError.from(error).reason !== 'last-admin') throw error;
        // The password stays for now. Otherwise a lost link would leave the cluster without an admin.
        return users.update(before, (present) => present, { writes: [write] });
      });
    await sessions.endAll(user);
    this.#report(actor, `reset the password of ${user.name}`);
    return this.#invitation(user, token, limits.expiresAt);
  }

  async disable(name: string, actor: Actor): Promise<UserView> {
    const { users, sessions } = this.#deps;
    const before = await users.require(name);
    const user = await users.update(
      before,
      (present) => ({ ...present, disabled: true }),
      linkRemoval(before),
    );
    await sessions.endAll(user);
    if (!before.disabled) this.#report(actor, `disabled the user ${user.name}`);
    return this.#view(user);
  }

  async enable(name: string, actor: Actor): Promise<UserView> {
    const { users, sessions } = this.#deps;
    const before = await users.require(name);
    if (!before.disabled) return this.#view(before);
    // Sessions are left if the controller stopped in the middle of `disable`.
    await sessions.endAll(before);
    const user = await users.update(before, ({ disabled: _, ...enabled }) => enabled);
    this.#report(actor, `enabled the user ${user.name}`);
    return this.#view(user);
  }

  async remove(name: string, actor: Actor): Promise<UserView> {
    const user = await this.#deps.users.remove({ name });
    await this.#deps.sessions.endAll(user);
    this.#report(actor, `removed the user ${user.name}`);
    return userView(user);
  }

  async sessions(name: string | undefined, actor: Actor): Promise<SessionView[]> {
    const { users, sessions } = this.#deps;
    const found = await sessions.list(name === undefined ? undefined : await users.require(name));
    return found.map((session) => sessionView(session, actor));
  }

  async endSessions(
    { name, all = false }: OperationInput<'user.end-sessions'>,
    actor: Actor,
  ): Promise<{ ended: number }> {
    const { users, sessions } = this.#deps;
    if (all === (name !== undefined))
      throw new ShoalError('sessions-not-selected', 'Send either name or all');
    const user = name === undefined ? undefined : await users.require(name);
    const ended = await sessions.endAll(user ?? 'everyone', { except: actor.credential?.id ?? '' });
    if (ended > 0) this.#report(actor, `ended the sessions of ${user?.name ?? 'all users'}`);
    return { ended };
  }

  /** Returns a new first-run link. */
  async resetConsole(actor: Actor): Promise<string> {
    const { store, consoleAddress, now } = this.#deps;
    const token = await repeatFirstRun(store, actor, now());
    this.#report(actor, 'created a first-run link for a new admin');
    return firstRunLink(consoleAddress.url, token);
  }

  async #linkLimits(ttl: string | undefined, actor: Actor) {
    const ms = parseDuration(ttl ?? '24h');
    if (ms < parseDuration('1m') || ms > parseDuration('7d'))
      throw new ShoalError('invitation-ttl-invalid', `A link can be valid for 1m to 7d, not for ${ttl}`);
    return { expiresAt: this.#deps.now() + ms, ...(await creatorOf(this.#deps.store, actor)) };
  }

  /** The token is in the fragment, which browsers don't send. So it never reaches a proxy's log. */
  #invitation(user: User, token: string, expiresAt: number): InvitationView {
    return {
      user: userView(user, true),
      url: `${this.#deps.consoleAddress.url}/invitation#${token}`,
      expiresAt,
    };
  }

  async #view(user: User): Promise<UserView> {
    return userView(user, (await validUserLink(this.#deps.store, user.id, this.#deps.now())) !== undefined);
  }

  #report(actor: Actor, action: string): void {
    this.#deps.timeline.add(userEvent(actor.name, action));
  }
}
