import {
  createNotice,
  listed,
  type NodeView,
  type Notice,
  type NoticeCode,
  seeAction,
  type UpgradeView,
  upgradeAction,
  upgradeNeeded,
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
  const hasFailed = upgrade?.status === 'failed' && upgrade.run === null && now - upgrade.endedAt < shownMs;
  return [
    ...(hasFailed ? [notice('upgrade-failed', 'warning', upgradeSummary(upgrade))] : []),
    ...versionNotices(nodes, version),
  ];
}

function versionNotices(
  nodes: readonly Pick<NodeView, 'name' | 'agentVersion'>[],
  version: string,
): Notice[] {
  const others = nodes.filter(({ agentVersion }) => agentVersion !== '' && agentVersion !== version);
  if (others.length === 0) return [];
  const [older, newer, patched] = (['agent', 'controller', undefined] as const).map((side) =>
    listed(
      others
        .filter(({ agentVersion }) => upgradeNeeded(agentVersion, version) === side)
        .map(({ name, agentVersion }) => `${name} (${agentVersion})`),
      3,
    ),
  );
  const sentences = [
    `The controller runs version ${version}`,
    older && `These nodes keep serving, but get no changes until their agents are upgraded: ${older}`,
    newer && `These nodes keep serving, but get no changes until the controller is upgraded: ${newer}`,
    patched && `These agents run another patch version: ${patched}`,
  ];
  return [
    createNotice({
      code: 'versions-differ' satisfies NoticeCode,
      severity: older || newer ? 'warning' : 'info',
      subject: { kind: 'controller', name: '' },
      text: sentences.filter(Boolean).join('. '),
      actions: [upgradeAction],
    }),
  ];
}
