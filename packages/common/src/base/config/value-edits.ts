import { isDeepStrictEqual } from 'node:util';
import { ShoalError } from '../errors/shoal-error.js';
import { isMapping } from './is-mapping.js';
import type { DocumentPath } from './yaml-document.js';

/** A change at one place of a document. */
export interface ValueEdit {
  /** `set` creates missing mappings on its way. `append` adds to a list what it lacks. `remove` accepts a missing key. */
  readonly op: 'set' | 'append' | 'remove';
  readonly path: DocumentPath;
  readonly value?: unknown;
}

/**
 * A copy of `root` after the edits, in their order. Parts that aliases share change only at the given path.
 * @throws ShoalError `invalid_input` if an edit has no value, or its path doesn't fit the document
 */
export function withEdits(root: unknown, edits: readonly ValueEdit[]): unknown {
  return edits.reduce((value, edit) => edited(value, edit, 0), root);
}

/** Undefined: there is no such value, or it was removed. */
function edited(present: unknown, edit: ValueEdit, depth: number): unknown {
  const { op, path, value } = edit;
  const refuse = (why: string) =>
    new ShoalError('spec-edit-invalid', `Can't change ${path.join('.')}: ${why}`);
  const here = path.slice(0, depth).join('.');
  if (op !== 'remove' && value === undefined) throw refuse(`"${op}" needs a value`);
  if (depth === path.length) {
    if (op !== 'append') return op === 'set' ? value : undefined;
    const list = present ?? [];
    if (!Array.isArray(list)) throw refuse("it isn't a list");
    return list.some((item) => isDeepStrictEqual(item, value)) ? list : [...list, value];
  }
  const key = String(path[depth]);
  if (Array.isArray(present)) {
    if (!/^\d+$/.test(key) || Number(key) > present.length)
      throw refuse(`${here} is a list, so expected an index from 0 to ${present.length}, found "${key}"`);
    const item = edited(present[Number(key)], edit, depth + 1);
    return item === undefined ? present.toSpliced(Number(key), 1) : present.toSpliced(Number(key), 1, item);
  }
  if (op === 'remove' && !isMapping(present)) return present;
  const mapping = present ?? (key === '0' ? [] : {});
  if (Array.isArray(mapping)) return edited(mapping, edit, depth);
  if (!isMapping(mapping)) throw refuse(`${here} is neither a mapping nor a list`);
  const member = edited(Object.hasOwn(mapping, key) ? mapping[key] : undefined, edit, depth + 1);
  const { [key]: _, ...others } = mapping;
  return member === undefined ? others : { ...mapping, [key]: member };
}
