/** Whether a change was stopped before a migration or an old secret, so that its author can be asked. */
export function isWayBackRefusal({ reason }: { readonly reason?: string | undefined }): boolean {
  return reason === 'release-migrated' || reason === 'secret-replaced';
}
