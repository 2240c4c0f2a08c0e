import { formatPath } from '../../base/config/describe-mistake.js';
import { didYouMean } from '../../base/config/nearest.js';
import { hasEnoughProblems, problemsError } from '../../base/errors/problems.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import { membersOf, problemAt, type SourcedValue } from './sourced-value.js';

/**
 * Joins the files of a spec. Each service, and each other top-level key, belongs to one file.
 * @throws ShoalError `invalid_input` with both places of what is in two files
 */
export function joinParts(main: SourcedValue, others: readonly SourcedValue[]): SourcedValue {
  const [top, services] = [new Map<string, SourcedValue>(), new Map<string, SourcedValue>()];
  const problems: Problem[] = [];
  const add = (to: Map<string, SourcedValue>, key: string, value: SourcedValue) => {
    const first = to.get(key);
    if (first === undefined) to.set(key, value);
    else if (!hasEnoughProblems(problems)) {
      const { file, line } = first.document.positionOf(first.path, 'key');
      const name = formatPath(to === top ? [key] : ['services', key]);
      problems.push(problemAt(value, `${name} is already defined in ${file}:${line}`, 'key'));
    }
  };
  for (const [key, value] of [main, ...others].flatMap((part) => [...membersOf(part)])) {
    if (key !== 'services') add(top, key, value);
    else if (value.content instanceof Map || value.content === null) {
      for (const [name, service] of membersOf(value)) add(services, name, service);
      if (!top.has(key)) top.set(key, { ...value, content: services });
    } else problems.push(problemAt(value, 'services: expected a mapping of services by name'));
  }
  if (problems.length > 0) throw problemsError(problems, 'spec-folder-invalid');
  return { ...main, content: top };
}

/**
 * Applies an overlay like a JSON Merge Patch (RFC 7386): mappings merge key by key, `null` removes a key, and all
 * other values replace. What the base lacks is added as it is.
 *
 * @throws ShoalError `invalid_input` for a key without a value, and for `null` with nothing to remove
 */
export function withOverlay(base: SourcedValue, overlay: SourcedValue): SourcedValue {
  const problems: Problem[] = [];
  const lines = overlay.document.text.split('\n');
  const isLeftEmpty = ({ document, path }: SourcedValue) => {
    const { line, column } = document.positionOf(path);
    return document === overlay.document && !/^(null\b|~)/i.test(lines[line - 1]?.slice(column - 1) ?? '');
  };
  const merge = (under: SourcedValue | undefined, over: SourcedValue): SourcedValue => {
    if (!(under?.content instanceof Map && over.content instanceof Map)) return over;
    const content = new Map(under.content);
    for (const [key, value] of over.content) {
      const refuse = (why: string) =>
        problems.push(problemAt(value, `${formatPath(value.path)}: ${why}`, 'key'));
      if (hasEnoughProblems(problems)) break;
      if (value.content !== null) content.set(key, merge(content.get(key), value));
      // YAML reads it as null, but it is usually what remains after its lines were deleted.
      else if (isLeftEmpty(value))
        refuse('has no value; write null to remove it, or delete this line to keep it');
      else if (!content.delete(key)) refuse(`there is nothing to remove${didYouMean(key, content.keys())}`);
    }
    return { ...under, content };
  };
  const merged = merge(base, overlay);
  if (problems.length > 0) throw problemsError(problems, 'spec-folder-invalid');
  return merged;
}
