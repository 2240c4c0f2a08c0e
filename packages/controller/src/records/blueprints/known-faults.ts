import {
  createNotice,
  fixedRisks,
  knownFaults,
  type Notice,
  type NoticeAction,
  type VersionedService,
  withoutChosenVersion,
} from '@shoal/common';
import type { RevisionContent } from '../manifests/manifests.js';

type Content = Pick<RevisionContent, 'spec' | 'blueprints'>;

/** Updates the blueprint of that service. Default: of all. */
export function updateAction(service?: string): NoticeAction {
  const command = ['shoal blueprint update', service ?? []].flat().join(' ');
  return {
    code: 'blueprint-update',
    text: service ? 'Update it' : 'Update them',
    command,
    link: '/services',
  };
}

/** The services of a revision, with the versions of their blueprints. */
export function versionedServices({ spec, blueprints }: Content): VersionedService[] {
  return Object.entries(spec.services).flatMap(([service, definition]) => {
    const used = blueprints.get(definition.blueprint);
    return used ? { service, definition, blueprint: used.name, version: used.version } : [];
  });
}

/** Whether the spec's author named the version, and not the controller. */
export function hasPinnedVersion({ definition, blueprint }: VersionedService): boolean {
  return withoutChosenVersion(definition).blueprint !== blueprint;
}

/** A notice for each service whose version of a built-in blueprint has known faults. */
export function faultNotices(content: Content): Notice[] {
  return versionedServices(content).flatMap((one) => {
    const { service, blueprint, version } = one;
    const faults = knownFaults(one);
    if (faults.length === 0) return [];
    const isPinned = hasPinnedVersion(one);
    const risks = fixedRisks(faults);
    const sentences = [
      `${service} uses ${blueprint}@${version}, in which ${faults.map(({ text }) => text).join(', and ')}`,
      ...(risks === '' ? [] : [`An update fixes ${risks}`]),
      ...(isPinned ? [`Remove @${version} from the spec to get the corrected version`] : []),
    ];
    return createNotice({
      code: 'blueprint-faulty',
      subject: { kind: 'service', name: service },
      text: sentences.join('. '),
      actions: isPinned ? [] : [updateAction(service)],
    });
  });
}
