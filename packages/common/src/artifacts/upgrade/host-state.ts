import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { readIfExists } from '../../base/files/read-if-exists.js';

/** The last upgrade of this host, as deploy/debian/shoal/upgrade.sh records it. */
export interface HostUpgradeState {
  readonly id: string;
  /** `trial`: installed, but not confirmed yet; `refused`: it failed before anything changed. */
  readonly phase:
    | 'preparing'
    | 'installing'
    | 'trial'
    | 'upgraded'
    | 'rolling-back'
    | 'rolled-back'
    | 'refused';
  readonly from: string;
  readonly to: string;
  /** Why it was refused or rolled back; empty otherwise. */
  readonly message: string;
}

/** How agent and controller use the upgrade script. Requests return at once; `state` shows their results. */
export interface UpgradeHost {
  /** undefined: this host was never upgraded. */
  state(): Promise<HostUpgradeState | undefined>;
  /** Installs a version, and rolls it back unless it is confirmed within `seconds`. Safe to repeat. */
  install(id: string, version: string, seconds: number): Promise<void>;
  /** Confirms that this program works. The confirmation is lost if it stops before the trial has ended. */
  confirm(id: string): Promise<void>;
  rollBack(id: string): Promise<void>;
}

/** A new program must run for this long before it confirms its own upgrade, ms. */
export const upgradeSettleMs = 10_000;

/**
 * This host's upgrade script; undefined unless this process is the systemd service of a Debian package.
 * `send` passes arguments to the script, as root.
 */
export function upgradeHost(
  unit: 'shoal-agent' | 'shoal-controller',
  send: (words: readonly string[]) => Promise<void>,
): UpgradeHost | undefined {
  const runtime = `/run/${unit}`;
  const isService = process.env['RUNTIME_DIRECTORY']?.split(':').includes(runtime) === true;
  if (!isService || !existsSync(`${import.meta.dirname}/upgrade.sh`)) return undefined;
  return {
    state: async () =>
      parseHostUpgrade(
        (await readIfExists('/run/shoal-upgrade.state')) ??
          (await readIfExists('/var/lib/shoal/upgrade/state')) ??
          '',
      ),
    install: (id, version, seconds) => send(['install', id, version.replace('-', '~'), String(seconds)]),
    confirm: (id) => writeFile(`${runtime}/confirmed-${id}`, ''),
    rollBack: (id) => send(['roll-back', id]),
  };
}

function parseHostUpgrade(line: string): HostUpgradeState | undefined {
  const [id = '', phase, from, to, ...words] = line.trim().split(' ');
  if (from === undefined || to === undefined) return undefined;
  return {
    id,
    phase: phase as HostUpgradeState['phase'],
    from: from.replace('~', '-'),
    to: to.replace('~', '-'),
    message: words.join(' '),
  };
}

/** Whether the host waits for programs of this version to confirm that they work. */
export function isOnTrial({ phase, to }: HostUpgradeState, version: string): boolean {
  return (phase === 'installing' || phase === 'trial') && to === version;
}

/** Whether the script is still working on it. */
export function isUpgrading({ phase }: HostUpgradeState): boolean {
  return phase !== 'upgraded' && phase !== 'rolled-back' && phase !== 'refused';
}

/** Why the upgrade failed, for people; undefined if it succeeded or hasn't ended. */
export function hostUpgradeFailure({ phase, from, message }: HostUpgradeState): string | undefined {
  if (phase === 'refused') return `${message}. Nothing was installed`;
  return phase === 'rolled-back' ? `${message}. The host returned to version ${from}` : undefined;
}
