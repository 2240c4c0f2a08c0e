import { ignoreDiskFull, ShoalError } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { SsoDeps } from './deps.js';
import { endProviderSessions } from './session-checks.js';
import type { SsoSettings } from './settings.js';
import { SingleSignOn } from './single-sign-on.js';

/** Holds the single sign-on for the settings in force, and replaces it when they change. */
export class SignOn {
  /** Undefined: it is off. */
  current: SingleSignOn | undefined;
  readonly #deps: Omit<SsoDeps, 'settings'>;
  #isServing = false;

  constructor(deps: Omit<SsoDeps, 'settings'>) {
    this.#deps = deps;
  }

  /** Without settings, it ends the sessions that an earlier provider left. */
  async configure(settings: SsoSettings | undefined): Promise<void> {
    const former = this.current;
    this.current = undefined;
    // Its checks must end first: a refresh token may work only once.
    await former?.stop();
    if (settings === undefined) return endProviderSessions(this.#deps).catch(ignoreDiskFull);
    this.current = new SingleSignOn({ ...this.#deps, settings });
    if (this.#isServing) this.current.start();
  }

  /** Refuses a change that could end its author's own login, and a provider that can't be used. */
  async checkChange(settings: SsoSettings | undefined, actor: Actor): Promise<void> {
    if (actor.name.startsWith('sso:')) {
      throw new ShoalError(
        'sso-needs-local-admin',
        "Single sign-on can't be changed by a user who logged in with it",
        {
          hint: "A mistake would lock you out. Log in with a password, or run shoal settings on the controller's host.",
        },
      );
    }
    if (settings === undefined) return;
    const { keycloak } = this.#deps;
    if (keycloak.stateOf(settings) === 'missing') throw keycloak.missing(settings);
    // It may not answer before its rollout ends. The status reports if it doesn't then.
    if (settings.keycloak !== undefined) return;
    const { reachProvider } = await import('./connect.js');
    await reachProvider({ ...this.#deps, settings }, new AbortController().signal);
  }

  start(): void {
    this.#isServing = true;
    this.current?.start();
  }

  async stop(): Promise<void> {
    this.#isServing = false;
    await this.current?.stop();
  }
}
