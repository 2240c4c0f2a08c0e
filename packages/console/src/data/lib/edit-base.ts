import type { EditedSpec } from '@shoal/common';

/** What a form's change builds on. */
export type EditBase = { readonly editOf: number } | { readonly basedOn: number };

/** With `editOf`, a change keeps to the services that it edits, and others can change meanwhile. The first revision has none. */
export function editBase({ editOf, basedOn }: Pick<EditedSpec, 'editOf' | 'basedOn'>): EditBase {
  return editOf === undefined ? { basedOn } : { editOf };
}

/** The same for a plan, which takes no `basedOn`. */
export function planBase({ editOf }: Pick<EditedSpec, 'editOf'>): { readonly editOf?: number } {
  return editOf === undefined ? {} : { editOf };
}
