import { compareVersions, ShoalError } from '@shoal/common';
import type { Member } from '../../base/roster/roster.js';

/**
 * Controllers on etcd don't upgrade themselves: a restart would hand the upgrade to a leader on another host, and a
 * rollback can't undo a migration of the shared store.
 * @throws ShoalError `upgrade-impossible` if one of them is older than `target`
 */
export function checkControllers(members: readonly Pick<Member, 'name' | 'version'>[], target: string): void {
  const older = members.filter(({ version }) => compareVersions(version, target) < 0);
  if (older.length === 0) return;
  const names = older.map(({ name, version }) => `${name} (${version})`).join(', ');
  throw new ShoalError(
    'upgrade-impossible',
    `On etcd, "shoal upgrade" only upgrades agents. These controllers need version ${target} first: ${names}`,
    {
      hint: 'Install the packages with apt on one controller after another, the leader last ("shoal controller ls"). Then run "shoal upgrade FILE..." on the leader.',
    },
  );
}
