import { inParallel, type Rights, ShoalError } from '@shoal/common';
import { byController } from '../../base/callers/actor.js';
import { ignoreUnwritable } from '../../base/store/ignore-unwritable.js';
import type { Session } from '../access/sessions.js';
import type { User } from '../access/users.js';
import type { SsoDeps } from './deps.js';
import type { Grant, Provider } from './provider.js';
import { RateLimited, UnclearRefusal } from './provider-error.js';
import { requireRights, updateRights } from './provider-users.js';
import { type Sealed, sealedWith } from './sealed.js';

/** How many users are checked at the same time. */
const concurrency = 16;
/** With the default pause between checks, the second unclear refusal in a row ends a session. */
const shortGraceMs = 30_000;
/** The pause between two requests for a session's user info, once the provider has limited them. Auth0 allows 5 a minute. */
const limitedPauseMs = 60_000;

/** What `providerTokens` of a browser session holds. */
export interface ConfirmedTokens {
  readonly grant: Grant;
  /** When the provider last confirmed the login and its role, ms since the epoch. */
  readonly at: number;
}

type Ending = Pick<SsoDeps, 'users' | 'sessions' | 'audit' | 'now'>;

async function end(
  { users, sessions, audit, now }: Ending,
  ended: readonly Session[],
  reason: string,
): Promise<void> {
  for (const { id, user, kind } of ended) {
    await sessions.end(id);
    const input = { name: user, kind, reason };
    await audit.record({
      at: now(),
      actor: byController,
      operation: 'sso.end-session',
      input,
      outcome: 'ok',
      byViewer: (await users.get(user))?.role === 'viewer',
    });
  }
}

/** Logs out a user who has no role left. An admin is also demoted, or their invitations would stay valid. */
async function dismiss(deps: SsoDeps, user: User, own: readonly Session[], reason: string): Promise<void> {
  await end(deps, own, reason);
  if (user.role === 'admin') await updateRights(deps, user, { role: 'viewer' });
}

/** The provider's users who are logged in, each with their sessions, newest first. */
async function loggedIn({ users, sessions }: Ending): Promise<{ user: User; own: Session[] }[]> {
  const all = (await sessions.list()).sort((a, b) => b.createdAt - a.createdAt);
  return (await users.list())
    .filter(({ provider }) => provider !== undefined)
    .map((user) => ({ user, own: all.filter(({ userId }) => userId === user.id) }))
    .filter(({ own }) => own.length > 0);
}

/** Ends the sessions of all users of a provider, for a controller that no longer has one. */
export async function endProviderSessions(components: Ending): Promise<void> {
  for (const { own } of await loggedIn(components))
    await end(components, own, 'Single sign-on is turned off');
}

/**
 * Asks the provider about every browser session, and applies what it says. Sessions of `shoal login` have no
 * tokens of their own, so they end with their user's last browser session.
 */
export class SessionChecks {
  readonly tokens: Sealed<ConfirmedTokens>;
  /** Whether a session in the last run had no refresh token. */
  lacksRefreshTokens = false;
  #isLimited = false;
  readonly #deps: SsoDeps;
  /** Tokens that a full disk didn't take, by session. */
  readonly #unsaved = new Map<string, ConfirmedTokens>();

  constructor(deps: SsoDeps) {
    this.#deps = deps;
    this.tokens = sealedWith(deps.key, 'tokens', deps.settings.issuer);
  }

  /**
   * Checks all sessions once. Returns why some couldn't be checked. Never run it twice at the same time: a
   * refresh token may work only once. `provider`: or why it can't be reached.
   */
  async run(provider: Provider | ShoalError, stopping: AbortSignal): Promise<ShoalError[]> {
    const problems: ShoalError[] = [];
    const report = (thrown: unknown) => void problems.push(ShoalError.from(thrown));
    const all = await loggedIn(this.#deps);
    this.lacksRefreshTokens = all.some(({ own }) =>
      own.some(({ providerTokens }) => {
        const { grant } = this.tokens.open(providerTokens) ?? {};
        return grant !== undefined && grant.refreshToken === undefined;
      }),
    );
    await inParallel(all, concurrency, async ({ user, own }) => {
      if (!stopping.aborted) await this.#checkUser(provider, user, own, report).catch(report);
    });
    return problems;
  }

  async #checkUser(
    provider: Provider | ShoalError,
    user: User,
    own: readonly Session[],
    report: (problem: ShoalError) => void,
  ): Promise<void> {
    const components = this.#deps;
    const checks = own
      .filter(({ kind }) => kind === 'browser')
      .map(async (session) => ({ session, ...(await this.#check(provider, session)) }));
    const results = await Promise.all(checks);
    const noRole = results.find(({ error }) => error?.reason === 'sso-no-role')?.error;
    if (noRole !== undefined) return dismiss(components, user, own, noRole.message);
    for (const { session, error, lasts } of results) {
      if (error === undefined) continue;
      if (lasts) report(error);
      else await end(components, [session], error.message);
    }
    // Some providers repeat the claims of the login, so only the newest session decides.
    const newest = results.find(({ lasts }) => lasts);
    if (newest?.rights !== undefined) await updateRights(components, user, newest.rights);
    if (newest === undefined) await this.endUnconfirmed(user);
  }

  /** Ends a user's command line sessions if no browser session is left. */
  async endUnconfirmed(user: User): Promise<void> {
    const left = await this.#deps.sessions.list(user);
    if (left.some(({ kind }) => kind === 'browser')) return;
    await end(this.#deps, left, 'The last login at the provider has ended');
  }

  async #check(
    provider: Provider | ShoalError,
    session: Session,
  ): Promise<{ lasts: boolean; rights?: Rights; error?: ShoalError }> {
    const { settings, now } = this.#deps;
    const before = this.#unsaved.get(session.id) ?? this.tokens.open(session.providerTokens);
    if (before === undefined) {
      return {
        lasts: false,
        error: new ShoalError('sso-denied', "The issuer or the vault's key has changed"),
      };
    }
    const isPolled = before.grant.refreshToken === undefined;
    const pauseMs = Math.min(limitedPauseMs, settings.gracePeriodMs / 2);
    if (isPolled && this.#isLimited && now() < before.at + pauseMs) return { lasts: true };
    let after = before;
    try {
      if (ShoalError.is(provider)) throw provider;
      const roles = await provider.currentRoles(before.grant, (grant) => {
        after = { ...before, grant };
      });
      const rights = requireRights(session.user, roles, settings);
      after = { ...after, at: now() };
      return { lasts: true, rights };
    } catch (thrown) {
      const error = ShoalError.from(thrown);
      this.#isLimited ||= isPolled && error instanceof RateLimited;
      const graceMs = error instanceof UnclearRefusal ? shortGraceMs : settings.gracePeriodMs;
      return { error, lasts: error.reason !== 'sso-denied' && now() < before.at + graceMs };
    } finally {
      if (after !== before) await this.#save(session.id, after).catch(ignoreUnwritable);
    }
  }

  async #save(id: string, confirmed: ConfirmedTokens): Promise<void> {
    this.#unsaved.set(id, confirmed);
    const providerTokens = this.tokens.seal(confirmed);
    await this.#deps.sessions.update(id, (session) => ({ ...session, providerTokens }));
    this.#unsaved.delete(id);
  }
}
