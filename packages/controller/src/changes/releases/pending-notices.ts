import {
  type BlueprintSet,
  compareVersions,
  createNotice,
  groupBy,
  listed,
  type Notice,
  specWords,
} from '@shoal/common';
import { faultNotices } from '../../records/blueprints/known-faults.js';
import { changedSecrets } from '../../records/manifests/changed-secrets.js';
import type { RevisionContent, SecretVersions } from '../../records/manifests/manifests.js';

/** One notice for the new values of secrets and newer blueprints that the shown services don't have yet. */
export function pendingNotices(
  content: RevisionContent,
  newest: { readonly secrets: SecretVersions; readonly blueprints: BlueprintSet },
  isShown: (service: string) => boolean,
): Notice[] {
  const secrets = changedSecrets(content.spec, content.secrets, newest.secrets).flatMap(
    ({ name, services }) => services.map((service) => ({ service, what: `the new value of secret ${name}` })),
  );
  // These have a notice of their own.
  const faulty = new Set(faultNotices(content).map(({ subject }) => subject.name));
  const blueprints = Object.entries(content.spec.services).flatMap(([service, { blueprint }]) => {
    const [used, next] = [content.blueprints.get(blueprint), newest.blueprints.get(blueprint)];
    const isNewer = used && next && compareVersions(used.version, next.version) < 0 && !faulty.has(service);
    return isNewer ? { service, what: `blueprint ${next.name}@${next.version}` } : [];
  });
  const shown = [...secrets, ...blueprints].filter(({ service }) => isShown(service));
  const texts = [...groupBy(shown, ({ what }) => what)].map(([what, users]) => {
    const names = users.map(({ service }) => service);
    return `${what} for ${listed(names, 3)}`;
  });
  if (texts.length === 0) return [];
  const { command } = specWords.apply;
  return [
    createNotice({
      code: 'changes-pending',
      severity: 'info',
      subject: { kind: 'controller', name: '' },
      text: `Not rolled out yet: ${listed(texts, 5, '; ')}`,
      actions: [{ code: 'apply-pending', text: 'Apply the spec again', command, link: '/apply' }],
    }),
  ];
}
