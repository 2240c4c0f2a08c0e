import { atOnce, inTurns, type Steps } from '../time/steps.js';
import { composeYaml } from './compose-yaml.js';
import { loadYaml } from './lazy.js';
import type { DocumentPath } from './yaml-document.js';

/**
 * Sets a key of a mapping in valid YAML to `value`, which is YAML on one line. Unlike `editYaml`, it leaves the
 * rest of the text as it is. Undefined if the mapping is empty, missing, or reached through an alias.
 */
export function setInYaml(text: string, path: DocumentPath, value: string): string | undefined {
  return atOnce(setSteps(text, path, value));
}

/** `setInYaml`, but other work runs between the parts of a long text. */
export function setInYamlInTurns(
  text: string,
  path: DocumentPath,
  value: string,
): Promise<string | undefined> {
  return inTurns(setSteps(text, path, value));
}

function* setSteps(text: string, path: DocumentPath, value: string): Steps<string | undefined> {
  const { isMap, isNode, LineCounter } = loadYaml();
  const mapping = (yield* composeYaml(text, new LineCounter())).getIn(path.slice(0, -1), true);
  if (!isMap(mapping)) return undefined;
  const key = String(path.at(-1));
  const present = mapping.get(key, true);
  const neighbor = present ?? mapping.items.at(-1)?.value;
  if (!isNode(neighbor) || !neighbor.range || !mapping.range) return undefined;
  const [start, after] = neighbor.range;
  // Block values include their line end.
  const end = text.slice(0, after).trimEnd().length;
  if (present !== undefined) return text.slice(0, start) + value + text.slice(end);
  if (mapping.flow) return `${text.slice(0, end)}, ${key}: ${value}${text.slice(end)}`;
  const indent = ' '.repeat(mapping.range[0] - text.lastIndexOf('\n', mapping.range[0]) - 1);
  const lineEnd = end + text.slice(end).search(/\r?\n|$/);
  return `${text.slice(0, lineEnd)}\n${indent}${key}: ${value}${text.slice(lineEnd)}`;
}
