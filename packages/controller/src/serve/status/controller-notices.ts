import { createNotice, type Notice, type NoticeCode, seeAction } from '@shoal/common';
import type { Member } from '../../base/roster/roster.js';
import { controllerClockNotices } from './host-notices.js';

/** A warning about one controller, or with an empty name about all. */
export function controllerNotice(code: NoticeCode, name: string, text: string): Notice {
  const actions = [seeAction('shoal controller ls', '/controllers')];
  return createNotice({ code, subject: { kind: 'controller', name }, text, actions });
}

/** The shared settings in which a controller differs from another. Those that only one version knows don't count. */
function differingSettings({ settings }: Member, other: Member): string[] {
  return Object.entries(settings).flatMap(([key, digest]) =>
    (other.settings[key] ?? digest) === digest ? [] : key,
  );
}

/** Controllers that are offline, can't lead, or differ from `reference`. */
export function memberNotices(members: readonly Member[], reference: Member): Notice[] {
  const running = members.filter(({ alive }) => alive);
  const notices = members.filter(({ alive }) => !alive).map(offlineNotice);
  for (const member of running) {
    const { name, problem } = member;
    if (problem !== undefined)
      notices.push(
        controllerNotice('controller-cannot-lead', name, `Controller ${name} can't lead: ${problem}`),
      );
    const keys = differingSettings(member, reference);
    const text = `Controllers ${name} and ${reference.name} have different settings: ${keys.join(', ')}. Only the leader's apply. Make them equal in controller.yaml, and restart the changed controller`;
    if (keys.length > 0)
      notices.push({ ...controllerNotice('controller-settings-differ', name, text), actions: [] });
  }
  if (new Set(running.map(({ version }) => version)).size > 1) {
    const versions = running.map(({ name, version }) => `${name} (${version})`).join(', ');
    const text = `The controllers run different versions: ${versions}. Upgrade the older ones`;
    notices.push(controllerNotice('controller-versions-differ', '', text));
  }
  return [...notices, ...controllerClockNotices(members)];
}

function offlineNotice({ name, host }: Member): Notice {
  const where = host === name ? '' : ` on ${host}`;
  const text = `Controller ${name}${where} is offline, or can't reach etcd`;
  const command = `shoal controller rm ${name}`;
  const actions = [{ code: 'remove-controller', text: 'Start it, or remove it', command, link: null }];
  return { ...controllerNotice('controller-offline', name, text), actions };
}
