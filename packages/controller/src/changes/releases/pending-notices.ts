import {
  type BlueprintSet,
  createNotice,
  groupBy,
  listed,
  type Notice,
  type NoticeAction,
  specWords,
} from '@shoal/common';
import { updateAction } from '../../records/blueprints/known-faults.js';
import { changedSecrets } from '../../records/manifests/changed-secrets.js';
import type { RevisionContent, SecretVersions } from '../../records/manifests/manifests.js';
import { pendingUpdates } from '../pending-updates.js';

const applyAgain: NoticeAction = {
  code: 'apply-pending',
  text: 'Apply the spec again',
  command: specWords.apply.command,
  link: '/apply',
};

/** Notices for the new values of secrets, and for the newer blueprints, that the shown services don't have yet. */
export function pendingNotices(
  content: RevisionContent,
  newest: { readonly secrets: SecretVersions; readonly blueprints: BlueprintSet },
  isShown: (service: string) => boolean,
): Notice[] {
  const notice = (pending: readonly { service: string; what: string }[], action: NoticeAction): Notice[] => {
    const shown = pending.filter(({ service }) => isShown(service));
    const texts = [...groupBy(shown, ({ what }) => what)].map(([what, users]) => {
      const names = users.map(({ service }) => service);
      return `${what} for ${listed(names, 3)}`;
    });
    if (texts.length === 0) return [];
    const text = `Not rolled out yet: ${listed(texts, 5, '; ')}`;
    const subject = { kind: 'controller', name: '' } as const;
    return [createNotice({ code: 'changes-pending', severity: 'info', subject, text, actions: [action] })];
  };
  const secrets = changedSecrets(content.spec, content.secrets, newest.secrets).flatMap(
    ({ name, services }) => services.map((service) => ({ service, what: `the new value of secret ${name}` })),
  );
  // Those with faults have a notice of their own.
  const blueprints = pendingUpdates(content, newest.blueprints)
    .filter(({ isPinned, fixes }) => !isPinned && fixes.length === 0)
    .map(({ service, blueprint, to }) => ({ service, what: `blueprint ${blueprint}@${to}` }));
  return [...notice(secrets, applyAgain), ...notice(blueprints, updateAction())];
}
