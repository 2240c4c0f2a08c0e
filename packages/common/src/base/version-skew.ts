import { compareVersions } from './compare-versions.js';
import { version } from './version.js';

/** The side of a link that runs the older release. */
export type OutdatedSide = 'agent' | 'controller';

/**
 * Which side must be upgraded before the agent can get a manifest; undefined: neither. A release is a major and a
 * minor version. Patches and pre-releases change neither messages nor manifests.
 */
export function upgradeNeeded(agent: string, controller: string = version): OutdatedSide | undefined {
  if (agent === controller) return undefined;
  const order = compareVersions(releaseOf(agent), releaseOf(controller));
  if (order === 0) return undefined;
  return order < 0 ? 'agent' : 'controller';
}

function releaseOf(full: string): string {
  return full.split('.', 2).join('.');
}

/** Upgrades an agent that `shoal upgrade` can't. It runs on the host, beside the new packages. */
export const aptUpgradeCommand = 'apt install ./shoal_*.deb ./shoal-agent_*.deb';

/** The only release whose controller can be upgraded to this version. */
export const previousRelease: string = '0.4.0';
