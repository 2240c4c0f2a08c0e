import {
  createNotice,
  listed,
  type NodeView,
  type Notice,
  type NoticeCode,
  seeAction,
  type UpgradeView,
  upgradeSummary,
} from '@shoal/common';

/** How long a failed upgrade is shown, ms. */
const shownMs = 24 * 3_600_000;

/** An upgrade that is in progress or has failed, and agents that run another version than the controller. */
export function upgradeNotices(
  upgrade: UpgradeView | undefined,
  nodes: readonly Pick<NodeView, 'name' | 'agentVersion'>[],
  version: string,
  now: number,
): Notice[] {
  const actions = [seeAction('shoal upgrade show', '/maintenance')];
  const notice = (code: NoticeCode, severity: Notice['severity'], text: string): Notice =>
    createNotice({ code, severity, subject: { kind: 'controller', name: '' }, text, actions });
  // The agents' part has the notices of its maintenance run.
  if (upgrade?.endedAt === null) {
    return upgrade.run === null ? [notice('upgrade-in-progress', 'info', upgradeSummary(upgrade))] : [];
  }
  if (upgrade?.status === 'failed' && upgrade.run === null && now - upgrade.endedAt < shownMs) {
    return [notice('upgrade-failed', 'warning', upgradeSummary(upgrade))];
  }
  const others = nodes.filter(({ agentVersion }) => agentVersion !== '' && agentVersion !== version);
  if (others.length === 0) return [];
  const names = listed(
    others.map(({ name, agentVersion }) => `${name} (${agentVersion})`),
    3,
  );
  return [
    notice(
      'versions-differ',
      'info',
      `The controller runs version ${version}, but these agents don't: ${names}`,
    ),
  ];
}
