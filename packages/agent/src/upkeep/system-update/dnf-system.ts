import { dnf, rpmVersion, simulate, waitForDnf } from '../../converge/steps/dnf.js';
import { systemClock as clock } from '../../host/clock.js';
import { type RunCommand, runCommand } from '../../host/command.js';
import type { Caller, HostSystem, PendingUpdates } from './host-system.js';
import { longestWaitMs, outlivingAgent, ownPackages, SystemdHost } from './systemd-host.js';

/** A host with dnf and systemd. */
export class DnfSystem extends SystemdHost implements HostSystem {
  readonly #pinned: () => Promise<readonly string[]>;

  /** `pinned`: the packages whose versions the spec sets. */
  constructor(pinned: () => Promise<readonly string[]>) {
    super();
    this.#pinned = pinned;
  }

  async refresh(caller: Caller): Promise<void> {
    const ask = await whenFree(caller);
    caller.progress('updating the package lists');
    // If an unreachable server were skipped, the host would seem to be up to date.
    await dnf(['--refresh', '--setopt=*.skip_if_unavailable=0', 'makecache'], 'dnf makecache failed', ask);
  }

  async pending(caller: Caller): Promise<PendingUpdates> {
    const ask = await whenFree(caller);
    const pinned = await this.#pinned();
    const all = await upgraded(upgrade(pinned), ask);
    const fixed = all.length + pinned.length === 0 ? [] : await upgraded([...upgrade([]), '--security'], ask);
    return {
      security: all.filter((name) => fixed.includes(name)),
      other: all.filter((name) => !fixed.includes(name)),
      pinned: pinned.filter((name) => fixed.includes(name)),
      // rpm keeps no record of an interrupted installation.
      unfinished: [],
    };
  }

  async download(names: readonly string[], { signal, output }: Caller): Promise<void> {
    await this.#upgrade(['--downloadonly', ...names], (command, options) =>
      runCommand(command, { ...options, signal, onLine: output }),
    );
  }

  async install(names: readonly string[], { output }: Caller): Promise<void> {
    await this.#upgrade(names, (command, options) =>
      runCommand([...outlivingAgent, ...command], { ...options, onLine: output }),
    );
  }

  async #upgrade(words: readonly string[], run: RunCommand): Promise<void> {
    await dnf([...upgrade(await this.#pinned()), ...words], 'dnf upgrade failed', run);
  }
}

/** Leaves out Shoal, these packages, and the updates that need them to change. */
function upgrade(pinned: readonly string[]): string[] {
  return ['--setopt=best=0', `--exclude=${[...ownPackages, ...pinned].join(',')}`, 'upgrade'];
}

/** The installed packages that would get a newer version. Kernels are added, not changed. */
async function upgraded(words: readonly string[], ask: RunCommand): Promise<string[]> {
  // One broken repository must not hide the updates of the others.
  const lenient = ['--setopt=*.skip_if_unavailable=1', ...words];
  const { added, changed } = await simulate(lenient, 'dnf upgrade failed', ask);
  const names = [...changed];
  for (const name of added) if ((await rpmVersion(name, ask)) !== null) names.push(name);
  return names;
}

/** Waits for other users of dnf, and returns a way to run commands that end with the caller. */
async function whenFree({ signal, progress }: Caller): Promise<RunCommand> {
  await waitForDnf({ clock, signal, output: progress }, longestWaitMs);
  signal.throwIfAborted();
  return (command, options) => runCommand(command, { ...options, signal });
}
