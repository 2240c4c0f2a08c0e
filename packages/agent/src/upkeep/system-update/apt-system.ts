import { join } from 'node:path';
import { readIfExists, writeFileAtomic } from '@shoal/common';
import { apt, aptEnvironment } from '../../converge/steps/apt.js';
import { waitForApt } from '../../converge/steps/apt-lock.js';
import { systemClock as clock } from '../../host/clock.js';
import { type CommandResult, failureOf, type RunCommand, runCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import { keepInstalled, readSimulation, withSecurityFix } from './apt-output.js';
import type { Caller, HostSystem, PendingUpdates } from './host-system.js';
import { longestWaitMs, outlivingAgent, ownPackages, SystemdHost } from './systemd-host.js';

/** A host with apt and systemd. */
export class AptSystem extends SystemdHost implements HostSystem {
  readonly #preferences: string;
  readonly #pinned: () => Promise<readonly string[]>;

  /** `pinned`: the packages whose versions the spec sets. */
  constructor(dataDir: string, pinned: () => Promise<readonly string[]>) {
    super();
    this.#preferences = join(dataDir, 'apt-preferences');
    this.#pinned = pinned;
  }

  async refresh(caller: Caller): Promise<void> {
    await untilAptIsFree(caller);
    caller.progress('updating the package lists');
    // By default, an unreachable server is only a warning, and the host would seem to be up to date.
    await ask(['apt-get', 'update', '--quiet', '--option=APT::Update::Error-Mode=any'], caller);
  }

  async pending(caller: Caller): Promise<PendingUpdates> {
    await untilAptIsFree(caller);
    const pinned = await this.#pinned();
    const upgrade = ['apt-get', 'upgrade', '--simulate', '--with-new-pkgs', await this.#keeping(pinned)];
    const { upgraded, unfinished } = readSimulation(await ask(upgrade, caller));
    const names = [...upgraded, ...pinned];
    const fixed = withSecurityFix(
      names.length === 0 ? [] : await ask(['apt-cache', 'policy', ...names], caller),
    );
    return {
      security: upgraded.filter((name) => fixed.has(name)),
      other: upgraded.filter((name) => !fixed.has(name)),
      pinned: pinned.filter((name) => fixed.has(name)),
      unfinished,
    };
  }

  async download(names: readonly string[], { signal, output }: Caller): Promise<void> {
    await this.#install(['--download-only', ...names], (command, options) =>
      runCommand(command, { ...options, signal, onLine: output }),
    );
  }

  async install(names: readonly string[], { output }: Caller): Promise<void> {
    await this.#install(names, (command, options) =>
      runCommand([...outlivingAgent, ...command], { ...options, onLine: output }),
    );
  }

  async #install(words: readonly string[], run: RunCommand): Promise<void> {
    const keeping = await this.#keeping(await this.#pinned());
    check('apt-get install', await apt(['install', '--only-upgrade', '--no-remove', keeping, ...words], run));
  }

  /** An option that keeps Shoal and these packages as they are. Unlike a hold, it affects no other apt. */
  async #keeping(pinned: readonly string[]): Promise<string> {
    const replaced = (await readIfExists('/etc/apt/preferences')) ?? '';
    await writeFileAtomic(this.#preferences, keepInstalled([...ownPackages, ...pinned]) + replaced);
    return `--option=Dir::Etc::Preferences=${this.#preferences}`;
  }
}

async function untilAptIsFree({ signal, progress }: Caller): Promise<void> {
  await waitForApt({ clock, signal, output: progress }, longestWaitMs);
  signal.throwIfAborted();
}

/** Returns all of a command's output. */
async function ask(command: readonly string[], { signal }: Caller): Promise<string[]> {
  const lines: string[] = [];
  const onLine = (line: string) => lines.push(line);
  const options = { timeoutMs: longestWaitMs, environment: aptEnvironment, signal, onLine };
  check(command.slice(0, 2).join(' '), await runCommand(command, options));
  return lines;
}

function check(program: string, result: CommandResult): void {
  const failure = failureOf(program, result, longestWaitMs);
  if (failure === undefined) return;
  const [, reason] = /^(?:E: |dpkg: (?=error))(.*?):?$/m.exec(result.lines.join('\n')) ?? [];
  throw new StepError(reason === undefined ? failure : `${program} failed: ${reason}`, result.lines);
}
