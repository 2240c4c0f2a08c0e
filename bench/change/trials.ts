import { setTimeout as delay } from 'node:timers/promises';
import type { Load } from './load.js';
import type { Tool } from './tool.js';
import type { Watch } from './watch.js';

/** The machine comes to rest: what a round leaves behind is none of the next one's. */
const pauseMs = 1500;

/** What a tool took, in seconds from the command's start, a round each. */
export interface Times {
  readonly name: string;
  /** The hosts answered steady requests meanwhile. */
  readonly isBusy: boolean;
  /** Until the last host served the change. */
  readonly serving: readonly number[];
  /** Until the command ended. */
  readonly ended: readonly number[];
}

interface TrialDeps {
  readonly rounds: number;
  readonly watch: Watch;
  readonly startLoad: () => Load;
  readonly progress: (text: string) => void;
}

/** Measures tools on idle and on busy hosts, and keeps the results. */
export class Trials {
  readonly times: Times[] = [];
  /** Requests a second of a host, for each busy period. */
  readonly rates: number[] = [];
  readonly #deps: TrialDeps;
  #isBusy = false;

  constructor(deps: TrialDeps) {
    this.#deps = deps;
  }

  /** Runs `use` between the tool's beginning and its end. */
  async using(tool: Tool, use: (tool: Tool) => Promise<void>): Promise<void> {
    await tool.begin();
    await use(tool);
    await tool.end();
  }

  /** Runs `use` while the hosts are busy. */
  async busy(use: () => Promise<void>): Promise<void> {
    const load = this.#deps.startLoad();
    this.#isBusy = true;
    try {
      await use();
    } finally {
      this.#isBusy = false;
      this.rates.push(await load.stop());
    }
  }

  async measure(tool: Tool): Promise<void> {
    const { rounds, watch, progress } = this.#deps;
    const label = this.#isBusy ? `${tool.name}, busy` : tool.name;
    const serving: number[] = [];
    const ended: number[] = [];
    for (let round = 1; round <= tool.rounds(rounds); round++) {
      const change = `${label.replace(/\W+/g, '-')}-${round}`;
      await tool.edit(change);
      await delay(pauseMs);
      const begun = Date.now();
      const served = watch.served(change);
      served.catch(() => undefined);
      await tool.apply(change);
      ended.push((Date.now() - begun) / 1000);
      serving.push(((await served) - begun) / 1000);
      progress(
        `${label}, ${round}: all serve after ${serving.at(-1)?.toFixed(2)} s, ended after ${ended.at(-1)?.toFixed(2)} s`,
      );
    }
    this.times.push({ name: tool.name, isBusy: this.#isBusy, serving, ended });
  }
}
