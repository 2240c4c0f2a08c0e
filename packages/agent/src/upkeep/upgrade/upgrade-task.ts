import { setTimeout as delay } from 'node:timers/promises';
import {
  checkSignatures,
  followKeys,
  type HostUpgradeState,
  hostUpgradeFailure,
  isUpgrading,
  orderOf,
  packagesFor,
  readPackageKeys,
  ShoalError,
  type UpgradeHost,
  writePackageKeys,
} from '@shoal/common';
import type { TaskContext, TaskHandler } from '../maintenance/task-handler.js';
import { downloadPackages, type FetchPart } from './download.js';

/** What the task needs from the agent. */
export interface UpgradeTaskOptions {
  readonly host: UpgradeHost;
  /** Of this process. */
  readonly version: string;
  /** For the downloaded packages. */
  readonly directory: string;
  readonly fetchPart: FetchPart;
  /** See `packageKeysFile`. */
  readonly keysFile: string;
}

const pollMs = 250;

/**
 * Upgrades this agent, or rolls it back. The old agent starts the task, and whichever agent runs afterwards
 * ends it. The host rolls back by itself unless the new agent passes its gate.
 */
export class UpgradeTask implements TaskHandler {
  readonly #options: UpgradeTaskOptions;

  constructor(options: UpgradeTaskOptions) {
    this.#options = options;
  }

  async prepare(task: TaskContext): Promise<{ readonly unchanged: string } | undefined> {
    const { host, version, directory, fetchPart, keysFile } = this.#options;
    const order = orderOf(task.params);
    if (order.version === version) return { unchanged: `already runs version ${version}` };
    if (order.action === 'roll-back') return undefined;
    const state = await host.state();
    if (state !== undefined && isUpgrading(state)) {
      throw new ShoalError(
        'upgrade-in-progress',
        `an earlier upgrade to version ${state.to} hasn't ended on this host`,
        {
          hint: 'See its log: journalctl -t shoal-upgrade',
        },
      );
    }
    const { found } = packagesFor('shoal-agent', process.arch, order);
    const { keys: offered = [] } = order;
    const own = await readPackageKeys(keysFile);
    const next = followKeys(own, offered, checkSignatures(found, own.length > 0 ? own : offered));
    if (next.join() !== own.join()) await writePackageKeys(keysFile, next);
    await downloadPackages(found, directory, fetchPart, task);
    return undefined;
  }

  async work(task: TaskContext): Promise<string> {
    const { host } = this.#options;
    const { id, action, version, seconds } = orderOf(task.params);
    const isTarget = version === this.#options.version;
    if (action === 'roll-back') {
      task.progress(`returning to version ${version}`);
      if (!isTarget) await host.rollBack(id);
      await this.#until(task, ({ phase }) => isTarget && phase === 'rolled-back');
      return `returned to version ${version}`;
    }
    task.progress(`installing version ${version}`);
    if ((await host.state())?.id !== id) await host.install(id, version, seconds);
    await this.#until(task, ({ phase }) => isTarget && (phase === 'trial' || phase === 'upgraded'));
    return `runs version ${version}`;
  }

  async passed(task: TaskContext): Promise<void> {
    const { host, version } = this.#options;
    const order = orderOf(task.params);
    if (order.action === 'roll-back') return;
    if (order.version === version) await host.confirm(order.id);
    await this.#until(task, ({ phase }) => phase === 'upgraded');
  }

  /** Waits for a state of this upgrade. Throws if the upgrade fails instead. */
  async #until(
    { params, signal }: TaskContext,
    isReached: (state: HostUpgradeState) => boolean,
  ): Promise<void> {
    const { id } = orderOf(params);
    for (;;) {
      const state = await this.#options.host.state();
      if (state?.id === id) {
        if (isReached(state)) return;
        const failure = hostUpgradeFailure(state);
        if (failure !== undefined) throw new ShoalError('upgrade-failed', failure);
      }
      await delay(pollMs, undefined, { signal });
    }
  }
}
