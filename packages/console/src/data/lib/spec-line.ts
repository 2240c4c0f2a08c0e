import type { FailureView } from '@shoal/common';
import { parseUnifiedDiff } from './unified-diff.js';

/** A line of a spec, counted from 1. */
export interface SpecLine {
  readonly number: number;
  readonly text: string;
}

/**
 * The line of a spec to check after a failure: among the changed lines of the service, the one that shares most with
 * the error. If none does, the only changed line, or the service's first. `diff`: what led to this spec.
 */
export function suspectLine(
  { service, message, output }: Pick<FailureView, 'service' | 'message' | 'output'>,
  spec: string,
  diff: string,
): SpecLine | undefined {
  const lines = serviceLines(service, spec);
  const added = new Set(
    parseUnifiedDiff(diff).flatMap(({ kind, after }) => (kind === 'added' ? [after] : [])),
  );
  const changed = lines.filter(({ number }) => added.has(number));
  // Paths contain the names of the service and its program, whatever the cause is.
  const error = new Set(words(`${message}\n${output}`.replace(/\/\S+/g, '')));
  // Short words such as `port` are in many errors.
  const score = ({ text }: SpecLine) =>
    /^\s*blueprint:/.test(text)
      ? 0
      : words(text)
          .filter((word) => word !== service && error.has(word))
          .join('').length;
  const [best] = changed.filter((line) => score(line) > 0).sort((a, b) => score(b) - score(a));
  return best ?? (changed.length === 1 ? changed[0] : lines[0]);
}

function words(text: string): string[] {
  return text.match(/[\w.-]{3,}\w/g) ?? [];
}

/** Without comments and empty lines. None if the services aren't written as a block. */
function serviceLines(service: string, spec: string): SpecLine[] {
  const all = spec
    .split('\n')
    .flatMap((text, index) => (/^\s*(#|$)/.test(text) ? [] : [{ number: index + 1, text }]));
  const depth = (line: SpecLine) => line.text.search(/\S/);
  const below = (head: SpecLine | undefined) => {
    if (head === undefined) return [];
    const rest = all.slice(all.indexOf(head) + 1);
    const end = rest.findIndex((line) => depth(line) <= depth(head));
    return end === -1 ? rest : rest.slice(0, end);
  };
  const services = below(all.find(({ text }) => text.startsWith('services:')));
  const head = services.find(
    (line) =>
      depth(line) === depth(services[0] ?? line) &&
      line.text.trim().replace(/["']/g, '').startsWith(`${service}:`),
  );
  return head === undefined ? [] : [head, ...below(head)];
}
