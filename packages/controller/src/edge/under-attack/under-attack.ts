import { setTimeout as delay } from 'node:timers/promises';
import {
  type Logger,
  lengthOfTime,
  type ProtectionProviderView,
  type ProxySettings,
  ShoalError,
  type UnderAttackView,
} from '@shoal/common';
import type { Store } from '../../base/store/store.js';
import type { Timeline } from '../../observe/timeline/timeline.js';
import { createCloudflare } from './cloudflare.js';
import { type ProtectionCondition, underAttackConditions } from './conditions.js';
import {
  decide,
  isFlood,
  type Mode,
  type ObservedThreshold,
  observe,
  startedByHand,
  stoppedByHand,
} from './decide.js';
import { type FloodSources, type Measurement, measure } from './measure.js';
import type { UnderAttackSettings } from './settings.js';
import { type State, StoredState } from './state.js';
import { Switcher } from './switcher.js';
import { createProviderHook } from './webhook.js';

const tickMs = 2000;
/** How long a request by hand waits for the providers, ms. */
const answerMs = 10_000;

export interface UnderAttackDeps extends FloodSources {
  readonly settings: UnderAttackSettings | undefined;
  readonly proxy?: ProxySettings | undefined;
  readonly cluster: { readonly name: string };
  readonly store: Store;
  /** While true, nothing is decided and no provider is called. */
  readonly isPaused: () => boolean;
  readonly timeline: Pick<Timeline, 'add'>;
  readonly logger: Logger;
  /** Wall clock, ms since the epoch. */
  readonly now: () => number;
}

/** Asks protection services for help in a flood, and undoes that afterwards. */
export class UnderAttack {
  readonly #deps: UnderAttackDeps;
  readonly #state: StoredState;
  readonly #switchers: readonly Switcher[];
  readonly #stopping = new AbortController();
  #measured: Measurement | undefined;
  #watched: ObservedThreshold | undefined;
  #timer: NodeJS.Timeout | undefined;
  #deciding: Promise<void> | undefined;
  #isFailing = false;

  private constructor(deps: UnderAttackDeps, state: StoredState) {
    this.#deps = deps;
    this.#state = state;
    const { settings, cluster } = deps;
    const shared = {
      ...deps,
      state,
      signal: this.#stopping.signal,
      report: (text: string) => this.#report(text),
    };
    this.#switchers =
      settings?.providers.map((one) => {
        const provider =
          one.kind === 'cloudflare' ? createCloudflare(one) : createProviderHook(one, cluster.name);
        return new Switcher(provider, { ...shared, checkMs: settings.checkMs });
      }) ?? [];
  }

  /** Continues with the stored state. */
  static async open(deps: UnderAttackDeps): Promise<UnderAttack> {
    const opened = new UnderAttack(deps, await StoredState.open(deps.store));
    opened.#timer = setInterval(() => void opened.tick(), tickMs).unref();
    return opened;
  }

  /** Leaves the providers as they are, for the next leader. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.#stopping.abort();
    await this.#deciding;
    await Promise.all(this.#switchers.map((switcher) => switcher.tick()));
  }

  /** Measures, decides, and calls the providers that are due. It runs every two seconds, and never rejects. */
  async tick(): Promise<void> {
    if (this.#deps.isPaused()) {
      this.#measured = undefined;
      this.#watched = undefined;
      return;
    }
    this.#deciding ??= this.#decide().finally(() => {
      this.#deciding = undefined;
    });
    await this.#deciding;
    await Promise.all(this.#switchers.map((switcher) => switcher.tick()));
  }

  view(): UnderAttackView {
    const { attack, pausedUntil } = this.#state.value.mode;
    const threshold = this.#deps.settings?.threshold;
    return {
      attack,
      threshold:
        threshold === undefined
          ? null
          : {
              services: threshold.services,
              requestsPerSecond: threshold.requestsPerSecond,
              measured: this.#measured?.perSecond ?? null,
              pausedUntil: pausedUntil > this.#deps.now() ? pausedUntil : null,
            },
      providers: [...this.#switchers.map((switcher) => switcher.view()), ...this.#abandoned()],
    };
  }

  /** For alerts. */
  conditions(): readonly ProtectionCondition[] {
    const failing = this.#switchers.filter(({ isFailing }) => isFailing).map((switcher) => switcher.view());
    return underAttackConditions(this.view(), {
      failing: [...failing, ...this.#abandoned()],
      isFlood: this.#watched !== undefined && isFlood(this.#watched, this.#deps.now()),
      missing: this.#measured?.missing ?? [],
    });
  }

  /**
   * Starts the mode, or sets its end. Providers that were left alone are switched on too.
   *
   * @throws ShoalError `failed_precondition` without providers
   */
  async switchOn(by: string, forMs: number): Promise<UnderAttackView> {
    if (this.#switchers.length === 0) {
      throw new ShoalError('providers-none', 'No protection providers are configured', {
        hint: 'Add them to /etc/shoal/controller.yaml (underAttack.providers) and restart the controller',
      });
    }
    await this.#state.update(({ mode, changes }) => ({
      mode: startedByHand(mode, by, forMs, this.#deps.now()),
      changes: unconfirmed(changes),
    }));
    this.#report(`${by} switched under-attack mode on for ${lengthOfTime(forMs)}`, by, 'warning');
    return this.#answer();
  }

  /** Ends the mode, and forgets providers that are no longer configured. */
  async switchOff(by: string, pauseMs: number): Promise<UnderAttackView> {
    const forgotten = this.#abandoned();
    await this.#state.update(({ changes }) => ({
      mode: stoppedByHand(pauseMs, this.#deps.now()),
      changes: Object.fromEntries(Object.entries(changes).filter(([id]) => this.#isConfigured(id))),
    }));
    this.#report(`${by} switched under-attack mode off`, by);
    for (const { name, previousLevel } of forgotten) {
      const level = previousLevel === null ? '' : `; its security level was ${previousLevel}`;
      this.#report(
        `Protection provider ${name} is no longer configured, and wasn't switched off${level}`,
        by,
        'warning',
      );
    }
    return this.#answer();
  }

  async #answer(): Promise<UnderAttackView> {
    await Promise.race([this.#hurry(), delay(answerMs, undefined, { ref: false })]);
    return this.view();
  }

  #hurry(): Promise<unknown> {
    return Promise.all(this.#switchers.map((switcher) => switcher.hurry()));
  }

  async #decide(): Promise<void> {
    const { settings, logger, now } = this.#deps;
    try {
      const threshold = settings?.threshold;
      if (threshold !== undefined) {
        this.#measured = measure(this.#deps, threshold, now());
        this.#watched = {
          ...threshold,
          ...observe(this.#watched, this.#measured.perSecond, threshold, now()),
        };
      }
      let hasChanged = false;
      const decided = (state: State): State => {
        const mode = decide(state.mode, this.#watched, now());
        if (mode === state.mode) return state;
        hasChanged = true;
        this.#reportDecision(state.mode, mode);
        return {
          mode,
          changes: state.mode.attack === null ? unconfirmed(state.changes) : state.changes,
        };
      };
      await this.#state.force(decided).finally(() => void (hasChanged && this.#hurry()));
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing) logger.error({ err: error }, 'under-attack mode not updated; trying again');
      this.#isFailing = true;
    }
  }

  #reportDecision(before: Mode, { attack }: Mode): void {
    const perSecond = this.#measured?.perSecond ?? null;
    if (attack !== null) {
      const least = lengthOfTime(attack.until - attack.since);
      const text = `A flood of ${perSecond} requests per second started under-attack mode for at least ${least}`;
      this.#report(text, null, 'warning');
    } else if (before.attack?.by !== null || this.#watched === undefined) {
      this.#report('Under-attack mode ended: its time is over');
    } else if (perSecond === null) {
      this.#report('Under-attack mode ended: too few nodes report their requests', null, 'warning');
    } else this.#report('Under-attack mode ended: requests are below the threshold');
  }

  #report(text: string, by: string | null = null, severity: 'info' | 'warning' = 'info'): void {
    this.#deps.logger.info(text);
    this.#deps.timeline.add({ kind: 'under-attack', severity, by, text, link: '/protection' });
  }

  #isConfigured(id: string): boolean {
    return this.#switchers.some(({ provider }) => provider.id === id);
  }

  /** Providers that were switched on, and then removed from the configuration. */
  #abandoned(): ProtectionProviderView[] {
    const problem =
      'it is no longer in controller.yaml. Add it again, or switch it off yourself and run "shoal under-attack off"';
    return Object.entries(withoutLeftAlone(this.#state.value.changes))
      .filter(([id]) => !this.#isConfigured(id))
      .map(([, { name, kind, previous = null }]) => {
        return { name, kind, state: 'switching-off', previousLevel: previous, answeredAt: null, problem };
      });
  }
}

/** The changes at a start. Each provider is asked again, because it may have been switched off meanwhile. */
function unconfirmed(changes: State['changes']): State['changes'] {
  return Object.fromEntries(
    Object.entries(withoutLeftAlone(changes)).map(([id, change]) => [id, { ...change, phase: 'requested' }]),
  );
}

function withoutLeftAlone(changes: State['changes']): State['changes'] {
  return Object.fromEntries(Object.entries(changes).filter(([, { phase }]) => phase !== 'left-alone'));
}
