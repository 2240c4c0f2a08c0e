import type { DocumentPath, YamlDocument } from '../../base/config/yaml-document.js';
import type { Problem, SourcePosition } from '../../base/errors/shoal-error.js';

/** A value of a spec that knows where it, and each of its members, is written. */
export interface SourcedValue {
  readonly content: string | number | boolean | null | SourcedValue[] | Map<string, SourcedValue>;
  readonly document: YamlDocument;
  /** Its path in that document. */
  readonly path: DocumentPath;
}

/** The members of a mapping; none for other values. */
export function membersOf(value: SourcedValue | undefined): ReadonlyMap<string, SourcedValue> {
  return value?.content instanceof Map ? value.content : new Map();
}

/** The value without its sources. */
export function plainValue({ content }: SourcedValue): unknown {
  if (Array.isArray(content)) return content.map(plainValue);
  if (!(content instanceof Map)) return content;
  return Object.fromEntries([...content].map(([key, member]) => [key, plainValue(member)]));
}

/** Like `YamlDocument.positionOf`, across files. */
export function sourceOf(root: SourcedValue, path: DocumentPath, part?: 'key' | 'value'): SourcePosition {
  let found = root;
  for (const segment of path) {
    const { content } = found;
    const member = Array.isArray(content) ? content[Number(segment)] : membersOf(found).get(String(segment));
    if (member === undefined) return found.document.positionOf(found.path);
    found = member;
  }
  return found.document.positionOf(found.path, part);
}

/** A problem with a value, or with its key. */
export function problemAt(
  { document, path }: Pick<SourcedValue, 'document' | 'path'>,
  message: string,
  part?: 'key' | 'value',
): Problem {
  return { message, position: document.positionOf(path, part) };
}
