import {
  compareVersions,
  createNotice,
  type Notice,
  type NoticeAction,
  releasedFaults,
  specWords,
} from '@shoal/common';
import type { RevisionContent } from '../manifests/manifests.js';

const reapply: NoticeAction = {
  code: 'spec-reapply',
  text: 'Apply the spec again to get the corrected version',
  command: specWords.apply.command,
  link: '/apply',
};

/** A notice for each service whose version of a built-in blueprint has known faults. */
export function faultNotices({ spec, blueprints }: Pick<RevisionContent, 'spec' | 'blueprints'>): Notice[] {
  return Object.entries(spec.services).flatMap(([service, definition]) => {
    const { blueprint: written } = definition;
    const { name, version = '' } = blueprints.get(written) ?? {};
    const texts = releasedFaults
      .filter(([of]) => of === name)
      .filter(
        ([, since, fixedIn]) => compareVersions(since, version) <= 0 && compareVersions(version, fixedIn) < 0,
      )
      .filter(([, , , , key]) => key === undefined || JSON.stringify(definition).includes(`"${key}":`))
      .map(([, , , text]) => text);
    if (texts.length === 0) return [];
    const isPinned = written !== name;
    const remedy = isPinned ? `. Remove @${version} from the spec to get the corrected version` : '';
    return createNotice({
      code: 'blueprint-faulty',
      subject: { kind: 'service', name: service },
      text: `${service} uses ${name}@${version}, in which ${texts.join(', and ')}${remedy}`,
      actions: isPinned ? [] : [reapply],
    });
  });
}
