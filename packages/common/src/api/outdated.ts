/** This module works in browsers (`@shoal/common/outdated`). */

/** Programs rely on reasons, so those of specs and settings keep their own names. */
const reasons: ReadonlySet<string | undefined> = new Set([
  'changed-meanwhile',
  'setting-changed',
  'spec-outdated',
  'adoption-outdated',
]);

/** Whether a request was refused because the state that it was based on has changed. */
export function isOutdated({ reason }: { readonly reason?: string | undefined }): boolean {
  return reasons.has(reason);
}
