import { listed, type RevisionSummary, type ServiceSpec, type Spec } from '@shoal/common';
import { changedSecrets } from '../records/manifests/changed-secrets.js';
import type { RevisionRecord } from '../records/manifests/revisions.js';
import { changedKeys } from './edits/merge-edit.js';

/** A revision with its spec as it was written. */
export interface RevisionWithSpec
  extends Pick<RevisionRecord, 'blueprints' | 'secrets' | 'placement' | 'images'> {
  readonly spec: Spec;
}

/** How many names, and how many changed services, a summary lists. */
const named = 3;

/** What changed, in a few words. It names no values, because they can be long or secret. */
export function summarizeRevision(
  before: RevisionWithSpec | undefined,
  after: RevisionWithSpec,
): RevisionSummary {
  const { services: old = {}, ...oldRest } = before?.spec ?? ({} as Partial<Spec>);
  const { services: now, ...rest } = after.spec;
  const added = Object.keys(now).filter((name) => !Object.hasOwn(old, name));
  const removed = Object.keys(old).filter((name) => !Object.hasOwn(now, name));
  const changed = before === undefined ? [] : changedServices(before, after);
  const sections = before === undefined ? [] : changedKeys(oldRest, rest);
  const changes = [...changed.map(({ name, what }) => `${listed(what, named)} of ${name}`), ...sections];
  const sentences = [
    added.length > 0 && `Added ${listed(added, named)}`,
    removed.length > 0 && `Removed ${listed(removed, named)}`,
    changes.length > 0 && `Changed ${listed(changes, named, '; ')}`,
  ].filter((sentence) => sentence !== false);
  return {
    text: sentences.join('. ') || 'No service changed',
    services: [...added, ...removed, ...changed.map(({ name }) => name)],
  };
}

function editedKeys(
  { params: oldParams = {}, ...old }: ServiceSpec,
  { params = {}, ...now }: ServiceSpec,
): string[] {
  return [...changedKeys(oldParams, params), ...changedKeys(old, now)];
}

function changedServices(
  before: RevisionWithSpec,
  after: RevisionWithSpec,
): { name: string; what: string[] }[] {
  const secrets = changedSecrets(after.spec, before.secrets, after.secrets);
  return Object.entries(after.spec.services).flatMap(([name, service]) => {
    const was = Object.hasOwn(before.spec.services, name) ? before.spec.services[name] : undefined;
    if (was === undefined) return [];
    const decisions = ({ blueprints, images, placement }: RevisionWithSpec) => ({
      blueprint: blueprints[service.blueprint],
      image: images?.[name],
      nodes: placement?.[name],
    });
    const what = new Set([
      ...(was === service ? [] : editedKeys(was, service)),
      ...changedKeys(decisions(before), decisions(after)),
      ...secrets.filter(({ services }) => services.includes(name)).map((one) => `secret ${one.name}`),
    ]);
    return what.size === 0 ? [] : [{ name, what: [...what] }];
  });
}
