import {
  Backoff,
  type Logger,
  messageOf,
  type ProtectionProviderView,
  type ProxySettings,
} from '@shoal/common';
import { type Change, type Provider, Refusal } from './provider.js';
import type { StoredState } from './state.js';

/** A check that fails this often in a row is more than a hiccup. */
const failureThreshold = 5;

export interface SwitcherDeps {
  readonly state: StoredState;
  /** While true, no provider is called. */
  readonly isPaused: () => boolean;
  readonly report: (text: string) => void;
  readonly checkMs: number;
  readonly proxy?: ProxySettings | undefined;
  readonly signal: AbortSignal;
  readonly logger: Logger;
  /** Wall clock, ms since the epoch. */
  readonly now: () => number;
}

/** Keeps one provider in the desired state, and retries. A slow provider doesn't delay the others. */
export class Switcher {
  readonly provider: Provider;
  readonly #deps: SwitcherDeps;
  readonly #backoff = new Backoff({ first: 2000, longest: 60_000 });
  #dueAt = 0;
  #blockedUntil = 0;
  #isHurried = false;
  #running: Promise<void> | undefined;
  #answeredAt: number | null = null;
  #failure: { readonly text: string; readonly count: number; readonly isLasting: boolean } | undefined;

  constructor(provider: Provider, deps: SwitcherDeps) {
    this.provider = provider;
    this.#deps = deps;
  }

  /** Whether the problem in the view needs a person. */
  get isFailing(): boolean {
    return (
      this.#failure !== undefined && (this.#failure.isLasting || this.view().state.startsWith('switching'))
    );
  }

  view(): ProtectionProviderView {
    const { id, name, kind } = this.provider;
    const { mode, changes } = this.#deps.state.value;
    const change = changes[id];
    return {
      name,
      kind,
      state: stateOf(mode.attack !== null, change),
      previousLevel: change?.previous ?? null,
      answeredAt: this.#answeredAt,
      problem: this.#failure?.text ?? null,
    };
  }

  /** Makes an attempt if one is due. Resolves when none is in progress, and never rejects. */
  tick(): Promise<void> {
    this.#running ??= this.#run().finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  /** Like `tick`, after the desired state has changed. Only a wait that the provider asked for still applies. */
  hurry(): Promise<void> {
    this.#isHurried = true;
    return this.tick();
  }

  async #run(): Promise<void> {
    const { isPaused, signal, now } = this.#deps;
    const isDue = () => now() >= this.#blockedUntil && (this.#isHurried || now() >= this.#dueAt);
    while (!signal.aborted && !isPaused() && isDue()) {
      this.#isHurried = false;
      await this.#align().catch((thrown: unknown) => signal.aborted || this.#failed(thrown));
    }
  }

  async #align(): Promise<void> {
    const { state, isPaused, report, checkMs, proxy, signal, now } = this.#deps;
    const { id, name, kind } = this.provider;
    const wasAsked = await this.provider.align({
      attack: state.value.mode.attack,
      change: state.value.changes[id],
      remember: (change) =>
        state.update(({ mode, changes: { [id]: _old, ...others } }) => ({
          mode,
          changes: change === undefined ? others : { ...others, [id]: { ...change, name, kind } },
        })),
      report: (text) => report(`Protection provider ${name} ${text}`),
      checkActive: () => {
        if (isPaused()) throw new Error('this controller is on hold');
      },
      proxy,
      signal,
    });
    if (wasAsked) this.#answeredAt = now();
    this.#failure = undefined;
    this.#backoff.reset();
    this.#dueAt = now() + checkMs;
  }

  #failed(thrown: unknown): void {
    const { logger, now } = this.#deps;
    const text = messageOf(thrown);
    if (text !== this.#failure?.text) logger.warn({ provider: this.provider.name }, text);
    const count = (this.#failure?.count ?? 0) + 1;
    const waitMs = thrown instanceof Refusal ? thrown.waitMs : undefined;
    this.#failure = { text, count, isLasting: waitMs === 0 || count >= failureThreshold };
    this.#blockedUntil = now() + (waitMs ?? 0);
    this.#dueAt = now() + this.#backoff.next();
  }
}

function stateOf(isWanted: boolean, change: Change | undefined): ProtectionProviderView['state'] {
  if (!isWanted) return change === undefined || change.phase === 'left-alone' ? 'off' : 'switching-off';
  return change === undefined || change.phase === 'requested' ? 'switching-on' : change.phase;
}
