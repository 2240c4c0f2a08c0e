import { withoutHash } from '@shoal/common';
import type { Asset, Reply } from './send.js';

/** Why a visitor can't use an answer that has a good status. */
export interface Defect {
  /** Continues a sentence about the request. */
  readonly text: string;
  /** The script or stylesheet that it is about. */
  readonly asset?: string;
  /** Nobody can intend it. */
  readonly isError?: true;
}

/** What is wrong with the new version's body, and wasn't with the old one's. */
export function defectsOf(before: Reply, after: Reply): Defect[] {
  const [had, has] = [before.body, after.body];
  if (has === undefined) return [];
  if (has.end === 'truncated')
    return had?.end === 'truncated' ? [] : [{ text: 'broke off before the end of its body', isError: true }];
  if (had !== undefined && had.end !== 'truncated') {
    if (has.end === 'stalled' && had.end === 'complete')
      return [{ text: "began its answer, but didn't end it" }];
    if (has.end === 'complete' && has.isEmpty && !had.isEmpty)
      return [{ text: 'was answered with an empty body, but had content before' }];
    const hadType = had.type !== '' && !(had.isEmpty && had.end === 'complete');
    if (hadType && has.type !== '' && familyOf(has.type) !== familyOf(had.type))
      return [{ text: `was answered with ${has.type}, ${had.type} before` }];
  }
  return (after.assets ?? []).flatMap((asset) => {
    const fault = newFault(asset, before.assets ?? []);
    return fault ? { text: `needs the ${asset.kind} ${asset.path}, which ${fault}`, asset: asset.path } : [];
  });
}

/** The same for types that clients treat alike. */
function familyOf(type: string): string {
  return /^image|font|html|json|xml|script|yaml/.exec(type)?.[0] ?? type;
}

function newFault({ path, fault, isEmpty }: Asset, old: readonly Asset[]): string | undefined {
  const versions = old.filter((one) => withoutHash(one.path) === withoutHash(path));
  if (versions.some((one) => one.fault !== undefined)) return undefined;
  if (fault === undefined)
    return isEmpty && versions.length > 0 && !versions.some((one) => one.isEmpty)
      ? 'is empty now'
      : undefined;
  // A CDN in front may serve a folder that the service never had.
  const beside = old.filter((one) => topFolder(one.path) === topFolder(path));
  return beside.length > 0 && beside.every((one) => one.fault !== undefined) ? undefined : fault;
}

function topFolder(path: string): string {
  return /^\/[^/]*\//.exec(path)?.[0] ?? '/';
}
