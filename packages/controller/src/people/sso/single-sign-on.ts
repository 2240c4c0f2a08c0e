import {
  createNotice,
  messageOf,
  type Notice,
  plainText,
  SerialQueue,
  ShoalError,
  seeAction,
  utcTime,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { User } from '../access/users.js';
import { type Attempt, Attempts } from './attempts.js';
import type { SsoDeps } from './deps.js';
import type { Provider } from './provider.js';
import { admit } from './provider-users.js';
import { SessionChecks } from './session-checks.js';

/** The default pause between checks. It leaves time for slow answers and for open streams to end within a minute. */
const checkMs = 20_000;

/** Logs people in with an OpenID Connect provider, and keeps their sessions in line with it. */
export class SingleSignOn {
  /** The provider's name for people. */
  readonly name: string;
  readonly attempts: Attempts;
  readonly #deps: SsoDeps;
  readonly #checks: SessionChecks;
  readonly #rounds = new SerialQueue();
  readonly #admissions = new SerialQueue();
  readonly #stopping = new AbortController();
  #connecting: Promise<Provider> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #mayRenewDisabled = false;
  #problem: { readonly since: number; readonly message: string } | undefined;

  constructor(deps: SsoDeps) {
    this.name = deps.settings.name;
    this.attempts = new Attempts(deps);
    this.#deps = deps;
    this.#checks = new SessionChecks(deps);
  }

  /** False while a Keycloak of the cluster has no client for the console. */
  get isOffered(): boolean {
    return this.#deps.keycloak.stateOf(this.#deps.settings) === 'ready';
  }

  /** Starts the regular checks, without waiting for the provider. The public URL must be known. */
  start(): void {
    const { checkEveryMs = checkMs } = this.#deps.settings;
    void this.check().then(() => {
      if (!this.#stopping.signal.aborted) this.#timer = setTimeout(() => this.start(), checkEveryMs).unref();
    });
  }

  /** Waits for requests in progress, so that no renewed token is lost. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    clearTimeout(this.#timer);
    await this.#rounds.idle();
  }

  /** Checks the provider and all its sessions now. Never rejects. */
  check(): Promise<void> {
    return this.#rounds.run(async () => {
      const { signal } = this.#stopping;
      const provider = await this.#connect().catch(ShoalError.from);
      const [problem] = await this.#checks.run(provider, signal).catch((thrown) => [ShoalError.from(thrown)]);
      if (ShoalError.is(provider)) return;
      this.#mayRenewDisabled = provider.mayRenewDisabled;
      this.#report(problem);
    });
  }

  /** The provider's login page. Throws if the provider doesn't answer, so that nobody is sent to a dead page. */
  async loginUrl(attempt: Attempt): Promise<string> {
    return (await this.#connect()).loginUrl(attempt);
  }

  /** Verifies the provider's answer. Returns what a new session needs. */
  async logIn(
    attempt: Attempt | undefined,
    answer: URLSearchParams,
  ): Promise<{ readonly user: User; readonly providerTokens: string }> {
    const challenge = this.attempts.use(attempt);
    const login = await (await this.#connect()).logIn(answer, challenge);
    const user = await this.#admissions.run(() => admit(this.#deps, login));
    const confirmed = { grant: login.grant, at: this.#deps.now() };
    return { user, providerTokens: this.#checks.tokens.seal(confirmed) };
  }

  /** Ends the caller's session if it came from the provider. Returns its logout page, if it has one and is up. */
  async logOut({ credential }: Actor): Promise<string | undefined> {
    const { sessions, logger } = this.#deps;
    const active = credential?.kind === 'session' ? await sessions.get(credential.id) : undefined;
    const confirmed = this.#checks.tokens.open(active?.session.providerTokens);
    if (active === undefined || confirmed === undefined) return undefined;
    const { session, user } = active;
    await sessions.end(session.id);
    await this.#checks.endUnconfirmed(user);
    try {
      return await (await this.#connect()).logOut(confirmed.grant);
    } catch (thrown) {
      logger.warn({ user: user.name, why: messageOf(thrown) }, 'not logged out at the provider');
      return undefined;
    }
  }

  notices(): Notice[] {
    const about = {
      subject: { kind: 'controller', name: '' },
      actions: [seeAction('shoal settings show sso', '/single-sign-on')],
    } as const;
    const remedy = this.#mayRenewDisabled
      ? 'Turn on checkUserPresenceOnRefreshToken there, and then set sso.providerChecksUsers'
      : this.#checks.lacksRefreshTokens && 'It sends no refresh tokens; add offline_access to sso.scopes';
    const unchecked = `People who are disabled at the identity provider may keep their sessions. ${remedy}`;
    const notices = remedy ? [createNotice({ ...about, code: 'sso-unchecked', text: unchecked })] : [];
    if (this.#problem === undefined) return notices;
    const { since, message } = this.#problem;
    const text = `Single sign-on has been failing since ${utcTime(since)}: ${message}. Local users can still log in`;
    return [createNotice({ ...about, code: 'sso-failing', text, at: since }), ...notices];
  }

  /** Callers share one request, so a flood of logins doesn't multiply at the provider. */
  #connect(): Promise<Provider> {
    this.#connecting ??= import('./connect.js')
      .then(({ connect }) => connect(this.#deps, this.#stopping.signal))
      .catch((thrown: unknown) => {
        this.#report(ShoalError.from(thrown));
        throw thrown;
      })
      .finally(() => {
        this.#connecting = undefined;
      });
    return this.#connecting;
  }

  #report(error: ShoalError | undefined): void {
    const { logger, now, keycloak, settings } = this.#deps;
    const isEarly = keycloak.stateOf(settings) === 'rolling-out';
    const message = error && !isEarly ? plainText(error.message, 500) : undefined;
    if (message === this.#problem?.message || this.#stopping.signal.aborted) return;
    this.#problem = message === undefined ? undefined : { since: this.#problem?.since ?? now(), message };
    if (message === undefined) logger.info('single sign-on works again');
    else logger.warn({ why: message }, 'single sign-on is failing');
  }
}
